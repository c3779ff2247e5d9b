// The table of the release check, with everything that its verdict does not cover.
import { countsText, total } from "./counts.mjs";
import { secondsOf } from "./durations.mjs";
import { GATE, SHARDS } from "./release-plan.mjs";
import { selects } from "./release-standing.mjs";
import { SUITES } from "./suites.mjs";
import { describeSkipped, duration } from "./summary.mjs";

/** @typedef {import("./release-standing.mjs").Standing} Standing */

const PRODUCT = ["bin", "deploy", "libs", "proto", "services"];
const HARNESS = ["integration-tests", "package-lock.json", "scripts/package"];
const IGNORED = [":!*.test.ts", ":!*.md", ":!integration-tests/src/bench"];
const LEGEND = {
  skipped: "the machine lacked something that the suite needs",
  outdated: "a later commit requires another run",
  foreign: "its commit is not in this history; in a shallow clone, fetch it",
};

/** @param {Standing[]} standings @param {import("./release-standing.mjs").Rules} rules */
export function releaseReport(standings, rules) {
  const inState = (...states) => standings.filter(({ state }) => states.includes(state));
  const counted = inState("ok", "FAILED", "skipped").map(({ result }) => result);
  const pending = inState("skipped", "outdated", "foreign", "not run");
  const omitted = SUITES.filter(
    (one) => one.isRepetition && !standings.some(({ suite }) => suite === one),
  );
  const totals = countsText(total(counted.map(({ counts }) => counts)));
  const remaining = duration(sum(pending.map(({ suite }) => secondsOf(suite))));
  return [
    ...describeSkipped(counted),
    paragraph(
      "Repetitions not run, which --all adds",
      omitted.map(({ name }) => name),
    ),
    ...describeFixes(rules),
    `\n${line("suite", "result", "passed", "failed", "skipped", "time", "commit")}`,
    ...[...Map.groupBy(standings, partName)].map(section),
    "\n",
    ...Object.entries(LEGEND)
      .filter(([state]) => inState(state).length > 0)
      .map(([state, meaning]) => `${state}: ${meaning}\n`),
    `${totals} in ${duration(sum(counted.map(({ seconds }) => seconds)))}\n`,
    pending.length > 0 ? `Suites that remain: ${pending.length}, about ${remaining}\n` : "",
  ].join("");
}

function describeFixes({ history, freeze }) {
  if (freeze === null || !history.isAncestor(freeze)) return [];
  const unnamed = history
    .commitsSince(freeze, [...PRODUCT, ...HARNESS, ...IGNORED])
    .filter(({ retests }) => retests.length === 0);
  const unknown = history
    .commitsSince(freeze)
    .flatMap(({ retests }) => retests)
    .filter((word) => !SUITES.some((suite) => selects(word, suite)));
  return [
    paragraph(
      "Changes of product or harness that name no suite to retest",
      unnamed.map(({ commit }) => commit),
    ),
    paragraph("Names in Retest trailers that select no suite", unknown),
  ];
}

function paragraph(title, words) {
  const lines = words.join(", ").match(/\S.{0,76}(?= |$)/g) ?? [];
  return lines.length === 0 ? "" : `\n${title}:\n${lines.map((text) => `  ${text}\n`).join("")}`;
}

/** @param {Standing} standing */
function partName({ suite }) {
  if (GATE.includes(suite)) return "gate";
  const shard = Object.keys(SHARDS).find((name) => SHARDS[name].includes(suite));
  return shard === undefined ? "others" : `shard ${shard}`;
}

/** @param {[string, Standing[]]} part */
function section([title, standings]) {
  const seconds = standings.map(({ suite, result }) => result?.seconds ?? secondsOf(suite));
  const about = standings.every(({ state }) => state === "ok") ? "" : "about ";
  return `${title} (${about}${duration(sum(seconds))})\n${standings.map(row).join("")}`;
}

/** @param {Standing} standing */
function row({ suite, state, result }) {
  if (result === undefined) return line(`  ${suite.name}`, state);
  const { passed, failed, skipped } = result.counts;
  const figures = [passed, failed, skipped, duration(result.seconds), result.commit];
  return line(`  ${suite.name}`, state, ...figures);
}

function line(name, state, ...figures) {
  const widths = [8, 8, 9, 10, 12];
  const cells = figures.map((figure, index) => String(figure).padStart(widths[index]));
  return `${`${name.padEnd(22)}${state.padEnd(8)}${cells.join("")}`.trimEnd()}\n`;
}

function sum(numbers) {
  return numbers.reduce((so, number) => so + number, 0);
}
