import { type Cib, parseCib, parseXml } from "@quorate/cib";
import { schedule, simulateGraph } from "@quorate/scheduler";
import { expect, test } from "vitest";
import {
  actionText,
  actionsOfPacemakerGraph,
  actionsUntilStable,
  activeResources,
  disruptions,
  extraActions,
  withoutPastFailures,
} from "./planned-actions.ts";

const DEVICE = `<primitive id="power" class="stonith" type="fence_x"/>`;
const WEB = `<primitive id="web" class="ocf" provider="heartbeat" type="Dummy">
  <operations><op id="m" name="monitor" interval="10s"/></operations></primitive>`;

function cibWith(resources: string, history = ""): Cib {
  const loaded = parseCib(`<cib validate-with="pacemaker-3.9" have-quorum="1" dc-uuid="1"
    admin_epoch="0" epoch="1" num_updates="0">
    <configuration><crm_config/><nodes><node id="1" uname="n1"/></nodes>
    <resources>${DEVICE}${resources}</resources><constraints/></configuration><status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
    <lrm id="1"><lrm_resources>${history}</lrm_resources></lrm></node_state>
    </status></cib>`);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error));
  return loaded.value.cib;
}

test("probes, monitors and the start of a fence device disrupt nothing, but a start does", () => {
  const actions = actionsUntilStable(cibWith(WEB), 0);
  expect(actions.map(actionText)).toEqual(
    expect.arrayContaining(["probe web on n1", "start power on n1", "monitor web on n1"]),
  );
  expect(disruptions(actions)).toEqual(["start web on n1"]);
});

test("active resources do not include fence devices", () => {
  const before = cibWith(WEB);
  const { after } = simulateGraph(before, schedule(before, 0), 0);
  expect([activeResources(before, 0), activeResources(after, 0)]).toEqual([[], ["web on n1"]]);
  expect(actionsUntilStable(after, 0)).toEqual([]);
});

test("a resource that only a failure keeps stopped would start after a handover", () => {
  const operation = (id, task, callId, rc) =>
    `<lrm_rsc_op id="web_${id}" operation="${task}" operation_key="web_${task}_0" interval="0"
      call-id="${callId}" rc-code="${rc}" op-status="0" transition-key="1:1:0:x"/>`;
  const history = `<lrm_resource id="web" class="ocf" provider="heartbeat" type="Dummy">
    ${operation("last_failure_0", "start", 1, 6)}${operation("last_0", "stop", 2, 0)}</lrm_resource>`;
  const cib = cibWith(WEB, history);
  expect(disruptions(actionsUntilStable(cib, 0))).toEqual([]);
  const handedOver = withoutPastFailures(cib, 0);
  expect(disruptions(actionsUntilStable(handedOver, 0))).toEqual(["start web on n1"]);
});

test("Pacemaker's graph is read in the same terms, and compared as a multiset", () => {
  const stop = `<rsc_op operation="stop" operation_key="db:1_stop_0" on_node="n1">
    <primitive id="db:1" class="ocf"/></rsc_op>`;
  const synapses = [
    stop,
    stop,
    `<pseudo_event operation="stopped" operation_key="db-clone_stopped_0"/>`,
    `<crm_event operation="stonith" operation_key="stonith-n-2-reboot" on_node="n-2"/>`,
  ].map((action) => `<synapse><action_set>${action}</action_set><inputs/></synapse>`);
  const graph = parseXml(`<transition_graph>${synapses.join("")}</transition_graph>`);
  const actions = graph.ok ? actionsOfPacemakerGraph(graph.value) : [];
  expect(disruptions(actions)).toEqual(["stop db on n1", "stop db on n1", "fence n-2"]);
  expect(extraActions(actions, actions.slice(1))).toEqual(["stop db on n1"]);
});
