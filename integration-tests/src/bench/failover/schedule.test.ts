import { expect, test } from "vitest";
import { SCENARIOS } from "./report.ts";
import { sizeOf } from "./samples.ts";
import { type Selection, schedule } from "./schedule.ts";

const ALL: Selection = {
  systems: ["quorate", "against", "pacemaker"],
  scenarios: SCENARIOS,
  toleranceMs: 10_000,
  runs: 5,
  longRuns: 2,
  searchSteps: 1,
  colds: 0,
  rest: false,
};

const turnsOf = (selection: Selection): string[] =>
  schedule(selection).map(({ system, plan }) => `${system} ${plan.failovers.length}`);

test("the systems take turns in a symmetric order", () => {
  expect(turnsOf(ALL)).toEqual([
    "against 6",
    "quorate 14",
    "pacemaker 12",
    "quorate 4",
    "against 4",
  ]);
});

test("no cluster is started without work", () => {
  const systems = ["quorate", "against"] as const;
  expect(turnsOf({ ...ALL, systems, scenarios: [] })).toEqual(["quorate 0"]);
});

test("clusters of two nodes are measured between the turns of five", () => {
  const turns = schedule({ ...ALL, systems: ["quorate", "pacemaker"], twoNodes: true });
  expect(
    turns.map(({ system, plan }) => `${system} ${sizeOf(plan).nodes}: ${plan.failovers.length}`),
  ).toEqual(["quorate 5: 14", "pacemaker 5: 12", "quorate 2: 5", "pacemaker 2: 2", "quorate 5: 4"]);
});
