import { parseXml } from "@quorate/cib";
import { expect, test } from "vitest";
import { recordOf } from "./recorded-history.ts";

const PROBE = {
  id: "a_last_0",
  operation: "monitor",
  interval: "0",
  "op-status": "0",
  "rc-code": "7",
  "transition-key": "3:1:7:u",
};

function operation(attributes: Readonly<Record<string, string>>): string {
  const text = Object.entries({ ...PROBE, ...attributes }).map(
    ([name, value]) => `${name}="${value}"`,
  );
  return `<lrm_rsc_op ${text.join(" ")}/>`;
}

test.each([
  { name: "a probe that found nothing", operations: [operation({})], plain: true },
  { name: "the same, written loosely", operations: [operation({ interval: "00" })], plain: true },
  { name: "found running", operations: [operation({ "rc-code": "0" })], plain: false },
  {
    name: "expected to run",
    operations: [operation({ "transition-key": "3:1:0:u" })],
    plain: false,
  },
  { name: "an old failure", operations: [operation({ id: "a_last_failure_0" })], plain: false },
  { name: "a recurring monitor", operations: [operation({ interval: "10000" })], plain: false },
  { name: "not finished", operations: [operation({ "op-status": "-1" })], plain: false },
  { name: "a stop", operations: [operation({ operation: "stop" })], plain: false },
  { name: "two operations", operations: [operation({}), operation({ id: "b" })], plain: false },
  { name: "none", operations: [], plain: false },
])("$name: plain absence is $plain", ({ operations, plain }) => {
  const state = parseXml(
    `<node_state><lrm><lrm_resources><lrm_resource id="a">${operations.join("")}</lrm_resource></lrm_resources></lrm></node_state>`,
  );
  const [history] = recordOf(state.ok ? state.value : expect.fail()).histories;
  expect(history).toMatchObject({ plainAbsence: plain, empty: operations.length === 0 });
  expect(history!.entries.map(({ id }) => id)).toHaveLength(operations.length);
});
