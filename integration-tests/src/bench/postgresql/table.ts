/** The results of the PostgreSQL benchmark as text. */
import { median, spreadText, table } from "../table.ts";
import { COMMIT_INTERVAL_MS } from "./outage.ts";
import type { Case, Results, Sample, System } from "./samples.ts";

interface Row {
  readonly title: string;
  readonly fault: Case;
  /** The highest ratio of Quorate's median to that of Patroni with Debian's timeouts. */
  readonly goal: number | null;
  /** Default: the outage. */
  readonly ofRejoin?: "standbyMs" | "bootMs";
}

const ROWS: readonly Row[] = [
  { title: "server killed", fault: "kill", goal: 1 },
  { title: "switchover", fault: "switchover", goal: 1 },
  { title: "power cut", fault: "power-cut", goal: 0.5 },
  { title: "hang", fault: "hang", goal: null },
  { title: "standby again", fault: "power-cut", goal: 0.5, ofRejoin: "standbyMs" },
  { title: "  its boot", fault: "power-cut", goal: null, ofRejoin: "bootMs" },
];
const TITLES: Readonly<Record<System, string>> = {
  patroni: "Patroni",
  "patroni-short": "Patroni, shortest",
  quorate: "Quorate",
};
/** The highest ratio of an outage to that of an earlier commit. */
const SLOWDOWN_MAX = 1.1;

/** False if a trial failed or lost a row. */
export function isValid({ samples, errors }: Results): boolean {
  return errors.length === 0 && samples.every(({ lostRows }) => lostRows === 0);
}

export function renderResults(results: Results): string {
  const { machine, dataMb, settings, samples, errors } = results;
  const rivals = new Set(samples.map(({ system }) => system).filter((one) => one !== "quorate"));
  return [
    `${machine}; ${dataMb} MB of data`,
    `Seconds without a commit, for a client that tries every ${COMMIT_INTERVAL_MS} ms: median (range)`,
    "Standby again: from switching the crashed primary on until it has caught up",
    "",
    ...(rivals.size === 0 ? ["patroni"] : [...rivals]).flatMap((one) => [
      compare(one, results),
      "",
    ]),
    ...Object.entries(settings).flatMap(([name, text]) => [
      `${titleOf(name)}: ${text}`,
      `  ${summaryOf(samples.filter(({ system }) => system === name))}`,
    ]),
    ...errors.map((error) => `Failed: ${error}`),
  ].join("\n");
}

function compare(rival: System, results: Results): string {
  const rows = ROWS.flatMap((row) => {
    const [theirs, ours] = [secondsOf(row, rival, results), secondsOf(row, "quorate", results)];
    if (theirs.length + ours.length === 0) return [];
    const goal = isValid(results) ? goalOf(row, rival) : null;
    const times = [spreadText(theirs, 2), spreadText(ours, 2)];
    return [[row.title, ...times, ...verdict(median(ours) / median(theirs), goal)]];
  });
  return table([["Case", titleOf(rival), "Quorate", "ratio", "goal"], ...rows]);
}

function secondsOf({ fault, ofRejoin }: Row, system: System, { samples }: Results): number[] {
  return samples
    .filter((sample) => sample.fault === fault && sample.system === system)
    .flatMap(({ outageMs, rejoin }) => (ofRejoin ? (rejoin?.[ofRejoin] ?? []) : outageMs))
    .map((ms) => ms / 1_000);
}

function goalOf({ goal, ofRejoin }: Row, rival: System): number | null {
  if (rival === "patroni") return goal;
  return rival in TITLES || ofRejoin !== undefined ? null : SLOWDOWN_MAX;
}

function verdict(ratio: number, goal: number | null): readonly string[] {
  if (Number.isNaN(ratio)) return ["-", "-"];
  if (goal === null) return [ratio.toFixed(2), "-"];
  return [ratio.toFixed(2), `${goal.toFixed(1)}: ${ratio <= goal ? "met" : "MISSED"}`];
}

function titleOf(system: System): string {
  return TITLES[system] ?? system;
}

function summaryOf(samples: readonly Sample[]): string {
  const lost = samples.reduce((sum, { lostRows }) => sum + lostRows, 0);
  const rows = samples.reduce((sum, { acknowledgedRows }) => sum + acknowledgedRows, 0);
  const methods = new Set(samples.flatMap(({ rejoin }) => rejoin?.method ?? []));
  const rejoins = methods.size === 0 ? "" : `, rejoined by ${[...methods].join(" and ")}`;
  return `trials: ${samples.length}, acknowledged rows: ${rows}, lost: ${lost}${rejoins}`;
}
