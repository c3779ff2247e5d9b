// Prepares a fresh clone: installs the locked dependencies if they are missing or older than the
// lock file, and builds. Plain JavaScript for any Node >= 18, because it runs before anything is
// installed.
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, symlinkSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";

export const projectDir = dirname(dirname(fileURLToPath(import.meta.url)));
/** npm writes this file when an installation is complete. */
const installed = join(projectDir, "node_modules", ".package-lock.json");
const bin = join(projectDir, "node_modules", ".bin");
/**
 * The path of the project's own Node binary, which is independent of the Node installed on the
 * machine.
 */
export const nodeBinary = join(bin, "node");

/**
 * The environment for child processes: the checkout's tools first in PATH, and no telemetry.
 * @param {string} [checkout]
 */
export function environment(checkout = projectDir) {
  const cache = process.env.NODE_COMPILE_CACHE ?? join(projectDir, ".cache", "compile");
  return {
    ...process.env,
    PATH: `${join(checkout, "node_modules", ".bin")}:${pathWithoutTools()}`,
    NODE_COMPILE_CACHE: cache,
    TURBO_TELEMETRY_DISABLED: "1",
    DO_NOT_TRACK: "1",
    NO_UPDATE_NOTIFIER: "1",
  };
}

/** @returns {string} PATH without the tools of this checkout */
function pathWithoutTools() {
  const directories = (process.env.PATH ?? "").split(":");
  return directories.filter((directory) => directory !== bin).join(":");
}

/** Runs a command in the foreground, by default in the project's root. Exits if it fails. */
export function run(command, args, options = {}) {
  const done = spawnSync(command, args, {
    cwd: options.cwd ?? projectDir,
    stdio: options.quiet ? ["ignore", "pipe", "pipe"] : "inherit",
    encoding: "utf8",
    env: options.env ?? environment(),
  });
  if (done.error) fail(`${command} cannot be run: ${done.error.message}`);
  if (done.status === 0) return;
  if (options.quiet) process.stderr.write(`${done.stdout ?? ""}${done.stderr ?? ""}`);
  fail(`${[command, ...args].join(" ")} ended with ${done.signal ?? `code ${done.status}`}`);
}

export function fail(message) {
  process.stderr.write(`quorate: ${message}\n`);
  process.exit(1);
}

/** Installs the locked dependencies, unless they are up to date. */
export function installDependencies() {
  const [major] = process.versions.node.split(".").map(Number);
  if (major < 18)
    fail(
      `this machine's Node is ${process.versions.node}; 18 or later is needed to install the project's own`,
    );
  const lock = join(projectDir, "package-lock.json");
  if (
    !existsSync(nodeBinary) ||
    !existsSync(installed) ||
    statSync(installed).mtimeMs < statSync(lock).mtimeMs
  ) {
    process.stderr.write("Installing locked dependencies (npm ci) ...\n");
    npm(["ci"]);
  }
  const skipped = skippedPackages(lock);
  if (skipped.length > 0) npm(["install", "--no-save", ...skipped]);
  linkNode();
  requireNodeStarts();
}

/** Fails with a remedy if the project's own Node lacks a library, as on a minimal Debian. */
function requireNodeStarts() {
  const { status, stderr, error } = spawnSync(nodeBinary, ["--version"], { encoding: "utf8" });
  if (status === 0) return;
  const reason = error?.message ?? stderr.trim();
  const remedy = reason.includes("libatomic") ? "\nOn Debian: apt install libatomic1" : "";
  fail(`the project's own Node does not start: ${reason}${remedy}`);
}

/**
 * Runs the machine's npm with the machine's Node, because Debian's npm does not work with the
 * project's own Node.
 * @param {readonly string[]} args @param {{ cwd?: string }} options
 */
export function npm(args, options = {}) {
  run("npm", [...args, "--no-audit", "--no-fund"], {
    ...options,
    env: { ...environment(), PATH: pathWithoutTools(), npm_config_global: "false" },
  });
}

/**
 * Lists the native packages that npm skipped because they do not support the machine's Node
 * version. These packages work with the project's own Node, and npm installs them when they are
 * named explicitly.
 * @param {string} lock @returns {string[]}
 */
function skippedPackages(lock) {
  const { packages } = JSON.parse(readFileSync(lock, "utf8"));
  const fits = ({ optional, engines, os, cpu, libc = ["glibc"] }) =>
    optional &&
    engines?.node &&
    os?.includes(process.platform) &&
    cpu?.includes(process.arch) &&
    libc.includes("glibc");
  const missing = Object.entries(packages).filter(
    ([path, entry]) => fits(entry) && !existsSync(join(projectDir, path)),
  );
  return missing.map(([path, { version }]) => `${path.replace("node_modules/", "")}@${version}`);
}

/**
 * Links `node` to the project's own Node, for npm scripts. The link must be restored, because npm 9
 * deletes the link when it removes the Node package for the other CPU architecture.
 */
export function linkNode() {
  if (existsSync(nodeBinary)) return;
  const target = join(projectDir, "node_modules", `node-linux-${process.arch}`, "bin", "node");
  if (!existsSync(target))
    fail(
      `Node 26 for ${process.platform} on ${process.arch} was not installed; the project runs on Linux, on x64 and arm64`,
    );
  mkdirSync(bin, { recursive: true });
  rmSync(nodeBinary, { force: true }); // a dangling link may exist
  symlinkSync(relative(bin, target), nodeBinary);
}

/** Compiles the project incrementally. */
export function build({ quiet = true } = {}) {
  process.stderr.write("Building ...\n");
  run("turbo", ["run", "//#compile", "--output-logs=errors-only", "--ui=stream"], { quiet });
}
