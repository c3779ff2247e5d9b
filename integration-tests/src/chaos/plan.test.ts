import { expect, test } from "vitest";
import { type PlannedFault, touchedNodes } from "./fault.ts";
import { NODES, PROGRAMS } from "./nodes.ts";
import { type Round, planRounds } from "./plan.ts";

const MINUTE_MS = 60_000;
const plan = (seed: number, minutes = 5): Round[] =>
  planRounds({ seed, ms: minutes * MINUTE_MS, nodes: NODES, programs: PROGRAMS.services });
const PLANS = Array.from({ length: 50 }, (_, seed) => plan(seed)[0]!);
const endMs = ({ atMs, forMs }: PlannedFault): number => atMs + forMs;

test("the plan depends only on the seed", () => {
  expect(plan(7)).toEqual(plan(7));
  expect(plan(7)).not.toEqual(plan(8));
});

test("a long run has several rounds, each with different faults", () => {
  const rounds = plan(1, 12);
  expect(rounds.map(({ ms }) => ms)).toEqual([4 * MINUTE_MS, 4 * MINUTE_MS, 4 * MINUTE_MS]);
  expect(rounds[1]!.faults).not.toEqual(rounds[0]!.faults);
});

test("plans contain every kind of fault, and every fault ends within its round", () => {
  const kinds = new Set(PLANS.flatMap(({ faults }) => faults.map(({ fault }) => fault.kind)));
  expect([...kinds].toSorted()).toEqual([
    "agents",
    "busy",
    "freeze",
    "full-disk",
    "hang",
    "kill",
    "one-way",
    "packet-loss",
    "partition",
    "power-off",
    "power-switch",
  ]);
  for (const { ms, faults } of PLANS) {
    expect(faults.length).toBeGreaterThan(20);
    expect(Math.max(...faults.map(endMs))).toBeLessThanOrEqual(ms);
  }
});

/** True if the fault leaves the cluster without a majority. */
function isTotal({ fault }: PlannedFault): boolean {
  if (fault.kind === "partition") return fault.parts.length > 2;
  return fault.kind === "power-off" && fault.nodes.length === NODES.length;
}

test("a fault that leaves no majority occurs regularly, and never overlaps an earlier one", () => {
  const rounds = PLANS.filter(({ faults }) => faults.some(isTotal));
  expect(rounds.length).toBeGreaterThan(PLANS.length / 2);
  for (const { faults } of rounds) {
    for (const total of faults.filter(isTotal)) {
      const before = faults.filter((one) => one.atMs < total.atMs);
      const lastMs = Math.max(0, ...before.map(endMs));
      expect(total.atMs).toBeGreaterThan(lastMs);
    }
  }
});

test("at most two faults overlap, and other faults never affect a majority", () => {
  for (const { faults } of PLANS) {
    for (const { atMs } of faults) {
      const now = faults.filter((one) => one.atMs <= atMs && endMs(one) > atMs);
      expect(now.length).toBeLessThanOrEqual(2);
      if (now.some(isTotal)) continue;
      const touched = new Set(now.flatMap(({ fault }) => touchedNodes(fault)));
      expect(2 * touched.size).toBeLessThan(NODES.length);
    }
  }
});
