// Reads the number of tests from the output of a suite.
import { withoutColours } from "./failures.mjs";

/** @typedef {{ passed: number, failed: number, skipped: number }} Counts */

/** @type {Readonly<Counts>} */
export const NO_TESTS = { passed: 0, failed: 0, skipped: 0 };

/** @param {Counts[]} all @returns {Counts} */
export function total(all) {
  const sum = (key) => all.reduce((so, counts) => so + counts[key], 0);
  return { passed: sum("passed"), failed: sum("failed"), skipped: sum("skipped") };
}

/** @param {Counts} counts @returns {string} */
export function countsText({ passed, failed, skipped }) {
  return `${passed} passed, ${failed} failed, ${skipped} skipped`;
}

/** Adds up the summaries of all vitest runs. @param {string} output @returns {Counts} */
export function countVitest(output) {
  const summaries = withoutColours(output).match(/^ *Tests {2}.*\(\d+\)$/gm) ?? [];
  const read = (line, word) => Number(new RegExp(`(\\d+) ${word}`).exec(line)?.[1] ?? 0);
  return total(
    summaries.map((line) => ({
      passed: read(line, "passed"),
      failed: read(line, "failed"),
      skipped: read(line, "skipped"),
    })),
  );
}

/**
 * Counts the results of a simulator run, with each seed as one test.
 * @param {string} output @returns {Counts}
 */
export function countSeeds(output) {
  const summary = /^(\d+) (?:seeds|of \d+ trials), (\d+) with a violation/gm;
  const [, seeds = 0, failed = 0] = lastMatch(output, summary);
  return { ...NO_TESTS, passed: Number(seeds) - Number(failed), failed: Number(failed) };
}

/** Counts the cases of the suite `bare-machine`. @param {string} output @returns {Counts} */
export function countCases(output) {
  const [, passed = 0, failed = 0] = lastMatch(
    output,
    /^(?:bare machine|twin): (\d+) passed, (\d+) f/gm,
  );
  return { ...NO_TESTS, passed: Number(passed), failed: Number(failed) };
}

/**
 * Counts random CIBs. One that differs only where Pacemaker's graph has a cycle counts as skipped.
 * @param {string} output @returns {Counts}
 */
export function countComparedCibs(output) {
  const summary = /^differential: (\d+) equal, (\d+) differ \D+(\d+) with \D+(\d+) otherwise$/gm;
  const [, equal = 0, deliberate = 0, skipped = 0, failed = 0] = lastMatch(output, summary).map(
    Number,
  );
  return { passed: equal + deliberate, failed, skipped };
}

/** Counts a whole chaos run as one test. @param {string} output @returns {Counts} */
export function countVerdict(output) {
  if (/^chaos\S* nothing went wrong/m.test(output)) return { ...NO_TESTS, passed: 1 };
  return /^chaos\S* FAILED/m.test(output)
    ? { ...NO_TESTS, failed: 1 }
    : { ...NO_TESTS, skipped: 1 };
}

function lastMatch(output, pattern) {
  return [...output.matchAll(pattern)].at(-1) ?? [];
}
