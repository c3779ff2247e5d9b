// The release check, which may take several runs in several clones. A failed suite gets no other
// try until a commit fixes it.
import { readResults, toStoredResult, writeResults } from "./release-results.mjs";
import { standingOf, stateOf } from "./release-standing.mjs";
import { runSuites } from "./run-suites.mjs";

/** @typedef {import("./suites.mjs").Suite} Suite */
/** @typedef {import("./release-standing.mjs").Standing} Standing */
/**
 * @typedef {import("./release-standing.mjs").Rules & {
 *   required: Suite[], catalogue: Suite[], resultsFile: string }} Check
 */

/** The variables that change which cases run, or how strictly. */
const TEST_SETTINGS = [
  /^QUORATE_TEST_(?!KEEP$|LIMIT_MS$|SCREENSHOTS$)/,
  /^QUORATE_(?:YEAR|PAUSES|WAITING|OLD)_/,
  /^(?:QUORATE_AGENT_CASES|PVFS2_CLIENT_TIMEOUT)$/,
];

/**
 * A result is final, so it must not come from a run that leaves out cases.
 * @param {{ uid?: number, env: NodeJS.ProcessEnv }} caller
 * @returns {string | null} why this caller cannot check a release
 */
export function whyUnfit({ uid, env }) {
  if (uid !== 0) return "the release check needs root, because many cases are skipped without it";
  const settings = Object.keys(env).filter((name) => TEST_SETTINGS.some((one) => one.test(name)));
  if (settings.length === 0) return null;
  return `the environment changes what is tested; first run: unset ${settings.join(" ")}`;
}

/**
 * A suite that is not required, or no longer exists, still counts if it has failed. After its fix,
 * one that exists must pass.
 * @param {Check} check
 * @returns {{ outcome: "passed" | "failed" | "incomplete", standings: Standing[] }}
 */
export function judgeRelease(check) {
  const { required, catalogue } = check;
  const results = readResults(check.resultsFile);
  const names = new Set([...required, ...results].map(({ name }) => name));
  const hasFailed = ({ name }) => results.some((one) => one.name === name && one.counts.failed > 0);
  const isRelevant = ({ suite, state }) =>
    required.includes(suite) || isFinal(state) || (catalogue.includes(suite) && hasFailed(suite));
  const standings = [...names]
    .map((name) => catalogue.find((suite) => suite.name === name) ?? { name })
    .map((suite) => standingOf(suite, results, check))
    .filter(isRelevant);
  if (standings.some(({ state }) => state === "FAILED")) return { outcome: "failed", standings };
  const isComplete = standings.every(({ state }) => state === "ok");
  return { outcome: isComplete ? "passed" : "incomplete", standings };
}

/** @param {Suite[]} suites @param {Check} check @returns {Suite[]} those that need a run */
export function pendingSuites(suites, check) {
  const results = readResults(check.resultsFile);
  return suites.filter((suite) => !isFinal(standingOf(suite, results, check).state));
}

/**
 * @param {Record<string, Suite[]>} shards @param {Check} check
 * @returns {string | undefined} the shard of the pending suite that has not run for longest
 */
export function stalestShard(shards, check) {
  const endedMs = ({ result }) => (result === undefined ? 0 : Date.parse(result.endedAt));
  return judgeRelease(check)
    .standings.filter(({ state }) => !isFinal(state))
    .toSorted((a, b) => endedMs(a) - endedMs(b))
    .flatMap(({ suite }) => Object.keys(shards).filter((name) => shards[name].includes(suite)))[0];
}

/** Discards the results of the current commit, except failures. @param {Check} check */
export function discardPasses({ resultsFile, history }) {
  const isKept = ({ commit, counts }) => commit !== history.commit || counts.failed > 0;
  writeResults(resultsFile, readResults(resultsFile).filter(isKept));
}

/**
 * @param {Suite[]} suites @param {Check} check
 * @param {import("./run-suites.mjs").RunOptions & { write: (text: string) => void }} options
 */
export async function runAndRecord(suites, check, { write, ...options }) {
  const change = new AbortController();
  await runSuites(suites, write, {
    ...options,
    isQuiet: true,
    signal: AbortSignal.any([options.signal, change.signal]),
    onResult(suite, result, output) {
      options.onResult?.(suite, result, output);
      if (result.failure !== undefined) write(`${result.failure}\n`);
      for (const note of result.notes) write(`${note}\n`);
      if (!change.signal.aborted && check.history.editedFiles().length > 0) {
        write("The checkout has changed, so the check stops, and counts no further pass.\n");
        change.abort();
      }
      if (!change.signal.aborted || result.counts.failed > 0)
        record(suite, toStoredResult(result, check.history.commit), check);
    },
  });
}

/** Replaces the suite's results, except failures: only a whole run after its fix replaces one. */
function record(suite, result, check) {
  const isSkipped = stateOf(suite, result, check) === "skipped";
  const isKept = (old) =>
    old.name !== suite.name ||
    (isSkipped ? old.counts.failed > 0 : stateOf(suite, old, check) === "FAILED");
  writeResults(check.resultsFile, [...readResults(check.resultsFile).filter(isKept), result]);
}

function isFinal(state) {
  return state === "ok" || state === "FAILED";
}
