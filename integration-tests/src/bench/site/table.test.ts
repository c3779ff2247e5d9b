import { expect, test } from "vitest";
import type { Sample } from "./plan.ts";
import { goalLines, renderTable } from "./table.ts";

const SIZES = { targets: 1_000, largest: 4_000 };
const UNFINISHED = { unfinished: "3 of 1000 targets ran" };

function load(system: Sample["system"], value: number, more: Partial<Sample> = {}): Sample {
  return { system, targets: 1_000, isEased: false, figure: "loadMs", value, ...more };
}

test("a measurement that hit its limit is shown as a bound", () => {
  const table = renderTable([load("quorate", 20_000), load("pacemaker", 180_000, UNFINISHED)]);
  expect(table).toContain("| load and start | 1000 | 20 s | more than 180 s |");
});

test.each([
  { ours: load("quorate", 40), theirs: load("pacemaker", 100, UNFINISHED), verdict: "met" },
  { ours: load("quorate", 60), theirs: load("pacemaker", 100, UNFINISHED), verdict: "UNKNOWN" },
  { ours: load("quorate", 60), theirs: load("pacemaker", 100), verdict: "MISSED" },
  { ours: load("quorate", 40, UNFINISHED), theirs: load("pacemaker", 100), verdict: "MISSED" },
])("a bound proves no more than it can: $verdict", ({ ours, theirs, verdict }) => {
  expect(goalLines([ours, theirs], SIZES).map((line) => line.split(":")[0])).toEqual([verdict]);
});
