import { expect, test } from "vitest";
import { runLayout } from "./layout-trial.ts";

test.each([
  { seed: 12, verdict: "yes", sabotage: "half-the-time", caught: /should take at most/ },
  { seed: 11, verdict: "yes", sabotage: "always-fails", caught: /but recovered/ },
  { seed: 15, verdict: "no", sabotage: "ignores-storage", caught: /did not recover/ },
  { seed: 17, verdict: "no", sabotage: "ignores-votes", caught: /did not recover/ },
  { seed: 18, verdict: "no", sabotage: "ignores-fencing", caught: /did not recover/ },
])("layout $seed comes true, and $sabotage is caught", ({ seed, verdict, sabotage, caught }) => {
  const { prediction, violation } = runLayout(seed);
  expect([prediction?.verdict, violation]).toEqual([verdict, null]);
  expect(runLayout(seed, sabotage).violation).toMatch(caught);
});

test("one of two nodes continues although it could not be fenced itself", () => {
  expect(runLayout(174).violation).toBeNull();
});

test("the periodic check of a dead BMC does not hold up the next fencing level", () => {
  expect(runLayout(348)).toMatchObject({ prediction: { verdict: "yes" }, violation: null });
});
