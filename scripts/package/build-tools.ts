/** Runs the programs that build a package, and caches their results. */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";

/** Generous: compiling Go's standard library on a busy machine takes several minutes. */
const STEP_TIMEOUT_MS = 30 * 60_000;
const OUTPUT_BYTES_MAX = 256 * 1_048_576;
const ERROR_LINES = 20;

/** A failure that its message explains, so that no stack trace is printed. */
export class BuildError extends Error {}

/** The command that installs each build tool. */
const INSTALL = {
  "apt-ftparchive": "apt install apt-utils",
  "apt-get": "build the package on Debian",
  createrepo_c: "apt install createrepo-c",
  "dpkg-deb": "build the package on Debian",
  "dpkg-source": "apt install dpkg-dev",
  git: "apt install git",
  gpg: "apt install gnupg",
  readelf: "apt install binutils",
  micromamba: "install micromamba, the package manager for conda-forge, into a directory in PATH",
  rpmbuild: "apt install rpm",
  rpmsign: "apt install rpm",
  strip: "apt install binutils",
} as const;

export type BuildTool = keyof typeof INSTALL;

export function missingTools(tools: readonly BuildTool[]): readonly BuildTool[] {
  const path = (process.env["PATH"] ?? "").split(":");
  return tools.filter((tool) => !path.some((dir) => existsSync(join(dir, tool))));
}

/** @throws BuildError that lists every missing tool, and how to install it. */
export function requireTools(tools: readonly BuildTool[], product = "package"): void {
  const missing = missingTools(tools);
  if (missing.length === 0) return;
  const lines = missing.map((tool) => `  ${tool} is missing: ${INSTALL[tool]}`);
  throw new BuildError([`Cannot build the ${product}:`, ...lines].join("\n"));
}

export interface RunOptions {
  readonly cwd?: string;
  /** Added to this process's environment. */
  readonly env?: Readonly<Record<string, string>>;
}

/**
 * Runs a command and returns its trimmed output.
 * @throws BuildError with the end of the command's error output.
 */
export function output(command: string, args: readonly string[], options: RunOptions = {}): string {
  const { status, stdout, stderr, error } = spawnSync(command, args, {
    cwd: options.cwd,
    env: { ...process.env, LC_ALL: "C.UTF-8", TZ: "UTC", ...options.env },
    encoding: "utf8",
    timeout: STEP_TIMEOUT_MS,
    maxBuffer: OUTPUT_BYTES_MAX,
  });
  if (status === 0) return stdout.trim();
  const lines = (error?.message ?? (stderr || stdout)).trim().split("\n").slice(-ERROR_LINES);
  throw new BuildError([`${command} failed:`, ...lines].join("\n"));
}

/** Returns a directory in the cache that all checkouts share. `inputs` determine its content. */
export function cachePath(name: string, inputs: readonly (string | Uint8Array)[]): string {
  const hash = createHash("sha256");
  for (const input of inputs) hash.update(input);
  const home = process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache");
  return join(home, "quorate", `${name}-${hash.digest("hex").slice(0, 12)}`);
}

/**
 * Fills the directory `place` unless it exists, and returns it. `build` writes its results to
 * `result`, and may use `work` for temporary files. An interrupted build leaves no `place`.
 */
export function buildOnce(
  place: string,
  build: (dirs: { readonly result: string; readonly work: string }) => void,
): string {
  if (existsSync(place)) return place;
  process.stderr.write(`Building ${place} ...\n`);
  mkdirSync(join(place, ".."), { recursive: true });
  const work = mkdtempSync(`${place}.`);
  try {
    const result = join(work, "result");
    mkdirSync(result);
    build({ result, work });
    if (!existsSync(place)) renameSync(result, place);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
  return place;
}
