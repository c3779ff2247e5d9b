import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { schedule } from "../schedule.ts";
import type { Decision } from "../types.ts";

const NOW_MS = 1_700_003_600_000;
const NODES = ["n1", "n2"];

/**
 * Builds a CIB in which `p` runs on n1, and a probe with `agent` found it stopped on n2.
 * `elsewhere` adds more history to n2.
 */
function clusterWith({
  elsewhere = "",
  agent = "Dummy",
}: {
  readonly elsewhere?: string;
  readonly agent?: string;
}): string {
  const probe = (
    type: string,
    rc: number,
  ): string => `<lrm_resource id="p" class="ocf" provider="test" type="${type}"><lrm_rsc_op id="p_last_0" operation_key="p_monitor_0" operation="monitor"
    call-id="5" rc-code="${rc}" op-status="0" interval="0" transition-key="1:0:7:1" transition-magic="0:${rc};1:0:7:1" last-rc-change="1700000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource>`;
  const states = NODES.map(
    (
      node,
    ) => `<node_state id="${node}" uname="${node}" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="${node}"><lrm_resources>
    ${node === "n1" ? probe("Dummy", 0) : probe(agent, 7) + elsewhere}</lrm_resources></lrm></node_state>`,
  );
  return `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o-f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes>${NODES.map((node) => `<node id="${node}" uname="${node}"/>`).join("")}</nodes>
    <resources><primitive id="p" class="ocf" provider="test" type="Dummy"/></resources><constraints/></configuration>
    <status>${states.join("")}</status></cib>`;
}

const keysOf = ({ graph }: Decision): string[] =>
  graph.actions.map(({ key, node }) => `${key} ${node ?? ""}`);

test.each([
  { what: "only a negative probe", given: {}, want: [] },
  { what: "a negative probe with another agent", given: { agent: "Old" }, want: ["p_delete_0 n2"] },
  {
    what: "a negative probe and a later start",
    given: {
      elsewhere: `<lrm_resource id="p" class="ocf" provider="test" type="Dummy"><lrm_rsc_op id="p_start_0" operation_key="p_start_0" operation="start"
      call-id="9" rc-code="0" op-status="0" interval="0" transition-key="1:0:0:2" transition-magic="0:0;1:0:0:2" last-rc-change="1700000100"/></lrm_resource>`,
    },
    want: ["p_start_0 n1", "p_stop_0 n1", "p_stop_0 n2"],
  },
])("repeated decisions are identical if a node recorded $what", ({ given, want }) => {
  const loaded = parseCib(clusterWith(given));
  if (!loaded.ok) throw new Error(loaded.error.issues[0]?.message);
  const [first, ...later] = [1, 2, 3].map(() => schedule(loaded.value.cib, NOW_MS));
  expect(keysOf(first!).toSorted()).toEqual(want);
  expect(later).toEqual([first, first]);
});
