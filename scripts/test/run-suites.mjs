// Runs suites in order, and reports on them. A failure does not stop the run.
import { spawn } from "node:child_process";
import { constants, setPriority } from "node:os";
import { environment, projectDir } from "../setup.mjs";
import { NO_TESTS, countsText, total } from "./counts.mjs";
import { whyItFailed } from "./failures.mjs";

/** @typedef {import("./suites.mjs").Suite} Suite */
/**
 * @typedef {object} Result
 * @property {string} name
 * @property {import("./counts.mjs").Counts} counts
 * @property {number} seconds
 * @property {string} output
 */

/**
 * Runs the suites, and ends with a line that gives the number of tests. A static check counts as
 * one test. A suite that fails without any failed test counts as one failed test.
 * @param {Suite[]} suites @param {(text: string) => void} write
 * @returns {Promise<boolean>} whether all passed
 */
export async function runSuites(suites, write) {
  /** @type {Result[]} */
  const results = [];
  const startedMs = performance.now();
  const report = async (index, run) => {
    const { name, summary } = suites[index];
    write(`\n== ${name} (${index + 1} of ${suites.length}): ${summary}\n`);
    const result = await run();
    write(`== ${name}: ${verdict(result)} after ${duration(result.seconds)}\n`);
    results.push(result);
  };
  /** @type {Map<Suite, () => Promise<Result>>} */
  const started = new Map();
  for (const [index, suite] of suites.entries()) {
    for (const other of suites.slice(index + 1))
      if (other.startsWith === suite.name) started.set(other, startInBackground(other, write));
    await report(index, started.get(suite) ?? (() => runSuite(suite, write)));
  }
  const failed = results.filter(({ counts }) => counts.failed > 0);
  for (const { name, output } of failed) write(`\n== ${name} FAILED:\n${whyItFailed(output)}\n`);
  write(`\n${results.map(row).join("")}`);
  const seconds = (performance.now() - startedMs) / 1000;
  write(`\n${countsText(total(results.map(({ counts }) => counts)))} in ${duration(seconds)}\n`);
  return failed.length === 0;
}

/** @param {number} seconds @returns {string} */
export function duration(seconds) {
  return seconds < 100 ? `${Math.round(seconds)} s` : `${(seconds / 60).toFixed(1)} min`;
}

/**
 * Starts a suite at low priority, so that it uses only the CPU time that other suites leave idle.
 * @param {Suite} suite @param {(text: string) => void} write
 * @returns {() => Promise<Result>} a function that writes the buffered output and waits for the
 *   suite to finish
 */
function startInBackground(suite, write) {
  let held = "";
  let take = (text) => void (held += text);
  const result = runSuite(suite, (text) => take(text), constants.priority.PRIORITY_LOW);
  return () => {
    write(held);
    take = write;
    return result;
  };
}

/**
 * @param {Suite} suite @param {(text: string) => void} write @param {number} [priority]
 * @returns {Promise<Result>}
 */
async function runSuite(suite, write, priority) {
  const { name, needsRoot, count = () => ({ ...NO_TESTS, passed: 1 }) } = suite;
  if (needsRoot && process.getuid?.() !== 0) {
    write("This suite needs root.\n");
    return { name, counts: { ...NO_TESTS, skipped: 1 }, seconds: 0, output: "" };
  }
  const startedMs = performance.now();
  const { code, output } = await execute(suite, write, priority);
  const seconds = (performance.now() - startedMs) / 1000;
  if (code === 0) return { name, counts: count(output), seconds, output };
  const counted = suite.count?.(output) ?? NO_TESTS;
  return { name, counts: { ...counted, failed: Math.max(counted.failed, 1) }, seconds, output };
}

/** @param {Suite} suite @returns {Promise<{ code: number, output: string }>} */
function execute({ command, env }, write, priority) {
  const [program, ...args] = command();
  return new Promise((resolve) => {
    const child = spawn(program, args, {
      cwd: projectDir,
      env: { ...environment(), ...env },
      stdio: ["ignore", "pipe", "pipe"],
    });
    if (priority !== undefined && child.pid !== undefined) setPriority(child.pid, priority);
    let output = "";
    const take = (part) => {
      output += part;
      write(part);
    };
    for (const stream of [child.stdout, child.stderr]) stream.setEncoding("utf8").on("data", take);
    child.on("error", (error) => take(`${program} cannot be run: ${error.message}\n`));
    child.on("close", (code) => resolve({ code: code ?? 1, output }));
  });
}

/** @param {Result} result */
function verdict({ counts }) {
  if (counts.failed > 0) return "FAILED";
  return counts.passed === 0 ? "skipped" : "ok";
}

/** @param {Result} result */
function row(result) {
  const { name, counts, seconds } = result;
  const ran = counts.passed + counts.failed;
  const tests = `${String(ran).padStart(6)} ${ran === 1 ? "test " : "tests"}`;
  const time = duration(seconds).padStart(10);
  return `${name.padEnd(18)}${verdict(result).padEnd(8)}${tests}${time}\n`;
}
