import { expect, test } from "vitest";
import { estimate, splitBySpeed } from "./durations.mjs";

test.each([1, 10])("the split does not depend on the machine's speed: factor %i", (factor) => {
  const seconds = Object.entries({ a: 140, b: 1, c: 15, d: 4 });
  const durations = new Map(seconds.map(([file, one]) => [file, one * factor]));
  expect(splitBySpeed(durations)).toEqual({ quick: ["b", "d"], slow: ["c", "a"] });
});

test("a moved file keeps its duration, and a new file is quick, whatever its name", () => {
  const measured = { "old/moved": 50, "old/service": 60, "old/deleted": 9000 };
  const durations = estimate(["new/moved", "old/service", "new/service"], measured);
  expect(splitBySpeed(durations)).toEqual({
    quick: ["new/service"],
    slow: ["new/moved", "old/service"],
  });
});

test("without measurements, every file is quick", () => {
  expect(splitBySpeed(estimate(["a", "b"], {}))).toEqual({ quick: ["a", "b"], slow: [] });
});
