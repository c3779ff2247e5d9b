// The end of a run's output: failures, skipped tests, a table of the suites, and the totals.
import { countsText, total } from "./counts.mjs";

/** @typedef {import("./run-suite.mjs").Result} Result */

/** @param {{ name: string }[]} suites @param {Result[]} results @param {number} seconds */
export function summary(suites, results, seconds) {
  const failures = results
    .filter(({ counts }) => counts.failed > 0)
    .map(({ name, failure }) => `\n== ${name} FAILED:\n${failure}\n`);
  const byName = new Map(results.map((result) => [result.name, result]));
  const heading = line("suite", "result", "passed", "failed", "skipped", "time", "CPU busy");
  const rows = suites.map(({ name }) => row(name, byName.get(name)));
  const missing = suites.length - results.length;
  const rest = missing > 0 ? `; ${missing} of ${suites.length} suites not run` : "";
  const totals = countsText(total(results.map(({ counts }) => counts)));
  // The totals stand alone on the last line, where a CI server can read them
  const closing = `\nFinished in ${duration(seconds)}${rest}.\n${totals}\n`;
  return [...failures, ...describeSkipped(results), "\n", heading, ...rows, closing].join("");
}

/** @param {Result} result @returns {"ok" | "skipped" | "FAILED"} */
export function verdict({ counts }) {
  if (counts.failed > 0) return "FAILED";
  return counts.passed === 0 ? "skipped" : "ok";
}

/** @param {number} seconds @returns {string} */
export function duration(seconds) {
  return seconds < 100 ? `${Math.round(seconds)} s` : `${(seconds / 60).toFixed(1)} min`;
}

/** @param {Result[]} results @returns {string[]} a paragraph for each reason */
export function describeSkipped(results) {
  const entries = results.flatMap(({ name, files, notes }) => [
    ...notes.map((note) => [note.replace(/\.$/, ""), `the suite ${name}`]),
    ...files
      .filter((one) => one.skipped > 0)
      .map((one) => [`Skipped ${one.reason}`, `${one.skipped} in ${one.file}`]),
  ]);
  return [...Map.groupBy(entries, ([reason]) => reason)].map(
    ([reason, group]) => `\n${reason}:\n${group.map(([, what]) => `  ${what}\n`).join("")}`,
  );
}

/** @param {string} name @param {Result | undefined} result */
function row(name, result) {
  if (result === undefined) return line(name, "not run");
  const { counts, seconds, busy } = result;
  const cost = [duration(seconds), `${Math.round(100 * busy)} %`];
  return line(name, verdict(result), counts.passed, counts.failed, counts.skipped, ...cost);
}

function line(name, result, ...figures) {
  const cells = figures.map((figure) => String(figure).padStart(10));
  return `${name.padEnd(20)}${result.padEnd(7)}${cells.join("")}\n`;
}
