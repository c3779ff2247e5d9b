import { expect, test } from "vitest";
import { planInterruptions } from "./pause-plan.ts";

const plan = (seed: number, count: number): ReturnType<typeof planInterruptions> =>
  planInterruptions({ seed, count, nodeCount: 3 });

test("the plan depends only on the seed, and a shorter plan is a prefix of a longer one", () => {
  expect(plan(7, 50).slice(0, 10)).toEqual(plan(7, 10));
  expect(plan(8, 10)).not.toEqual(plan(7, 10));
});

test("fifty interruptions have every kind and target, last 0.5 to 8 s, and some come in a row", () => {
  const fifty = plan(1, 50);
  expect(new Set(fifty.map(({ kind, target }) => `${kind} ${target}`)).size).toBe(9);
  expect(fifty.filter(({ durationMs }) => durationMs < 500 || durationMs > 8_000)).toEqual([]);
  expect(new Set(fifty.map(({ gapMs }) => gapMs === null)).size).toBe(2);
});
