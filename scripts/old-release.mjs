// An older release of the project, built from its commit into the cache: what clusters are upgraded
// from.
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { environment, npm, projectDir, run } from "./setup.mjs";

const SERVICES = ["membership", "policy-engine", "executor", "fencing-gateway", "notifier"];
const ARCHIVE_BYTES_MAX = 256 * 1_048_576;

/** Whether this clone has the commit; a shallow one has only the newest. @param {string} commit */
export function hasCommit(commit) {
  const args = ["cat-file", "-e", `${commit}^{commit}`];
  return spawnSync("git", args, { cwd: projectDir, stdio: "ignore" }).status === 0;
}

/** The folder with its built tree. Made once; needs the npm registry then. @param {string} commit */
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
  // Its services need none of what the packages would do after they are unpacked
  npm(["ci", "--ignore-scripts"], { cwd: dir });
  const own = environment();
  const env = { ...own, PATH: `${join(dir, "node_modules", ".bin")}:${own.PATH}` };
  const build = { cwd: dir, env, quiet: true };
  run("buf", ["generate"], build);
  run("tsc", ["--build", ...SERVICES.map((name) => join("services", name))], build);
  writeFileSync(stamp, "");
  return dir;
}
