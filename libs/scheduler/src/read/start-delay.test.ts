import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { schedule } from "../schedule.ts";

const NOW_MS = Date.UTC(2026, 5, 1, 12, 0, 20, 700);

/** Returns the start_delay of each graph action, for a resource `a` with the given operations. */
function delays(operations: string, defaults = ""): Record<string, string | undefined> {
  const loaded =
    parseCib(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"
    have-quorum="1"><configuration>
    <crm_config><cluster_property_set id="o">
      <nvpair id="o-f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="n1" uname="n1"/></nodes>
    <resources><primitive id="a" class="ocf" provider="test" type="Dummy">
      <operations>${operations}</operations></primitive></resources><constraints/>
    <op_defaults><meta_attributes id="d">${defaults}</meta_attributes></op_defaults></configuration>
    <status><node_state id="n1" uname="n1" in_ccm="true" crmd="online" join="member"
      expected="member"/></status></cib>`);
  if (!loaded.ok) throw new Error(loaded.error.issues.map(({ message }) => message).join("\n"));
  const { actions } = schedule(loaded.value.cib, NOW_MS).graph;
  return Object.fromEntries(actions.map(({ key, meta }) => [key, meta["start_delay"]]));
}

const none = { a_monitor_0: undefined, a_start_0: undefined };

// The expected values come from crm_simulate 2.1.5 (CRM_meta_start_delay).
test.each([
  { given: `start-delay="1min"`, want: "60000" },
  { given: `start-delay="250ms"`, want: "250" },
  { given: `start-delay="0"`, want: "0" },
  { given: `interval-origin="2026-06-01 12:00:03Z"`, want: "3000" },
  { given: `interval-origin="2026-06-01 12:00:00Z"`, want: "0" },
  { given: `interval-origin="2026-06-01 12:00:27Z"`, want: "7000" },
  { given: ``, want: undefined },
])("the graph carries the delay of a monitor in milliseconds: $given", ({ given, want }) => {
  const operations = `<op id="m" name="monitor" interval="10s" ${given}/>`;
  expect(delays(operations)).toEqual({ ...none, a_monitor_10000: want });
});

test("reads start-delay from an operation's meta attributes, and allows it on a start", () => {
  const operations = `<op id="s" name="start" interval="0" start-delay="2s"/>
    <op id="m" name="monitor" interval="10s"><meta_attributes id="mm">
      <nvpair id="mm-d" name="start-delay" value="3s"/></meta_attributes></op>`;
  expect(delays(operations)).toEqual({ ...none, a_start_0: "2000", a_monitor_10000: "3000" });
});

test("ignores interval-origin for intervals shorter than a second", () => {
  const operations = `<op id="m" name="monitor" interval="500ms" interval-origin="2026-06-01"/>`;
  expect(delays(operations)).toEqual({ ...none, a_monitor_500: undefined });
});
