/**
 * If the executor could not run the agent for a stop operation, the node must not be fenced and the
 * resource must not start elsewhere.
 */
import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { schedule } from "./schedule.ts";

interface Failure {
  readonly rc: number;
  readonly onFail?: string;
  readonly task?: string;
}

function plan({ rc, onFail = "", task: failed = "stop" }: Failure): string {
  const entry = (id: string, task: string, more: string): string =>
    `<lrm_rsc_op id="${id}" operation="${task}" operation_key="a_${task}_0" interval="0" ${more} transition-key="1:1:0:x"/>`;
  const history = (node: string): string => {
    const stop = entry("a_last_0", failed, `call-id="3" rc-code="${rc}" op-status="4"`);
    const probe = `<lrm_rsc_op id="a_last_0" operation="monitor" operation_key="a_monitor_0" interval="0" call-id="1" rc-code="${failed === "demote" ? 0 : 7}" op-status="0" transition-key="1:1:7:x"/>`;
    return `<lrm_resource id="a" class="ocf" provider="test" type="Dummy">${node === "n1" ? stop : probe}</lrm_resource>`;
  };
  const states = ["n1", "n2"].map(
    (
      node,
    ) => `<node_state id="${node}" uname="${node}" in_ccm="true" crmd="online" join="member" expected="member">
    <transient_attributes id="${node}"><instance_attributes id="s-${node}"><nvpair id="m-${node}" name="master-a" value="${node === "n1" ? 1 : 9}"/></instance_attributes></transient_attributes>
    <lrm id="${node}"><lrm_resources>${history(node)}</lrm_resources></lrm></node_state>`,
  );
  const option =
    onFail === ""
      ? ""
      : `<operations><op id="a-stop" name="${failed}" interval="0" on-fail="${onFail}"/></operations>`;
  const primitive = `<primitive id="a" class="ocf" provider="test" type="Dummy">${option}</primitive>`;
  const promotable = `<clone id="c"><meta_attributes id="c-m"><nvpair id="c-p" name="promotable" value="true"/></meta_attributes>${primitive}</clone>`;
  const parsed =
    parseCib(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o-1" name="stonith-enabled" value="true"/></cluster_property_set></crm_config>
    <nodes><node id="n1" uname="n1"/><node id="n2" uname="n2"/></nodes>
    <resources>${failed === "demote" ? promotable : primitive}
      <primitive id="device" class="stonith" type="test"><meta_attributes id="d-m"><nvpair id="d-r" name="target-role" value="Stopped"/></meta_attributes></primitive></resources>
    <constraints/></configuration><status>${states.join("")}</status></cib>`);
  if (!parsed.ok) throw new Error(parsed.error.issues.map(({ message }) => message).join("\n"));
  const { fencing, actions, state, graph } = schedule(parsed.value.cib, 0);
  const [own] = state.resources;
  const done = actions.map(
    ({ task, to, blocked }) => `${task} ${to ?? ""}${blocked ? " blocked" : ""}`,
  );
  for (const { task, node } of graph.actions) {
    if (task === "promote" && node !== null) done.push(`Promote ${node}`);
  }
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

test("a start whose agent never ran does not fence the node, even with on-fail=fence", () => {
  expect(plan({ task: "start", rc: 1, onFail: "fence" })).toContain("fence n1");
  expect(plan({ task: "start", rc: 192, onFail: "fence" })).not.toContain("fence");
});

test("no other instance is promoted after a demote whose agent never ran", () => {
  expect(plan({ task: "demote", rc: 1 })).toContain("Promote n2");
  expect(plan({ task: "demote", rc: 192 })).not.toMatch(/Promote|fence/);
});
