// The tracked results of the release check. Each is one line of JSON, so that git's union merge
// (see .gitattributes) keeps the results of both sides.
import { existsSync, readFileSync } from "node:fs";
import { availableParallelism, cpus } from "node:os";
import { replaceFile } from "./json-file.mjs";

/**
 * @typedef {object} StoredResult
 * @property {string} name of the suite
 * @property {string} commit
 * @property {string} endedAt in ISO 8601
 * @property {string} machine
 * @property {import("./counts.mjs").Counts} counts
 * @property {number} seconds
 * @property {{ file: string, skipped: number, reason: string }[]} files those with skipped tests
 * @property {string[]} notes the lines in which the suite itself says what it skipped
 */

/** Relative to the project's root. This file is not a part of the tested tree. */
export const RESULTS_FILE = "scripts/test/release-results.jsonl";

/** @param {string} file @returns {StoredResult[]} */
export function readResults(file) {
  const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n") : [];
  return lines.flatMap((line, index) => {
    if (line.trim() === "") return [];
    const result = parseResult(line.trim());
    if (result !== null) return [result];
    throw new Error(`${file}:${index + 1} is not a suite's result; restore that line from git`);
  });
}

/** @param {string} file @param {StoredResult[]} results */
export function writeResults(file, results) {
  const lines = new Set(results.map((result) => `${JSON.stringify(result)}\n`));
  replaceFile(file, [...lines].toSorted((a, b) => (a < b ? -1 : 1)).join(""));
}

/**
 * Leaves out the output of a failure, and the paths and addresses in error messages.
 * @param {import("./run-suite.mjs").Result} result @param {string} commit @returns {StoredResult}
 */
export function toStoredResult({ name, counts, seconds, files, notes }, commit) {
  return {
    name,
    commit,
    endedAt: new Date().toISOString(),
    machine: `${availableParallelism()} cores, ${cpus()[0].model}`,
    counts,
    seconds: Math.ceil(seconds),
    files: files
      .filter(({ skipped }) => skipped > 0)
      .map(({ file, skipped, reason }) => ({ file, skipped, reason })),
    notes: notes.map((note) => note.replaceAll(/\S*(?:\/|\w\.[a-z]|\d(?:\.\d+){3})\S*/g, "...")),
  };
}

/** @param {string} line @returns {StoredResult | null} */
function parseResult(line) {
  try {
    const result = JSON.parse(line);
    const { name, commit, endedAt, counts, seconds, files, notes } = result;
    const numbers = [counts.passed, counts.failed, counts.skipped, seconds, Date.parse(endedAt)];
    const texts = [name, commit, endedAt, ...notes, ...files.map(({ file }) => file)];
    const isValid =
      numbers.every((number) => Number.isInteger(number) && number >= 0) &&
      texts.every((text) => typeof text === "string") &&
      Array.isArray(notes) &&
      /^[0-9a-f]{10,64}$/.test(commit);
    return isValid ? result : null;
  } catch {
    return null;
  }
}
