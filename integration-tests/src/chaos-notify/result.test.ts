import { expect, test } from "vitest";
import type { Finding } from "./check-delivered-events.ts";
import { type NotifyResult, violationsOf, renderResult } from "./result.ts";

const FINE: Finding = {
  events: 100,
  duplicates: 1,
  slowestMs: 1_234,
  missing: [],
  early: [],
  unknown: [],
};
const resultOf = (finding: Partial<Finding>): NotifyResult => ({
  seed: 1,
  faults: 12,
  events: 100,
  lost: [],
  recipients: [{ name: "web", finding: { ...FINE, ...finding } }],
});

test("renders a table of 80 columns", () => {
  expect(renderResult(resultOf({}))).toBe(
    `
seed 1: 100 events, 12 faults
                        events   missing     early   unknown  repeated latest, s
web                        100         0         0         0         1       1.2
`.trim(),
  );
  expect(violationsOf(resultOf({}))).toEqual([]);
});

test.each([
  { finding: { missing: ["1", "2", "3", "4"] }, flaw: "web did not get 1, 2, 3 and 1 more" },
  { finding: { early: ["7"] }, flaw: "web got out of order: 7" },
  { finding: { unknown: ["7-x"] }, flaw: "web got events that were never raised: 7-x" },
  { finding: { duplicates: 2 }, flaw: "2.0 % were duplicates; the limit is 1 %" },
])("$flaw", ({ finding, flaw }) => {
  expect(violationsOf(resultOf(finding))).toEqual([flaw]);
});

test("reports an acknowledged event that is missing from the log", () => {
  const result = { ...resultOf({}), lost: ["17"] };
  expect(violationsOf(result)).toEqual(["acknowledged but not in the log: 17"]);
});
