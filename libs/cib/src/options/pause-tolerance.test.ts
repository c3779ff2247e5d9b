import { expect, test } from "vitest";
import { liveErrors } from "../check/unsupported-features.ts";
import { parseCib } from "../cib.ts";
import { pauseToleranceErrors, pauseToleranceProblem } from "./pause-tolerance.ts";

test.each(["0", "10", "60", "10s", "1500ms", "2min", "10min", "600s", "PT30S"])(
  "%s is a valid pause-tolerance",
  (value) => expect(pauseToleranceProblem(value)).toBeNull(),
);

test.each([
  ["-5s", "must not be negative"],
  ["soon", "expected a time"],
  ["10 seconds or so", "expected a time"],
  ["INFINITY", "expected a time"],
  ["0.5s", "whole number"],
  ["500", "without a unit means seconds"],
  ["10000", "without a unit means seconds"],
  ["601s", "at most 10min"],
  ["PT1H", "at most 10min"],
  ["99999999999999999999999h", "at most 10min"],
])("pause-tolerance=%s is refused: %s", (value, want) => {
  expect(pauseToleranceProblem(value)).toContain(want);
});

test("a CIB with an invalid value is reported, but still loads and can start a cluster", () => {
  const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="p" name="pause-tolerance" value="1h"/>
    </cluster_property_set></crm_config><nodes/><resources/><constraints/></configuration></cib>`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  const { root } = parsed.value.cib;
  expect(liveErrors(root)).toEqual([]);
  expect(pauseToleranceErrors(root)).toMatchObject([{ severity: "error", place: { line: 2 } }]);
});
