// Runs suites in order or in parallel. A failure does not stop the run.
import { projectDir } from "../setup.mjs";
import { secondsOf } from "./durations.mjs";
import { runSuite } from "./run-suite.mjs";
import { duration, verdict } from "./summary.mjs";

/** @typedef {import("./suites.mjs").Suite} Suite */
/** @typedef {import("./run-suite.mjs").Result} Result */
/**
 * @typedef {object} RunOptions
 * @property {string[]} [checkouts] one suite at a time runs in each of these directories
 * @property {AbortSignal} [signal] stops the running suites, and starts no more
 * @property {boolean} [isQuiet] leaves out the output of the suites
 * @property {(suite: Suite, result: Result, output: string) => void} [onResult]
 */

/**
 * @param {Suite[]} suites @param {(text: string) => void} write @param {RunOptions} [options]
 * @returns {Promise<Result[]>} the results of the suites that ended
 */
export async function runSuites(suites, write, options = {}) {
  const { checkouts = [projectDir], signal, isQuiet, onResult } = options;
  /** @type {Result[]} */
  const results = [];
  let started = 0;
  const run = async (suite, { checkout = checkouts[0], isBuffered = false } = {}) => {
    if (signal?.aborted) return;
    started += 1;
    write(`\n== ${suite.name} (${started} of ${suites.length}): ${suite.summary}\n`);
    let output = "";
    const take = (text) => {
      output += text;
      if (!isBuffered && !isQuiet) write(text);
    };
    const result = await runSuite(suite, take, { checkout, signal });
    if (result === null) return;
    results.push(result);
    onResult?.(suite, result, output);
    if (isBuffered && !isQuiet) write(`\n== output of ${suite.name}\n${output}`);
    write(`== ${suite.name}: ${verdict(result)} after ${duration(result.seconds)}\n`);
  };
  await (checkouts.length > 1 ? runInParallel(suites, run, checkouts) : runInOrder(suites, run));
  return results;
}

/** @param {Suite[]} suites */
async function runInOrder(suites, run) {
  const background = new Map();
  for (const [index, suite] of suites.entries()) {
    for (const other of suites.slice(index + 1))
      if (other.startsWith === suite.name) background.set(other, run(other, { isBuffered: true }));
    await (background.get(suite) ?? run(suite));
  }
}

/**
 * The exclusive suites run first, because the checks that fail soonest are among them. The others
 * start longest first, so that the checkouts finish at about the same time.
 * @param {Suite[]} suites @param {string[]} checkouts
 */
async function runInParallel(suites, run, checkouts) {
  for (const suite of suites.filter(({ isExclusive }) => isExclusive)) await run(suite);
  const queue = suites
    .filter(({ isExclusive }) => !isExclusive)
    .toSorted((a, b) => secondsOf(b) - secondsOf(a));
  const drain = async (checkout) => {
    while (queue.length > 0) await run(queue.shift(), { checkout, isBuffered: true });
  };
  await Promise.all(checkouts.map(drain));
}
