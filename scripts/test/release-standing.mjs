// Decides what a recorded result means for the current commit.
import { matchesGlob } from "node:path";
import { GROUPS, named } from "./suites.mjs";

/** @typedef {import("./suites.mjs").Suite} Suite */
/** @typedef {import("./release-results.mjs").StoredResult} StoredResult */
/** @typedef {"FAILED" | "ok" | "skipped" | "outdated" | "foreign" | "not run"} State */
/** @typedef {{ suite: Suite, state: State, result?: StoredResult }} Standing */
/**
 * @typedef {object} Rules
 * @property {import("./release-history.mjs").ReleaseHistory} history
 * @property {Suite[]} gate
 * @property {string | null} freeze the first commit with all features of the release
 */

/** Of several results of one suite, as after a merge, the first in this order counts. */
const PRECEDENCE = ["FAILED", "ok", "skipped", "outdated", "foreign"];

/** @param {Suite} suite @param {StoredResult[]} results @param {Rules} rules @returns {Standing} */
export function standingOf(suite, results, rules) {
  const [first] = results
    .filter(({ name }) => name === suite.name)
    .toSorted((a, b) => Date.parse(b.endedAt) - Date.parse(a.endedAt))
    .map((result) => ({ suite, result, state: stateOf(suite, result, rules) }))
    .toSorted((a, b) => PRECEDENCE.indexOf(a.state) - PRECEDENCE.indexOf(b.state));
  return first ?? { suite, state: "not run" };
}

/** @param {Suite} suite @param {StoredResult} result @param {Rules} rules @returns {State} */
export function stateOf(suite, result, rules) {
  const { counts, notes, commit } = result;
  if (counts.failed > 0) return hasFix(result, rules.history) ? "outdated" : "FAILED";
  if (!rules.history.isAncestor(commit)) return "foreign";
  if (isOutdated(suite, commit, rules)) return "outdated";
  const hasGaps = notes.length > 0 || (suite.allowsNoSkips === true && counts.skipped > 0);
  return counts.passed === 0 || hasGaps ? "skipped" : "ok";
}

/** True if a later change names the failed suite in a `Retest` trailer. */
function hasFix({ name, commit, endedAt }, history) {
  const namesSuite = ({ retests }) => retests.includes(name);
  if (history.isAncestor(commit)) {
    const hasChanged = history.filesChangedSince(commit).length > 0;
    const fixes = history.commitsSince(commit).filter(namesSuite);
    return hasChanged && fixes.some((fix) => history.isAncestor(commit, fix.commit));
  }
  const isLater = ({ authoredMs }) => authoredMs > Date.parse(endedAt);
  return history.commitsSince(null).filter(isLater).some(namesSuite);
}

function isOutdated(suite, commit, { history, gate, freeze }) {
  const retests = history.commitsSince(commit).flatMap((later) => later.retests);
  if (retests.some((word) => selects(word, suite))) return true;
  const changed = history.filesChangedSince(commit);
  if (gate.includes(suite) || freeze === null) return changed.length > 0;
  const isOwnTest = (file) => suite.files?.some((pattern) => matchesGlob(file, pattern));
  return !history.isAncestor(freeze, commit) || changed.some(isOwnTest);
}

/** True if this word of a `Retest` trailer means the suite. @param {Suite} suite */
export function selects(word, suite) {
  if (Object.hasOwn(GROUPS, word)) return GROUPS[word].includes(suite);
  return word === "all" || word === suite.name || named(word)[0]?.partOf === suite.name;
}
