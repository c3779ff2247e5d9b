import { parseXml } from "@quorate/cib";
import { expect, test } from "vitest";
import { watchdogErrors } from "./config-errors.ts";

function document(value: string, notice: string): Parameters<typeof watchdogErrors>[0] {
  const parsed = parseXml(`<cib><configuration><crm_config><cluster_property_set id="o">
    <nvpair id="w" name="stonith-watchdog-timeout" value="${value}"/></cluster_property_set>
    </crm_config></configuration><status><node_state uname="node1"><transient_attributes>
    <instance_attributes><nvpair name="quorate-watchdog" value="${notice}"/></instance_attributes>
    </transient_attributes></node_state></status></cib>`);
  if (!parsed.ok) throw new Error("not XML");
  return parsed.value;
}

test.each([
  { value: "21200ms", notice: "20000ms/b1", want: [] },
  { value: "10s", notice: "20000ms/b1", want: [/of node1 needs up to 21200 ms/] },
  { value: "10s", notice: "", want: [] },
  { value: "5s", notice: "", want: [/of any node needs up to 9080 ms/] },
  { value: "0", notice: "20000ms/b1", want: [] },
  { value: "-1", notice: "20000ms/b1", want: [] },
])("stonith-watchdog-timeout=$value with notice '$notice'", ({ value, notice, want }) => {
  const errors = watchdogErrors(document(value, notice));
  expect(errors.map(({ message }) => message)).toEqual(
    want.map((text) => expect.stringMatching(text)),
  );
  for (const { severity, place } of errors) expect([severity, place?.line]).toEqual(["error", 2]);
});
