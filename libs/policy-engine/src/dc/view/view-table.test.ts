import { expect, test } from "vitest";
import { FACTS, VIEW_TABLE, matches, ruleFor } from "./view-table.ts";

const ALL = FACTS.role.flatMap((role) =>
  FACTS.boot.flatMap((boot) =>
    FACTS.view.flatMap((view) => FACTS.health.map((health) => ({ role, boot, view, health }))),
  ),
);

test("exactly one row matches each combination of facts", () => {
  const rowCount = (facts) => VIEW_TABLE.filter((row) => matches(row, facts)).length;
  expect(ALL.filter((facts) => rowCount(facts) !== 1)).toEqual([]);
});

test("a healthy node is lost only after a fence intent", () => {
  const lost = ALL.filter((facts) => facts.health === "ok" && ruleFor(facts).startsWith("lost"));
  expect(new Set(lost.map(({ boot }) => boot))).toEqual(new Set(["fenceIntent", "contradicted"]));
});

test("only a live boot is admitted", () => {
  const admitted = ALL.filter((facts) => ruleFor(facts) === "admitIfReady");
  expect(new Set(admitted.map(({ boot }) => boot))).toEqual(new Set(["live"]));
});
