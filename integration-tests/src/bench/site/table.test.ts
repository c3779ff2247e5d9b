import { expect, test } from "vitest";
import { type Sample, plansOf } from "./plan.ts";
import { goalLines, renderComparison, renderTable } from "./table.ts";

const SIZES = { targets: 1_000, largest: 4_000 };
const UNFINISHED = { unfinished: "3 of 1000 targets ran" };

function load(system: Sample["system"], value: number, more: Partial<Sample> = {}): Sample {
  return { system, targets: 1_000, isEased: false, figure: "loadMs", value, ...more };
}

test("a measurement that hit its limit is shown as a bound", () => {
  const table = renderTable([load("quorate", 20_000), load("pacemaker", 180_000, UNFINISHED)]);
  expect(table).toContain("load and start     1000     20 s  more than 180 s");
});

test("the comparison with a commit has medians, ranges and their ratio", () => {
  const samples = [
    ...[70_000, 50_000, 60_000].map((ms) => load("against", ms, { commit: "abc" })),
    load("against", 1_000, { commit: "def" }),
    ...[66_000, 90_000, 61_000].map((ms) => load("quorate", ms)),
  ];
  expect(renderComparison(samples, "abc")).toContain(
    "1000  60 s (50 s - 70 s)  66 s (61 s - 90 s)   1.10",
  );
  samples.push(load("quorate", 180_000, UNFINISHED));
  expect(renderComparison(samples, "abc")).toContain("  unknown");
});

test("the commit and the checkout take turns to go first", () => {
  const selection = { ...SIZES, rows: ["load"], limitMs: 1, withPeer: false, commits: ["abc"] };
  const systems = [0, 1].flatMap((run) => plansOf(selection, run)).map(({ system }) => system);
  expect(systems).toEqual(["against", "quorate", "quorate", "against"]);
});

test.each([
  { ours: load("quorate", 40), theirs: load("pacemaker", 100, UNFINISHED), verdict: "met" },
  { ours: load("quorate", 60), theirs: load("pacemaker", 100, UNFINISHED), verdict: "UNKNOWN" },
  { ours: load("quorate", 60), theirs: load("pacemaker", 100), verdict: "MISSED" },
  { ours: load("quorate", 40, UNFINISHED), theirs: load("pacemaker", 100), verdict: "MISSED" },
])("a bound proves no more than it can: $verdict", ({ ours, theirs, verdict }) => {
  expect(goalLines([ours, theirs], SIZES).map((line) => line.split(":")[0])).toEqual([verdict]);
});
