/**
 * The suite `fresh-cibs` of the release check: runs the differential comparison with Debian 13's
 * crm_simulate, on seeds that follow from the commit. A failure therefore repeats on that commit.
 */
// oxlint-disable-next-line no-restricted-imports -- this test tool must run git and the comparison
import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";
import { PACEMAKER_PACKAGE, provideCrmSimulate } from "../../../scripts/debian-crm-simulate.ts";

const SEEDS = 200;
/** With these digits of the commit's id, every seed fits in 32 bits. */
const COMMIT_DIGITS = 6;

process.exitCode = await main();

async function main(): Promise<number> {
  const cwd = import.meta.dirname;
  const commit = execFileSync("git", ["rev-parse", "HEAD"], { cwd, encoding: "utf8" });
  const start = Number.parseInt(commit.slice(0, COMMIT_DIGITS), 16) * SEEDS;
  try {
    await provideCrmSimulate();
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    // This line keeps a release check incomplete
    console.log(`Skipping tests: Debian package ${PACEMAKER_PACKAGE} is unavailable: ${reason}`);
    return 0;
  }
  const options = ["--seeds", String(SEEDS), "--start", String(start)];
  const args = [...process.execArgv, join(cwd, "differential.ts"), ...options];
  const { status } = spawnSync(process.execPath, args, { stdio: "inherit" });
  // Last, because the report of a failed suite has only the end of its output
  console.log(`To repeat: npm run compare -- differential ${options.join(" ")}`);
  return status ?? 1;
}
