// Runs the command of one suite, and measures it.
import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { constants, cpus, setPriority, tmpdir } from "node:os";
import { join } from "node:path";
import { environment } from "../setup.mjs";
import { NO_TESTS } from "./counts.mjs";
import { showsFailure, whyItFailed } from "./failures.mjs";

/** @typedef {import("./suites.mjs").Suite} Suite */
/**
 * @typedef {object} Result
 * @property {string} name
 * @property {import("./counts.mjs").Counts} counts
 * @property {number} seconds
 * @property {number} busy the share of the whole machine's CPU time that was used meanwhile
 * @property {import("./file-reporter.mjs").FileReport[]} files
 * @property {string[]} notes the lines in which the suite itself says what it skipped
 * @property {string} [failure] an excerpt of the output
 */

/**
 * A static check counts as one test. A suite that fails without any failed test counts as one
 * failed test.
 * @param {Suite} suite @param {(text: string) => void} write
 * @param {{ checkout: string, signal?: AbortSignal }} options
 * @returns {Promise<Result | null>} null if it was interrupted before any failure
 */
export async function runSuite(suite, write, options) {
  const { name } = suite;
  if (suite.needsRoot && process.getuid?.() !== 0) {
    const counts = { ...NO_TESTS, skipped: 1 };
    return { name, counts, seconds: 0, busy: 0, files: [], notes: ["Skipped without root"] };
  }
  const stopMeasuring = measure();
  const { code, output, files } = await execute(suite, write, options);
  if (options.signal?.aborted && !showsFailure(output)) return null;
  const hasPassed = code === 0 && !options.signal?.aborted;
  const counts = { ...(suite.count?.(output) ?? { ...NO_TESTS, passed: Number(hasPassed) }) };
  for (const { unselected } of files) counts.skipped = Math.max(counts.skipped - unselected, 0);
  if (!hasPassed) counts.failed = Math.max(counts.failed, 1);
  const notes = [...new Set(output.match(/^Skipp(?:ed[ \d.]*|ing tests):.*/gm) ?? [])];
  let failure = counts.failed > 0 ? whyItFailed(output) : undefined;
  const isUnmatched =
    files.some((file) => !file.hasPassed && file.skipped === 0) ||
    counts.passed + counts.skipped === 0;
  if (suite.only !== undefined && counts.failed === 0 && isUnmatched) {
    counts.failed = 1;
    failure = `No test matches "${suite.only}". Correct it in scripts/test/suites.mjs.`;
  }
  return { name, counts, ...stopMeasuring(), files, notes, failure };
}

/** The CPU time of children would miss the processes that end with their PID namespace. */
function measure() {
  const idleMs = () => cpus().reduce((sum, { times }) => sum + times.idle, 0) / cpus().length;
  const [startedMs, idleAtStartMs] = [performance.now(), idleMs()];
  return () => {
    const elapsedMs = performance.now() - startedMs;
    const busy = Math.max(1 - (idleMs() - idleAtStartMs) / elapsedMs, 0);
    return { seconds: elapsedMs / 1000, busy };
  };
}

/** @param {Suite} suite */
async function execute({ command, env, isLowPriority }, write, { checkout, signal }) {
  const [program, ...args] = command();
  const folder = mkdtempSync(join(tmpdir(), "quorate-suite-"));
  const report = join(folder, "files.jsonl");
  writeFileSync(report, "");
  const child = spawn(program, args, {
    cwd: checkout,
    signal,
    env: { ...environment(checkout), QUORATE_TEST_REPORT: report, ...env },
    stdio: ["ignore", "pipe", "pipe"],
  });
  if (isLowPriority && child.pid !== undefined)
    setPriority(child.pid, constants.priority.PRIORITY_LOW);
  let output = "";
  const take = (part) => {
    // Failures after an interruption are its consequences
    if (signal?.aborted) return;
    output += part;
    write(part);
  };
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding("utf8").on("data", take);
  child.on("error", (error) => take(`${program} cannot be run: ${error.message}\n`));
  const code = await new Promise((resolve) => child.on("close", resolve));
  const lines = readFileSync(report, "utf8").split("\n").slice(0, -1);
  rmSync(folder, { recursive: true });
  return { code, output, files: lines.map((line) => JSON.parse(line)) };
}
