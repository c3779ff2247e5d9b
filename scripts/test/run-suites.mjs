// Runs suites in order or in parallel, and reports on them. A failure does not stop the run.
import { spawn } from "node:child_process";
import { constants, setPriority } from "node:os";
import { environment, fail, projectDir } from "../setup.mjs";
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

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"];

/**
 * Runs the suites, and ends with a line that gives the number of tests. A static check counts as
 * one test. A suite that fails without any failed test counts as one failed test.
 * @param {Suite[]} suites @param {(text: string) => void} write
 * @param {string[]} [checkouts] one suite at a time runs in each of these directories
 * @returns {Promise<boolean>} whether all passed
 */
export async function runSuites(suites, write, checkouts = [projectDir]) {
  const startedMs = performance.now();
  const results = await (checkouts.length > 1
    ? runInParallel(suites, write, checkouts)
    : runInOrder(suites, write));
  const failed = results.filter(({ counts }) => counts.failed > 0);
  for (const { name, output } of failed) write(`\n== ${name} FAILED:\n${whyItFailed(output)}\n`);
  write(`\n${results.map(row).join("")}`);
  const seconds = (performance.now() - startedMs) / 1000;
  write(`\n${countsText(total(results.map(({ counts }) => counts)))} in ${duration(seconds)}\n`);
  return failed.length === 0;
}

/** @param {Suite[]} suites @param {(text: string) => void} write @returns {Promise<Result[]>} */
async function runInOrder(suites, write) {
  /** @type {Result[]} */
  const results = [];
  /** @type {Map<Suite, () => Promise<Result>>} */
  const started = new Map();
  for (const [index, suite] of suites.entries()) {
    for (const other of suites.slice(index + 1))
      if (other.startsWith === suite.name) started.set(other, startInBackground(other, write));
    write(heading(suite, suites));
    const result = await (started.get(suite)?.() ?? runSuite(suite, write));
    write(closing(result));
    results.push(result);
  }
  return results;
}

/**
 * Runs one suite at a time in each checkout, then the exclusive suites one by one. The output of a
 * suite is written when the suite ends.
 * @param {Suite[]} suites @param {(text: string) => void} write @param {string[]} checkouts
 * @returns {Promise<Result[]>} in the order of `suites`
 */
async function runInParallel(suites, write, checkouts) {
  /** @type {Result[]} */
  const results = [];
  // Wait for interrupted suites, because they need their checkout to clean up
  const interruption = new AbortController();
  const { signal } = interruption;
  const interrupt = () => interruption.abort();
  for (const name of SIGNALS) process.on(name, interrupt);
  const drain = async (queue, checkout) => {
    for (let suite = queue.shift(); suite !== undefined; suite = queue.shift()) {
      if (signal.aborted) return;
      write(heading(suite, suites));
      let output = "";
      const result = await runSuite(suite, (text) => void (output += text), { checkout, signal });
      write(`\n== output of ${suite.name}\n${output}${closing(result)}`);
      results[suites.indexOf(suite)] = result;
    }
  };
  const concurrent = suites.filter(({ isExclusive }) => !isExclusive);
  const exclusive = suites.filter(({ isExclusive }) => isExclusive);
  await Promise.all(checkouts.map((checkout) => drain(concurrent, checkout)));
  await drain(exclusive, checkouts[0]);
  for (const name of SIGNALS) process.off(name, interrupt);
  if (signal.aborted) fail("the tests were interrupted");
  return results;
}

/** @param {Suite} suite @param {Suite[]} suites @returns {string} */
function heading(suite, suites) {
  const number = suites.indexOf(suite) + 1;
  return `\n== ${suite.name} (${number} of ${suites.length}): ${suite.summary}\n`;
}

/** @param {Result} result @returns {string} */
function closing(result) {
  return `== ${result.name}: ${verdict(result)} after ${duration(result.seconds)}\n`;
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
  const result = runSuite(suite, (text) => take(text), {
    priority: constants.priority.PRIORITY_LOW,
  });
  return () => {
    write(held);
    take = write;
    return result;
  };
}

/**
 * @param {Suite} suite @param {(text: string) => void} write
 * @param {{ priority?: number, checkout?: string, signal?: AbortSignal }} [options]
 * @returns {Promise<Result>}
 */
async function runSuite(suite, write, options = {}) {
  const { name, needsRoot, count = () => ({ ...NO_TESTS, passed: 1 }) } = suite;
  if (needsRoot && process.getuid?.() !== 0) {
    write("This suite needs root.\n");
    return { name, counts: { ...NO_TESTS, skipped: 1 }, seconds: 0, output: "" };
  }
  const startedMs = performance.now();
  const { code, output } = await execute(suite, write, options);
  const seconds = (performance.now() - startedMs) / 1000;
  if (code === 0) return { name, counts: count(output), seconds, output };
  const counted = suite.count?.(output) ?? NO_TESTS;
  return { name, counts: { ...counted, failed: Math.max(counted.failed, 1) }, seconds, output };
}

/** @param {Suite} suite @returns {Promise<{ code: number, output: string }>} */
function execute({ command, env }, write, { priority, checkout = projectDir, signal }) {
  const [program, ...args] = command();
  return new Promise((resolve) => {
    const child = spawn(program, args, {
      cwd: checkout,
      signal,
      env: { ...environment(checkout), ...env },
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
