import { expect, test } from "vitest";
import { FIGURE_NAMES, type FigureName, type Value } from "./cluster-metric-definitions.ts";
import { linesOf, renderLines } from "./cluster-table.ts";

const values = (figure: FigureName, ...found: readonly number[]): Value[] =>
  found.map((value) => ({ figure, value }));

test("prints median, range and goal for each measured figure, and marks a missed goal", () => {
  const ours = [...values("crash", 950, 800, 870), ...values("servicesCpu", 8.84, 7.5)];
  const peer = [...values("crash", 12_823), ...values("servicesCpu", 1.2)];
  expect(`\n${renderLines(linesOf(ours, peer))}\n`).toBe(`
median (least-most)                 quorate  pacemaker     goal
crash: all runs again, ms     870 (800-950)      12823  <= 900
idle node: % of a core     8.17 (7.50-8.84)       1.20  <= 2 x!
`);
});

test.each([
  { name: "met", ours: 290, peer: 1_000, isMet: true },
  { name: "missed", ours: 310, peer: 1_000, isMet: false },
  { name: "unknown without the peer", ours: 290, peer: null, isMet: null },
])("a goal relative to Pacemaker's result: $name", ({ ours, peer, isMet }) => {
  const theirs = peer === null ? [] : values("simulate", peer);
  expect(linesOf(values("simulate", ours), theirs)).toMatchObject([{ isMet }]);
});

test("ignores a value that could not be read", () => {
  const [line] = linesOf(values("cold", Number.NaN, 9_000), []);
  expect(line).toMatchObject({ ours: { median: 9_000, count: 1 }, peer: null });
});

test("large figures fit into 80 columns", () => {
  const large = FIGURE_NAMES.flatMap((figure) => values(figure, 12_345, 9_876, 23_456));
  const lines = renderLines(linesOf(large, large)).split("\n");
  expect(lines).toHaveLength(FIGURE_NAMES.length + 1);
  expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(80);
});
