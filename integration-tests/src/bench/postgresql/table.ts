/** The results of the PostgreSQL benchmark as text. */
import { median, spreadText, table } from "../table.ts";
import { COMMIT_INTERVAL_MS } from "./outage.ts";
import { CASES, type Case, type Results, SYSTEMS, type Sample } from "./samples.ts";

/** `goal` is the highest ratio of Quorate's median to Patroni's. */
const ROWS: Readonly<Record<Case, { title: string; goal: number | null }>> = {
  kill: { title: "server killed", goal: 1 },
  switchover: { title: "switchover", goal: 1 },
  "power-cut": { title: "power cut", goal: 0.5 },
  hang: { title: "hang", goal: null },
};

/** False if a trial failed or lost a row. */
export function isValid({ samples, errors }: Results): boolean {
  return errors.length === 0 && samples.every(({ lostRows }) => lostRows === 0);
}

export function renderResults(results: Results): string {
  const { machine, settings, samples, errors } = results;
  const cases = CASES.filter((name) => samples.some(({ fault }) => fault === name));
  const head = ["Case", "Patroni", "Quorate", "ratio", "goal"];
  return [
    machine,
    `Seconds without a commit, for a client that tries every ${COMMIT_INTERVAL_MS} ms: median (range)`,
    "",
    table([head, ...cases.map((fault) => cellsOf(fault, results))]),
    "",
    ...SYSTEMS.filter((name) => name in settings).flatMap((name) => [
      settings[name],
      `  ${lossOf(samples.filter(({ system }) => system === name))}`,
    ]),
    ...errors.map((error) => `Failed: ${error}`),
  ].join("\n");
}

function cellsOf(fault: Case, results: Results): readonly string[] {
  const { title, goal } = ROWS[fault];
  const samples = results.samples.filter((sample) => sample.fault === fault);
  const [patroni = [], quorate = []] = SYSTEMS.map((name) =>
    samples.filter(({ system }) => system === name).map(({ outageMs }) => outageMs / 1_000),
  );
  const ratio = median(quorate) / median(patroni);
  const cells = [title, spreadText(patroni, 2), spreadText(quorate, 2)];
  if (Number.isNaN(ratio)) return [...cells, "-", "-"];
  if (goal === null || !isValid(results)) return [...cells, ratio.toFixed(2), "-"];
  return [...cells, ratio.toFixed(2), `${goal.toFixed(1)}: ${ratio <= goal ? "met" : "MISSED"}`];
}

function lossOf(samples: readonly Sample[]): string {
  const lost = samples.reduce((sum, { lostRows }) => sum + lostRows, 0);
  const rows = samples.reduce((sum, { acknowledgedRows }) => sum + acknowledgedRows, 0);
  return `trials: ${samples.length}, acknowledged rows: ${rows}, lost: ${lost}`;
}
