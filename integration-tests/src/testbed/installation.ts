/**
 * Where Quorate's programs and agents are: in a checkout, or in the npm package, of whose `dist`
 * this module is then a part.
 */
import { spawnSync } from "node:child_process";
import { copyFileSync, cpSync, rmSync, symlinkSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";

export type OwnProgram =
  | "quorate"
  | "node"
  | "membership"
  | "policy-engine"
  | "executor"
  | "fencing-gateway"
  | "notifier";

export interface Installation {
  /** The folder that holds `deploy`. */
  readonly root: string;
  /** For what is downloaded or compiled once. */
  readonly cacheDir: string;
  /** What the user types to run the command `quorate`. */
  readonly command: string;
  /** Main module of a program. */
  program(name: OwnProgram): string;
}

const CHECKOUT: Installation = {
  root: join(import.meta.dirname, "..", "..", ".."),
  cacheDir: join(import.meta.dirname, "..", "..", "..", ".cache"),
  command: "npm run --silent quorate --",
  program: (name) => join(programsDir(), fileOf(name)),
};

/**
 * Programs of a checkout as the npm package has them: each in few files, so that it starts soon.
 * Beside them are the package.json that tells them their version, `bin`, and `deploy`.
 */
function programsDir(): string {
  return join(CHECKOUT.cacheDir, "programs", "dist");
}

/** Makes them from the sources. Before a cluster is started, never while one runs. */
export function bundlePrograms(): void {
  if (!isCheckout) return;
  const script = join(CHECKOUT.root, "scripts", "package", "build.mjs");
  const options = { stdio: "inherit", cwd: CHECKOUT.root } as const;
  const { status } = spawnSync(process.execPath, [script, programsDir()], options);
  if (status !== 0) throw new Error("the programs cannot be made; is the project built?");
  const home = dirname(programsDir());
  copyFileSync(join(CHECKOUT.root, "package.json"), join(home, "package.json"));
  cpSync(join(CHECKOUT.root, "bin"), join(home, "bin"), { recursive: true });
  rmSync(join(home, "deploy"), { force: true });
  symlinkSync(join(CHECKOUT.root, "deploy"), join(home, "deploy"));
}

function fileOf(name: OwnProgram): string {
  return `${name === "node" ? "quorate-node" : name}.js`;
}

const PACKAGE: Installation = {
  root: join(import.meta.dirname, ".."),
  // The package may belong to root; what a user downloads is the user's
  cacheDir: join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "quorate"),
  command: "npx quorate",
  program: (name) => join(import.meta.dirname, fileOf(name)),
};

/** Modules of a checkout are TypeScript. */
export const isCheckout: boolean = import.meta.filename.endsWith(".ts");
export const installation: Installation = isCheckout ? CHECKOUT : PACKAGE;
