/**
 * If the executor could not run the agent for a stop operation, the node must not be fenced and the
 * resource must not start elsewhere.
 */
import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { schedule } from "./schedule.ts";

function plan({ rc, onFail = "" }: { rc: number; onFail?: string }): string {
  const entry = (id: string, task: string, more: string): string =>
    `<lrm_rsc_op id="${id}" operation="${task}" operation_key="a_${task}_0" interval="0" ${more} transition-key="1:1:0:x"/>`;
  const history = (node: string): string => {
    const stop = entry("a_last_0", "stop", `call-id="3" rc-code="${rc}" op-status="4"`);
    const probe = `<lrm_rsc_op id="a_last_0" operation="monitor" operation_key="a_monitor_0" interval="0" call-id="1" rc-code="7" op-status="0" transition-key="1:1:7:x"/>`;
    return `<lrm_resource id="a" class="ocf" provider="test" type="Dummy">${node === "n1" ? stop : probe}</lrm_resource>`;
  };
  const states = ["n1", "n2"].map(
    (
      node,
    ) => `<node_state id="${node}" uname="${node}" in_ccm="true" crmd="online" join="member" expected="member">
    <lrm id="${node}"><lrm_resources>${history(node)}</lrm_resources></lrm></node_state>`,
  );
  const option =
    onFail === ""
      ? ""
      : `<operations><op id="a-stop" name="stop" interval="0" on-fail="${onFail}"/></operations>`;
  const parsed =
    parseCib(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o-1" name="stonith-enabled" value="true"/></cluster_property_set></crm_config>
    <nodes><node id="n1" uname="n1"/><node id="n2" uname="n2"/></nodes>
    <resources><primitive id="a" class="ocf" provider="test" type="Dummy">${option}</primitive>
      <primitive id="device" class="stonith" type="test"><meta_attributes id="d-m"><nvpair id="d-r" name="target-role" value="Stopped"/></meta_attributes></primitive></resources>
    <constraints/></configuration><status>${states.join("")}</status></cib>`);
  if (!parsed.ok) throw new Error(parsed.error.issues.map(({ message }) => message).join("\n"));
  const { fencing, actions, state } = schedule(parsed.value.cib, 0);
  const [own] = state.resources;
  const done = actions.map(
    ({ task, to, blocked }) => `${task} ${to ?? ""}${blocked ? " blocked" : ""}`,
  );
  const standing = `${own?.blocked ? "blocked" : "free"} on ${own?.runningOn.join()}`;
  return [...fencing.map(({ node }) => `fence ${node}`), ...done, standing].join("; ");
}

test.each([
  {
    name: "a failed stop fences its node",
    given: { rc: 1 },
    want: "fence n1; Recover n2; free on n1",
  },
  {
    name: "a stop whose agent never ran blocks the resource",
    given: { rc: 192 },
    want: "blocked on n1",
  },
  {
    name: "a stop whose agent never ran fences the node with on-fail=fence",
    given: { rc: 192, onFail: "fence" },
    want: "fence n1; Recover n2; free on n1",
  },
])("$name", ({ given, want }) => expect(plan(given)).toBe(want));
