// Makes a fresh clone ready: locked dependencies when they are missing or older than the lock file,
// and the build. Plain JavaScript for any Node >= 18, because it runs before anything is installed.
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, symlinkSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";

export const projectDir = dirname(dirname(fileURLToPath(import.meta.url)));
/** npm writes it when all is installed. */
const installed = join(projectDir, "node_modules", ".package-lock.json");
const bin = join(projectDir, "node_modules", ".bin");
/** The project's own Node, whatever the machine has. */
export const nodeBinary = join(bin, "node");
/** Where the systemd units of 0.1.0 expect it in a copied tree. */
const nodeOfUnits = join(projectDir, "node_modules", "node", "bin", "node");

/** The environment of the project's programs: its own tools first, no telemetry. */
export function environment() {
  const cache = process.env.NODE_COMPILE_CACHE ?? join(projectDir, ".cache", "compile");
  return {
    ...process.env,
    PATH: `${bin}:${process.env.PATH}`,
    NODE_COMPILE_CACHE: cache,
    TURBO_TELEMETRY_DISABLED: "1",
    DO_NOT_TRACK: "1",
    NO_UPDATE_NOTIFIER: "1",
  };
}

/**
 * Runs a program in the foreground, in the project's folder or another; ends this process when it
 * fails.
 */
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

/** Locked dependencies, once per lock file. */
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
}

/**
 * The machine's npm, on the machine's Node: Debian's does not run on another.
 * @param {readonly string[]} args @param {{ cwd?: string }} options
 */
export function npm(args, options = {}) {
  const path = (process.env.PATH ?? "").split(":").filter((place) => place !== bin);
  run("npm", [...args, "--no-audit", "--no-fund"], {
    ...options,
    env: { ...environment(), PATH: path.join(":"), npm_config_global: "false" },
  });
}

/**
 * npm leaves out the native parts of tools that do not support the machine's Node, and takes them
 * only when they are named. Here they run on the project's own.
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
 * Makes `node` the project's own one for npm scripts. npm 9 removes that link together with the
 * package for the other processor.
 */
export function linkNode() {
  const links = [nodeBinary, nodeOfUnits].filter((link) => !existsSync(link));
  const target = join(projectDir, "node_modules", `node-linux-${process.arch}`, "bin", "node");
  if (links.length > 0 && !existsSync(target))
    fail(
      `Node 24 for ${process.platform} on ${process.arch} was not installed; the project runs on Linux, on x64 and arm64`,
    );
  for (const link of links) {
    mkdirSync(dirname(link), { recursive: true });
    rmSync(link, { force: true }); // its target has gone
    symlinkSync(relative(dirname(link), target), link);
  }
}

/** Compiles what changed. */
export function build({ quiet = true } = {}) {
  process.stderr.write("Building ...\n");
  run("turbo", ["run", "//#compile", "--output-logs=errors-only", "--ui=stream"], { quiet });
}
