/**
 * Locates Quorate's executables and agents, either in a checkout or in the npm package (where this
 * module is bundled into `dist`).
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
  /** The directory that contains `deploy`. */
  readonly root: string;
  /** The directory for downloads and build results. */
  readonly cacheDir: string;
  /** The shell command that runs `quorate`. */
  readonly command: string;
  /** Returns the path of an executable's main module. */
  program(name: OwnProgram): string;
}

const CHECKOUT: Installation = {
  root: join(import.meta.dirname, "..", "..", ".."),
  cacheDir: join(import.meta.dirname, "..", "..", "..", ".cache"),
  command: "npm run --silent quorate --",
  program: (name) => join(programsDir(), fileOf(name)),
};

/**
 * Returns the directory of a checkout's executables. The executables are bundled as in the npm
 * package, so that they start quickly. The parent directory also holds `bin`, `deploy`, and a
 * package.json with the version.
 */
function programsDir(): string {
  return join(CHECKOUT.cacheDir, "programs", "dist");
}

/** Bundles the executables from the sources. Never call this while a cluster is running. */
export function bundlePrograms(): void {
  if (!isCheckout) return;
  const script = join(CHECKOUT.root, "scripts", "package", "build.mjs");
  const options = { stdio: "inherit", cwd: CHECKOUT.root } as const;
  const { status } = spawnSync(process.execPath, [script, programsDir()], options);
  if (status !== 0) throw new Error("cannot bundle the executables; is the project built?");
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
  // Use the user's cache, because the package may belong to root
  cacheDir: join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "quorate"),
  command: "npx quorate",
  program: (name) => join(import.meta.dirname, fileOf(name)),
};

/** True in a checkout, where modules are TypeScript files. */
export const isCheckout: boolean = import.meta.filename.endsWith(".ts");
export const installation: Installation = isCheckout ? CHECKOUT : PACKAGE;

/**
 * Returns the arguments with which Node runs the command `quorate`. As in `bin/quorate`, the flags
 * prevent a deadlock at exit (nodejs/node#54918).
 */
export function cliArguments(): readonly string[] {
  const flags = ["--no-concurrent-recompilation", "--no-concurrent-sparkplug"];
  return [...flags, installation.program("quorate")];
}
