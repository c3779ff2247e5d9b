/**
 * The suite `npm-package`: installs a release's npm package, and this commit as a git URL, outside
 * the checkout, and runs the demo's failover from each. It needs the npm registry, so it cannot run
 * in the private network of run-tests.ts.
 */
import { spawnSync } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { installation } from "@quorate/fixtures/installation";
import { cleanUpAfter } from "../clean-up.ts";
import { withoutNpm } from "../systemd/machines/image-shell.ts";
import { mustRun } from "../testbed/run-setup-command.ts";
import { VERSION, makeRelease, testRelease } from "./test-release.ts";

const LIMIT_MS = 30 * 60_000;

const { root } = installation;
const work = mkdtempSync(join(tmpdir(), "quorate-test-"));
const cleanUp = cleanUpAfter(work);
makeRelease(work);
const release = testRelease();
if (release !== null) tryPackage(join(release.folder, `npm/quorate-${VERSION}.tgz`));
tryPackage(`git+file://${root}#${mustRun("git", ["-C", root, "rev-parse", "HEAD"]).trim()}`);
await cleanUp();

function tryPackage(source: string): void {
  process.stdout.write(`-- ${source}\n`);
  // A user has the machine's Node.js, and none of the checkout's tools
  const path = (process.env["PATH"] ?? "")
    .split(":")
    .filter((dir) => !dir.includes("/node_modules/"));
  // A node would take the variables of the tests for unknown settings
  const variables = Object.entries(process.env).filter(([name]) => !name.startsWith("QUORATE_"));
  const env = { ...withoutNpm(Object.fromEntries(variables)), PATH: path.join(":") };
  const args = [join(root, "scripts/try-package.mjs"), source, "--demo"];
  const { status } = spawnSync("node", args, {
    cwd: work,
    env,
    stdio: "inherit",
    timeout: LIMIT_MS,
  });
  if (status !== 0) process.exitCode = 1;
}
