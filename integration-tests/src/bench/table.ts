/** The statistics and the table layout of all benchmarks. */

export interface Summary {
  readonly median: number;
  readonly min: number;
  readonly max: number;
  readonly count: number;
}

/** Returns NaN for an empty list. */
export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  if (sorted.length === 0) return Number.NaN;
  return sorted.length % 2 === 1 ? sorted[middle]! : (sorted[middle - 1]! + sorted[middle]!) / 2;
}

/** Returns the percentile by the nearest-rank method. */
export function percentile(values: readonly number[], percent: number): number {
  const rank = Math.max(1, Math.ceil((percent / 100) * values.length));
  return values.toSorted((a, b) => a - b)[rank - 1] ?? Number.NaN;
}

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

export function summarize(values: readonly number[]): Summary {
  const [min, max] = [Math.min(...values), Math.max(...values)];
  return { median: median(values), min, max, count: values.length };
}

/** Returns "median (min-max)", a single value alone, or "-" if nothing was measured. */
export function spreadText(values: readonly number[] | Summary, digits: number): string {
  const { median: middle, min, max, count } = "count" in values ? values : summarize(values);
  if (count === 0) return "-";
  const text = (value: number): string => value.toFixed(value < 100 ? digits : 0);
  return count === 1 ? text(middle) : `${text(middle)} (${text(min)}-${text(max)})`;
}

/** Returns "-" if a figure is missing, or if the base is zero. */
export function ratioText(value = Number.NaN, base = Number.NaN): string {
  return Number.isFinite(value / base) ? (value / base).toFixed(2) : "-";
}

export function seconds(ms: number | null): string {
  return ms === null ? "-" : (ms / 1_000).toFixed(2);
}

/**
 * Aligns the first column left, and the others right. The first line is the heading; without other
 * lines the result is "".
 */
export function table(lines: readonly (readonly string[])[]): string {
  if (lines.length < 2) return "";
  const pad = (cell: string, column: number): string => {
    const width = Math.max(...lines.map((cells) => cells[column]?.length ?? 0));
    return column === 0 ? cell.padEnd(width) : cell.padStart(width);
  };
  return lines.map((cells) => cells.map(pad).join("  ").trimEnd()).join("\n");
}
