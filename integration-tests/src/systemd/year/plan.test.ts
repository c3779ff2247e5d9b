import { Prng } from "@quorate/core";
import { expect, test } from "vitest";
import { planYear, shuffled } from "./plan.ts";

test("the plan depends only on the seed, and a shorter plan is a prefix of a longer one", () => {
  const [long, short] = [100, 10].map((steps) => planYear({ seed: 7, steps }));
  expect(long!.slice(0, 10)).toEqual(short);
  expect(planYear({ seed: 8, steps: 10 })).not.toEqual(short);
});

test("a hundred steps contain every kind of step and every target", () => {
  const year = planYear({ seed: 1, steps: 100 });
  expect(new Set(year.map(({ kind }) => kind)).size).toBe(16);
  expect(new Set(year.map(({ target }) => target)).size).toBe(3);
});

test("a shuffle keeps all items and changes their order", () => {
  const items = [1, 2, 3, 4, 5, 6, 7, 8];
  const mixed = shuffled(items, new Prng(1));
  expect(mixed).not.toEqual(items);
  expect(mixed.toSorted((a, b) => a - b)).toEqual(items);
});
