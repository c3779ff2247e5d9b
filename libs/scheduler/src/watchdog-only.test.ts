/** Tests a cluster whose only fencing method is the watchdog of its nodes. */
import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { schedule } from "./schedule.ts";

const pairs = (text: string): string =>
  text
    .split(" ")
    .map((pair) => pair.split("="))
    .map(([name, value]) => `<nvpair id="${name}" name="${name}" value="${value}"/>`)
    .join("");

function decide(options: string, attributes: string) {
  const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0" have-quorum="1">
    <configuration>
      <crm_config><cluster_property_set id="o">${pairs(options)}</cluster_property_set></crm_config>
      <nodes><node id="a" uname="a"/></nodes>
      <resources><primitive id="db" class="ocf" provider="test" type="Dummy"/></resources>
      <constraints/>
    </configuration>
    <status><node_state id="a" uname="a" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="a">
        <instance_attributes id="s">${pairs(attributes)}</instance_attributes>
      </transient_attributes>
    </node_state></status></cib>`);
  if (!parsed.ok) throw new Error("the CIB is invalid");
  const { graph, warnings } = schedule(parsed.value.cib, 0);
  return { starts: graph.actions.some(({ task }) => task === "start"), warnings };
}

const ARMED = "quorate-watchdog=20000ms/a1";

test.each([
  "stonith-watchdog-timeout=-1",
  "stonith-watchdog-timeout=30s",
  "stonith-watchdog-timeout=10s",
  "stonith-watchdog-timeout=-1 have-watchdog=false",
])("an armed watchdog counts as fencing with %s", (options) => {
  expect(decide(options, ARMED)).toEqual({ starts: true, warnings: [] });
});

test.each([
  { name: "no node has one", options: "stonith-watchdog-timeout=-1", attributes: "other=1" },
  { name: "the timeout is 0", options: "stonith-watchdog-timeout=0", attributes: ARMED },
])("nothing starts if $name", ({ options, attributes }) => {
  const warnings = [expect.stringContaining("no fence device is configured")];
  expect(decide(options, attributes)).toEqual({ starts: false, warnings });
});
