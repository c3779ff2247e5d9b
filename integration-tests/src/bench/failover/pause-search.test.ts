import { expect, test } from "vitest";
import { pauseLimit, searchPauseLimit } from "./pause-search.ts";

test.each([
  { limitMs: 10_000, tried: [9_500, 11_500, 10_500], survivedMs: 9_500, fencedMs: 10_500 },
  { limitMs: 3_000, tried: [9_500, 4_750, 2_375, 3_563], survivedMs: 2_375, fencedMs: 3_563 },
  { limitMs: 20_000, tried: [9_500, 11_500, 23_000, 17_250], survivedMs: 17_250, fencedMs: 23_000 },
])("finds a limit of $limitMs ms", async ({ limitMs, tried, ...limit }) => {
  const pauses: number[] = [];
  const found = await searchPauseLimit({ toleranceMs: 10_000, steps: 1 }, async (pauseMs) => {
    pauses.push(pauseMs);
    return pauseMs <= limitMs;
  });
  expect({ pauses, found }).toEqual({ pauses: tried, found: limit });
});

test.each([
  { survives: true, limit: { survivedMs: 368_000, fencedMs: null } },
  { survives: false, limit: { survivedMs: null, fencedMs: 297 } },
])("ends when the answer is always $survives", async ({ survives, limit }) => {
  const found = await searchPauseLimit({ toleranceMs: 10_000, steps: 3 }, async () => survives);
  expect(found).toEqual(limit);
});

test("a survived pause does not count if a shorter one was fenced", () => {
  const pauses = [
    { pauseMs: 5_000, survived: true },
    { pauseMs: 9_000, survived: true },
    { pauseMs: 8_000, survived: false },
  ];
  expect(pauseLimit(pauses)).toEqual({ survivedMs: 5_000, fencedMs: 8_000 });
});
