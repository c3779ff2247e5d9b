import { expect, test } from "vitest";
import { PatrolSchedule } from "./patrol-schedule.ts";

const HOUR_MS = 3_600_000;
const idsOf = (count: number): string[] => Array.from({ length: count }, (_, at) => `r${at}`);

/** Returns the resources that are probed, with a tick every second. */
function patrol(ids: string[], costOf: (id: string) => number, lastsMs: number): string[] {
  const schedule = new PatrolSchedule(0);
  const probed: string[] = [];
  for (let nowMs = 0; nowMs < lastsMs; nowMs += 1_000) {
    const turn = schedule.next({ all: () => ids, wanted: () => true }, nowMs);
    if (turn === null) continue;
    probed.push(turn.resource);
    schedule.end(turn, costOf(turn.resource), nowMs);
  }
  return probed;
}

test("cheap resources are probed once a minute", () => {
  const probed = patrol(idsOf(10), () => 8, HOUR_MS);
  expect(probed.filter((id) => id === "r9")).toHaveLength(59);
});

test.each([
  [10, 15],
  [10, 200],
  [3, 5_000],
  [1_000, 10],
  [1_000, 100],
])("%i resources of %i ms each stay within the budget, and all get a turn", (count, costMs) => {
  const lastsMs = 100 * HOUR_MS;
  const probed = patrol(idsOf(count), () => costMs, lastsMs);
  expect((probed.length * costMs) / lastsMs).toBeLessThan(0.002);
  expect(new Set(probed).size).toBe(count);
});

test("a probe that hangs delays the others by minutes, and is rarely repeated", () => {
  const probed = patrol(idsOf(3), (id) => (id === "r0" ? 20_000 : 10), HOUR_MS);
  expect(probed.filter((id) => id === "r0")).toHaveLength(1);
  expect(probed.filter((id) => id === "r2").length).toBeGreaterThan(50);
});

test("a sweep and a suspect do not wait for the budget of the rounds", () => {
  const schedule = new PatrolSchedule(0);
  const resources = { all: () => [], wanted: (id: string) => id !== "r1" };
  const next = (): string | undefined => schedule.next(resources, 0)?.resource;
  schedule.charge("round", 1_000, 0);
  expect(schedule.isPaused(0)).toBe(true);
  schedule.sweep(idsOf(4));
  schedule.suspect("x", 0);
  expect([next(), next(), next(), next()]).toEqual(["x", "r0", "r2", undefined]);
  schedule.end({ resource: "r0", queue: "sweep" }, 1_000, 0);
  expect(next()).toBe("r3");
});

test("a sign during a resource's probe causes another probe, within a budget of its own", () => {
  const schedule = new PatrolSchedule(0);
  const resources = { all: () => [], wanted: () => true };
  schedule.suspect("x", 0);
  const turn = schedule.next(resources, 0)!;
  schedule.suspect("x", 0);
  expect(schedule.next(resources, 0)).toBeNull();
  schedule.end(turn, 100, 0);
  expect([4_999, 5_000].map((nowMs) => schedule.next(resources, nowMs))).toEqual([null, turn]);
});
