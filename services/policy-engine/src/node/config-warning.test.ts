import { expect, test } from "vitest";
import { configWarnings } from "./config-warning.ts";

test("gives one warning for all services, with the first problem and a count of the rest", () => {
  const typo = "q.yaml:6: membership.deadtme: unknown key";
  const troubles = [
    { service: "executor", problems: [typo, "q.yaml:9: log: expected object"] },
    { service: "membership", problems: [typo] },
  ];
  expect(configWarnings("n1", troubles)).toEqual([
    "The CONFIGURATION of n1 CANNOT BE USED: executor, membership fell back to the last good one. " +
      `${typo} (and 1 more). Correct it, check it there with \`quorate config verify\`, ` +
      "and restart these services",
  ]);
  expect(configWarnings("n1", [])).toEqual([]);
});
