// The measured durations of unit test files and of suites. Only the committed figures select and
// order tests, so that a commit runs the same tests on every machine. Each run records its own in
// `.cache`, and `npm test -- save-durations` copies those into the committed file.
import { globSync } from "node:fs";
import { basename, join } from "node:path";
import { projectDir } from "../setup.mjs";
import { readJson, writeJson } from "./json-file.mjs";
import { RESULTS_FILE, readResults } from "./release-results.mjs";
import { UNIT_TESTS } from "./test-files.mjs";

/**
 * @typedef {object} Durations
 * @property {Record<string, number>} suites seconds, by name
 * @property {Record<string, number>} files seconds without imports, by path
 */

const COMMITTED = join(import.meta.dirname, "durations.json");
const RECORDED = join(projectDir, ".cache", "tests", "durations.json");
/** The part of all unit tests' time that `npm test` spends. A share is independent of the CPU. */
const QUICK_SHARE = 1 / 16;

/** @returns {Durations} */
function read(file) {
  return readJson(file, { suites: {}, files: {} });
}

/** @param {import("./suites.mjs").Suite} suite @returns {number} measured, or else estimated */
export function secondsOf({ name, seconds }) {
  return read(COMMITTED).suites[name] ?? seconds;
}

/** @returns {Map<string, number>} the seconds of each unit test file */
export function unitDurations() {
  return estimate(globSync(UNIT_TESTS, { cwd: projectDir }), read(COMMITTED).files);
}

/**
 * A moved file takes the duration of a vanished file with the same name. Any other unmeasured file
 * gets 0, so `npm test` runs it.
 * @param {string[]} files @param {Durations["files"]} measured @returns {Map<string, number>}
 */
export function estimate(files, measured) {
  const vanished = Object.keys(measured).filter((file) => !files.includes(file));
  const moved = new Map(vanished.map((file) => [basename(file), measured[file]]));
  const secondsOfFile = (file) => measured[file] ?? moved.get(basename(file)) ?? 0;
  return new Map(files.toSorted().map((file) => [file, secondsOfFile(file)]));
}

/** @param {Map<string, number>} durations @returns {{ quick: string[], slow: string[] }} */
export function splitBySpeed(durations) {
  const sorted = [...durations].toSorted(([, a], [, b]) => a - b);
  let remaining = QUICK_SHARE * sorted.reduce((sum, [, seconds]) => sum + seconds, 0);
  const split = { quick: [], slow: [] };
  for (const [file, seconds] of sorted) {
    remaining -= seconds;
    split[remaining >= 0 ? "quick" : "slow"].push(file);
  }
  return split;
}

/**
 * Records the durations of whatever passed: a failure may end early or wait for a timeout.
 * @param {import("./suites.mjs").Suite} suite @param {import("./run-suite.mjs").Result} result
 */
export function recordDurations(suite, { counts, seconds, files }) {
  const recorded = read(RECORDED);
  if (counts.failed === 0 && counts.passed > 0 && !suite.isFiltered)
    recorded.suites[suite.name] = Math.ceil(seconds);
  // Other suites run the same files with more seeds
  if (suite.env?.QUORATE_TEST_SPEED !== undefined) {
    for (const one of files.filter(({ hasPassed }) => hasPassed))
      recorded.files[one.file] = Number(one.seconds.toFixed(1));
  }
  writeJson(RECORDED, recorded);
}

/** @param {string[]} names all suites @returns {string} what was saved */
export function saveDurations(names) {
  const [committed, recorded] = [read(COMMITTED), read(RECORDED)];
  const files = [...unitDurations()].map(([file, old]) => [file, recorded.files[file] ?? old]);
  const passes = readResults(join(projectDir, RESULTS_FILE)).filter(
    ({ counts }) => counts.failed === 0 && counts.passed > 0,
  );
  const released = Object.fromEntries(passes.map(({ name, seconds }) => [name, seconds]));
  const newest = { ...committed.suites, ...released, ...recorded.suites };
  const suites = names.map((name) => [name, newest[name]]);
  writeJson(COMMITTED, { suites: Object.fromEntries(suites), files: Object.fromEntries(files) });
  const count = files.filter(([file]) => file in recorded.files).length;
  return `Updated ${count} of ${files.length} files in scripts/test/durations.json.\n`;
}
