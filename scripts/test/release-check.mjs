// The check of one commit, which may take several runs. A journal keeps each result, including
// failures: a resumed check never gives a failed suite another try.
import { readJson, writeJson } from "./json-file.mjs";
import { runSuites } from "./run-suites.mjs";
import { summary, verdict } from "./summary.mjs";

/** @typedef {import("./suites.mjs").Suite} Suite */
/** @typedef {{ seconds: number, results: import("./run-suite.mjs").Result[] }} Journal */

/** This many consecutive seeds run every repetition. */
const ROTATION = 3;
/** The variables that change which cases run, or how strictly. */
const TEST_SETTING = /^QUORATE_(?:TEST|YEAR)_(?!KEEP$|LIMIT_MS$|SCREENSHOTS$)/;

/**
 * A result is final, so it must not come from a run that leaves out cases.
 * @param {{ uid?: number, env: NodeJS.ProcessEnv }} caller
 * @returns {string | null} why this caller cannot check a release
 */
export function whyUnfit({ uid, env }) {
  if (uid !== 0) return "the release check needs root, because many cases are skipped without it";
  const settings = Object.keys(env).filter((name) => TEST_SETTING.test(name));
  if (settings.length === 0) return null;
  return `the environment changes what is tested; first run: unset ${settings.join(" ")}`;
}

/**
 * @param {Suite[]} catalogue @param {number | "all"} seed
 * @returns {Suite[]} the suites that a complete check needs
 */
export function releaseSuites(catalogue, seed) {
  const repetitions = catalogue.filter(({ isRepetition }) => isRepetition);
  const isDue = (suite) =>
    seed === "all" || repetitions.indexOf(suite) % ROTATION === seed % ROTATION;
  return catalogue.filter((suite) => !suite.partOf && (!suite.isRepetition || isDue(suite)));
}

/**
 * @param {object} check
 * @param {Suite[]} check.required
 * @param {Suite[]} [check.selected] the suites to run now, unless they have a result
 * @param {string} check.journalFile
 * @param {() => boolean} check.isUnchanged whether the checkout still equals the commit
 * @param {(suites: Suite[]) => import("./run-suites.mjs").RunOptions} check.prepare
 * @param {(text: string) => void} write
 * @returns {Promise<"passed" | "failed" | "incomplete">}
 */
export async function checkRelease(check, write) {
  const { required, selected = required } = check;
  /** @type {Journal} */
  const journal = readJson(check.journalFile, { seconds: 0, results: [] });
  const isDone = ({ name }) => journal.results.some((one) => one.name === name && isFinal(one));
  const pending = selected.filter((suite) => !isDone(suite));
  if (pending.length > 0) await runPending(pending, { ...check, journal }, write);
  // Results under another seed count too
  const extra = journal.results.filter(({ name }) => !required.some((one) => one.name === name));
  write(summary([...required, ...extra], journal.results, journal.seconds));
  if (journal.results.some((result) => verdict(result) === "FAILED")) return "failed";
  const isExcused = ({ name, isOptional }) =>
    isOptional && journal.results.some((one) => one.name === name);
  return required.every((suite) => isDone(suite) || isExcused(suite)) ? "passed" : "incomplete";
}

/** A suite that lacked root, a package or an old release runs again. */
function isFinal(result) {
  return verdict(result) === "FAILED" || (verdict(result) === "ok" && result.notes.length === 0);
}

async function runPending(suites, { journal, journalFile, isUnchanged, prepare }, write) {
  const startedMs = performance.now() - 1000 * journal.seconds;
  const options = prepare(suites);
  const change = new AbortController();
  await runSuites(suites, write, {
    ...options,
    isQuiet: true,
    signal: AbortSignal.any([options.signal, change.signal]),
    onResult(suite, result, output) {
      if (change.signal.aborted || !isUnchanged()) {
        write(`The checkout has changed, so the result of ${suite.name} does not count.\n`);
        change.abort();
        return;
      }
      journal.results = [...journal.results.filter(({ name }) => name !== suite.name), result];
      journal.seconds = (performance.now() - startedMs) / 1000;
      writeJson(journalFile, journal);
      options.onResult?.(suite, result, output);
    },
  });
}
