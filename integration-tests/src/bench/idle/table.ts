/** Renders the readings of all nodes as medians, ranges and ratios. */
import { median } from "../median.ts";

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
      .flatMap((its) => [cellOf(its, digits), ratioOf(own, its)]);
    return [title, cellOf(own, digits), ...compared];
  });
  const lines = [head, head.map(() => "---"), ...rows];
  return lines.map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

function cellOf(values: readonly number[], digits: number): string {
  if (values.length === 0) return "unknown";
  const range = [Math.min(...values), Math.max(...values)].map((one) => one.toFixed(digits));
  return `${median(values).toFixed(digits)} (${range.join(" - ")})`;
}

function ratioOf(ours: readonly number[], theirs: readonly number[]): string {
  if (ours.length === 0 || theirs.length === 0 || median(theirs) === 0) return "-";
  return (median(ours) / median(theirs)).toFixed(2);
}
