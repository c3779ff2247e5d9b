import { parseCib } from "@quorate/cib";
import { operationDigest } from "@quorate/ocf";
import { expect, test } from "vitest";
import { schedule } from "../schedule.ts";

/** Returns the actions for a running resource whose monitor was started with `before`. */
function actions(before: Record<string, string>, watch: string | null): unknown[] {
  const entry = (task: string, intervalMs: number, digest: string): string =>
    `<lrm_rsc_op id="db_${task}_${intervalMs}" operation_key="db_${task}_${intervalMs}"
      operation="${task}" interval="${intervalMs}" call-id="${intervalMs + 1}" rc-code="0"
      op-status="0" transition-key="1:1:0:x" op-digest="${digest}"/>`;
  const pair = watch === null ? "" : `<nvpair id="w" name="watch" value="${watch}"/>`;
  const loaded = parseCib(`<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.1"
    admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"><configuration><crm_config>
    <cluster_property_set id="o"><nvpair id="f" name="stonith-enabled" value="false"/>
    </cluster_property_set></crm_config><nodes><node id="n1" uname="n1"/></nodes>
    <resources><group id="g"><meta_attributes id="m">${pair}</meta_attributes>
      <primitive id="db" class="ocf" provider="test" type="Dummy"><operations>
      <op id="op" name="monitor" interval="10s"/></operations></primitive></group></resources>
    <constraints/></configuration><status>
    <node_state id="n1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
    <lrm id="n1"><lrm_resources><lrm_resource id="db" class="ocf" provider="test" type="Dummy">
      ${entry("start", 0, operationDigest({}))}
      ${entry("monitor", 10_000, operationDigest(before, { recurringTimeoutMs: 20_000 }))}
    </lrm_resource></lrm_resources></lrm></node_state></status></cib>`);
  if (!loaded.ok) throw new Error(loaded.error.issues.map(({ message }) => message).join("\n"));
  return schedule(loaded.value.cib, 0).graph.actions.map((one) => [one.task, one.parameters]);
}

const OFF = { quorate_watch: "false" };

test.each([
  { before: {}, watch: "off", want: [["monitor", OFF]] },
  { before: {}, watch: "/run/db.pid", want: [["monitor", { quorate_watch: "/run/db.pid" }]] },
  { before: OFF, watch: null, want: [["monitor", {}]] },
  { before: OFF, watch: "false", want: [] },
  { before: {}, watch: "true", want: [] },
  { before: {}, watch: "db.pid", want: [] },
])("watch=$watch after $before replaces at most the monitor", ({ before, watch, want }) => {
  expect(actions(before, watch)).toEqual(want);
});
