/**
 * Formats the output of `npm run sim -- --mutations`: one row per mutation (deliberate bug), in 80
 * columns.
 */
import {
  type DirectedMutation,
  type DirectedResult,
  type FoundMutation,
  faultOf,
} from "@quorate/sim";

const WIDTHS = [24, 23, 4, 23] as const;
const GAP = "  ";
const HOW_MAX = 120;

export const HEADING: string = [
  ...rowOf(["mutation", "injected bug", "seed", "violation"]),
  WIDTHS.map((width) => "-".repeat(width)).join(GAP),
].join("\n");

export function mutationRow({ mutation, seed, violation }: FoundMutation): string {
  const { fault } = faultOf(mutation);
  return rowOf([mutation, fault, seed === null ? "-" : String(seed), brief(violation)]).join("\n");
}

export function directedRow({ name, fault }: DirectedMutation, result: DirectedResult): string {
  return rowOf([name, fault, "-", brief(result.violation)]).join("\n");
}

function brief(violation: string): string {
  const [first = ""] = violation.split("\n");
  return first.length > HOW_MAX ? `${first.slice(0, HOW_MAX)}…` : first;
}

function rowOf(cells: readonly string[]): string[] {
  const wrapped = cells.map((cell, column) => wrap(cell, WIDTHS[column]!));
  const height = Math.max(...wrapped.map(({ length }) => length));
  return Array.from({ length: height }, (_, line) =>
    wrapped
      .map((lines, column) => (lines[line] ?? "").padEnd(WIDTHS[column]!))
      .join(GAP)
      .trimEnd(),
  );
}

/** Wraps text to the width, splitting words that are longer than a line. */
function wrap(text: string, width: number): string[] {
  const lines = [""];
  for (const word of text
    .split(" ")
    .flatMap((long) => long.match(new RegExp(`.{1,${width}}`, "g")) ?? [])) {
    const line = lines.at(-1)!;
    if (line === "") lines[lines.length - 1] = word;
    else if (line.length + 1 + word.length <= width) lines[lines.length - 1] = `${line} ${word}`;
    else lines.push(word);
  }
  return lines;
}
