/** Renders the readings of all nodes as medians, ranges and ratios. */
import { median, ratioText, spreadText, table } from "../table.ts";

export type Figure =
  | "percent"
  | "wakes"
  | "megabytes"
  | "syncs"
  | "coldSeconds"
  | "firstStatusMs"
  | "nextStatusMs";

export interface Reading {
  readonly node: string;
  readonly figure: Figure;
  readonly value: number;
  /** The share of each process. */
  readonly detail?: string;
}

export interface Column {
  readonly name: string;
  readonly readings: readonly Reading[];
}

const ROWS: readonly { figure: Figure; title: string; digits: number }[] = [
  { figure: "percent", title: "CPU, % of a core", digits: 2 },
  { figure: "wakes", title: "wake-ups a second", digits: 0 },
  { figure: "megabytes", title: "memory, MB", digits: 0 },
  { figure: "syncs", title: "syncs", digits: 0 },
  { figure: "coldSeconds", title: "CPU time of a cold start, s", digits: 2 },
  { figure: "firstStatusMs", title: "first status, ms", digits: 0 },
  { figure: "nextStatusMs", title: "next status, ms", digits: 0 },
];

/** A ratio is the median of `ours` divided by that of the column before the ratio. */
export function renderTable(ours: Column, others: readonly Column[]): string {
  const head = ["median node", ours.name, ...others.flatMap(({ name }) => [name, "ratio"])];
  const rows = ROWS.map(({ figure, title, digits }) => {
    const valuesOf = ({ readings }: Column): number[] =>
      readings.filter((one) => one.figure === figure).map(({ value }) => value);
    const own = valuesOf(ours);
    const compared = others
      .map(valuesOf)
      .flatMap((its) => [spreadText(its, digits), ratioText(median(own), median(its))]);
    return [title, spreadText(own, digits), ...compared];
  });
  return table([head, ...rows]);
}
