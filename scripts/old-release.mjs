// Builds an older release from its commit into the cache, as the starting point of upgrade tests.
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { environment, npm, projectDir, run } from "./setup.mjs";

const RELEASES = [
  { commit: "e6c18d8", version: "0.1.0" },
  { commit: "b94f72d", version: "0.2.0" },
  { commit: "134c066b", version: "0.3.0" },
  { commit: "8ea0fa07", version: "0.4.0" },
  { commit: "6ce7c0d3", version: "0.5.0" },
  { commit: "1c426f77", version: "0.6.0" },
  { commit: "05fe54b2", version: "0.7.0" },
  { commit: "d37b3ed7", version: "0.8.0" },
];

const SERVICES = ["membership", "policy-engine", "executor", "fencing-gateway", "notifier"];
const ARCHIVE_BYTES_MAX = 256 * 1_048_576;

/**
 * Returns the releases with these versions, or all releases if the list is empty.
 * @param {readonly string[]} versions
 */
export function selectReleases(versions) {
  const known = RELEASES.map(({ version }) => version);
  const unknown = versions.find((version) => !known.includes(version));
  if (unknown !== undefined)
    throw new Error(`${unknown} is not an earlier release. Choose from: ${known.join(", ")}`);
  return RELEASES.filter(({ version }) => versions.length === 0 || versions.includes(version));
}

/** True if this clone has the commit. A shallow clone may not. @param {string} commit */
export function hasCommit(commit) {
  const args = ["cat-file", "-e", `${commit}^{commit}`];
  return spawnSync("git", args, { cwd: projectDir, stdio: "ignore" }).status === 0;
}

/**
 * Returns the directory of the built commit. The first call builds it, and needs the npm registry.
 * @param {string} commit
 */
export function makeOldRelease(commit) {
  const dir = join(projectDir, ".cache", "releases", commit);
  const stamp = join(dir, ".built");
  if (existsSync(stamp)) return dir;
  process.stderr.write(`Building commit ${commit} (once) ...\n`);
  rmSync(dir, { recursive: true, force: true });
  mkdirSync(dir, { recursive: true });
  const options = { cwd: projectDir, maxBuffer: ARCHIVE_BYTES_MAX };
  const archive = execFileSync("git", ["archive", commit], options);
  execFileSync("tar", ["-x", "-C", dir], { input: archive });
  // The services do not need the packages' install scripts
  npm(["ci", "--ignore-scripts"], { cwd: dir });
  const own = environment();
  const env = { ...own, PATH: `${join(dir, "node_modules", ".bin")}:${own.PATH}` };
  const build = { cwd: dir, env, quiet: true };
  run("buf", ["generate"], build);
  run("tsc", ["--build", ...SERVICES.map((name) => join("services", name))], build);
  writeFileSync(stamp, "");
  return dir;
}
