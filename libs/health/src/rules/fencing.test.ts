import { expect, test } from "vitest";
import { targetFinding } from "./fencing.ts";

test.each([
  { bootId: "b1", isReported: true },
  { bootId: "b2", isReported: false },
])("a failed fencing of b1 is reported for the lost boot $bootId: $isReported", (given) => {
  const target = { node: "b", isIsolated: false, quarantine: null, check: null };
  const nodes = new Map([["b", { condition: "fencing", bootId: given.bootId }]]);
  const fences = [{ target: "b", bootId: "b1", outcome: "failed" }];
  expect(targetFinding(target, { nodes, fences }, 0) !== null).toBe(given.isReported);
});
