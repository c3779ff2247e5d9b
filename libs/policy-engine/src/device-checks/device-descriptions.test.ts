/** Tests how a cluster learns what its fence devices do, and what it reports about them. */
import { FEATURE_LEVEL } from "@quorate/core";
import { parseCib, parseXml } from "@quorate/cib";
import { describeDevice, fenceDevices, fencePlan } from "@quorate/fencing-gateway";
import { applyCommand, changeNodeState, createReplica } from "@quorate/replica";
import { expect, test } from "vitest";
import { AgentReader } from "../background/agent-reader.ts";
import { AttributeWriter } from "../background/attribute-writer.ts";
import { DcFencing } from "../dc/fencing/dc-fencing.ts";
import { lacksUnfencing, withImpliedUnfencing } from "../dc/fencing/implied-unfencing.ts";
import { clusterFindings } from "../problems/cluster-findings.ts";
import { admitCibOperation } from "../requests/cib-admission.ts";
import { planQuery } from "../fence-state/fence-planning.ts";
import { fakeTaskContext } from "../testbed/fake-task-context.ts";
import { raceDelayMs, raceRole } from "../two-node/fence-race.ts";
import { judgeFenceTest, planFenceTest, withoutUncovered } from "./fence-test.ts";
import { FENCING_LEVEL_DOCUMENT, lostFencingFindings } from "../migration/lost-fencing.ts";

function device(id, agent, parameters = "pcmk_host_list=a,b,c") {
  const pairs = parameters
    .split(" ")
    .map((pair) => pair.split("="))
    .map(([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`);
  const set = `<instance_attributes id="${id}-i">${pairs.join("")}</instance_attributes>`;
  return `<primitive id="${id}" class="stonith" type="${agent}">${set}</primitive>`;
}

const ban = (id, node) =>
  `<rsc_location id="${id}-${node}" rsc="${id}" node="${node}" score="-INFINITY"/>`;
const declared = (actions) => ({ actions: actions.split(" "), isOnAutomatic: false });

function cluster({ resources, constraints = "", nodes = ["a", "b", "c"] }) {
  const mode = `<cluster_property_set id="o">
    <nvpair id="o1" name="two-node" value="${nodes.length === 2}"/></cluster_property_set>`;
  const parsed = parseCib(`<cib admin_epoch="0" epoch="0" num_updates="0"><configuration>
    <crm_config>${mode}</crm_config><nodes/><resources>${resources}</resources>
    <constraints>${constraints}</constraints></configuration><status/></cib>`);
  const replica = createReplica(nodes, parsed.value.cib);
  replica.featureLevel = FEATURE_LEVEL;
  const members = nodes.map((node) => ({ node, bootId: `${node}1` }));
  applyCommand(replica, 1, { kind: "view", atMs: 1, dc: "a", members, gone: [] });
  return replica;
}

/** Returns a function that lets ten minutes pass, and answers node a's request with `reply`. */
function readerOf(replica) {
  const clock = { nowMs: 0 };
  const context = fakeTaskContext({ node: "a", replica, clock });
  let next;
  const reader = new AgentReader(context, new AttributeWriter(context), {
    newId: () => "id",
    askGateway: (_gateway, _request, onReply) => onReply(next),
  });
  return (reply) => {
    next = reply;
    clock.nowMs += 600_000;
    reader.tick();
  };
}

const effectOf = ({ cib }) => describeDevice(fenceDevices(cib.root)[0]).effect;

test("metadata describes an unlisted agent, also once it is unreadable", () => {
  const replica = cluster({ resources: device("d", "fence_own") });
  const read = readerOf(replica);
  const fabric = { outcome: "succeeded", declared: declared("status") };
  expect(effectOf(replica)).toBe("ends-boot");
  read(fabric);
  expect(effectOf(replica)).toBe("isolates");
  read({ outcome: "succeeded" });
  readerOf(replica)({ outcome: "failed" });
  expect(effectOf(replica)).toBe("isolates");
});

test("a fencing waits for the first reading, and an unavailable agent restores no power", () => {
  const replica = cluster({ resources: device("d", "fence_own") });
  const fencing = new DcFencing();
  const context = { replica, authority: { term: 1, view: 1 }, node: "a", members: ["a", "b"] };
  const time = { nowMs: 0, wallMs: 0 };
  fencing.request({ target: "c", bootId: "c1", action: "reboot", actionId: 0, timeoutMs: 1_000 });
  expect(fencing.advance(context, time, 1).effects).toEqual([]);
  readerOf(replica)({ outcome: "failed" });
  const [{ command }] = fencing.advance(context, time, 1).effects;
  const [{ request }] = fencing.onFenceStarted(command.fenceId, context, time);
  expect(request.devices[0].parameters.pcmk_reboot_action).toBe("off");
});

test.each([
  { name: "a power switch", actions: "reboot status", want: [] },
  { name: "an agent without reboot", actions: "status", want: [] },
  { name: "an agent without status", actions: "reboot", want: Array(3).fill(/quorate_effect/) },
  {
    name: "an agent without status, beside a listed one",
    more: device("e", "fence_apc"),
    actions: "reboot",
    want: [],
  },
  {
    name: "an agent without reboot, in two-node mode",
    nodes: ["a", "b"],
    actions: "status",
    want: [/cut the power of a/, /cut the power of b/],
  },
  {
    name: "a device that only its target may run",
    constraints: ban("d", "a") + ban("d", "b"),
    actions: "reboot status",
    want: [/^critical c .*: no fence device can fence c: a score of -INFINITY/],
  },
])("nodes that have lost their fencing in a migration: $name", ({ actions, want, ...given }) => {
  const resources = device("d", "fence_own") + (given.more ?? "");
  const replica = cluster({ ...given, resources });
  readerOf(replica)({ outcome: "succeeded", declared: declared(actions) });
  expect(lostFencingFindings(replica)).toEqual([]);
  replica.documents.set(FENCING_LEVEL_DOCUMENT, { version: 1, text: "5" });
  const losses = lostFencingFindings(replica).map(({ severity, text }) => `${severity} ${text}`);
  expect(losses).toEqual(want.map((text) => expect.stringMatching(text)));
});

test("a node that bans leave without a device is a problem", () => {
  const given = { resources: device("d", "fence_apc"), constraints: ban("d", "a") + ban("d", "b") };
  const gaps = (replica) => clusterFindings(replica, 0).filter(({ kind }) => kind === "fencing");
  expect(gaps(cluster(given))).toMatchObject([
    { kind: "fencing", node: "c", text: expect.stringContaining("-INFINITY") },
  ]);
});

test.each([
  { agent: "fence_ovh", parameters: "ip=x", want: /cannot be used safely: fence_ovh can neither/ },
  { agent: "fence_own", parameters: "quorate_effect=power", want: /expected one of ends-boot/ },
  { agent: "fence_ifmib", parameters: "quorate_effect=ends-boot", want: /it is "isolates"/ },
  { agent: "fence_gce", parameters: "quorate_cycle=true", want: /in two-node mode/ },
  { agent: "fence_gce", parameters: "quorate_cycle=maybe", want: /expected true or false/ },
])("refuses $agent with $parameters when it is configured", ({ agent, parameters, want }) => {
  const xml = `<resources>${device("d", agent, parameters)}</resources>`;
  const operation = { kind: "replace", section: "resources", xml, force: false };
  const replica = cluster({ resources: "", nodes: ["a", "b"] });
  expect(admitCibOperation(replica, operation).error).toEqual([expect.stringMatching(want)]);
});

test("a fence test does not blame a device that serves other nodes only", () => {
  const resources = device("bmc", "fence_ipmilan", "pcmk_host_list=a");
  const more = device("vm", "fence_pve", "ip=x") + device("dump", "fence_kdump", "verbose=1");
  const { steps } = planFenceTest(cluster({ resources: resources + more }), null);
  const results = steps.map((step) => {
    const isKnown = step.device.id === "bmc" || step.target === "b";
    const reply = isKnown
      ? { outcome: "succeeded", powered: true }
      : { outcome: "failed", powered: null, isNotCovered: true };
    return judgeFenceTest(step, reply, true);
  });
  const shown = withoutUncovered(results, { isComplete: true });
  expect(shown.map((one) => `${one.node} ${one.device} ${one.isProven}`)).toEqual([
    "a bmc true",
    "b vm true",
    "c vm false",
  ]);
});

test("a reading that has changed a device's parameters outlasts the next change", () => {
  const replica = cluster({ resources: device("d", "fence_own", "quorate_effect=ends-boot") });
  const reply = { outcome: "succeeded", declared: declared("reboot") };
  readerOf(replica)(reply);
  readerOf(replica)(reply);
  expect(fenceDevices(replica.cib.root)[0].parameters.quorate_confirmation).toBe("exit-code");
});

test("a fencing continues without a device whose agent nobody has read", () => {
  const replica = cluster({ resources: device("d", "fence_own") + device("e", "fence_apc") });
  const fencing = new DcFencing();
  const context = { replica, authority: { term: 1, view: 1 }, node: "a", members: ["a", "b"] };
  fencing.request({ target: "c", bootId: "c1", action: "reboot", actionId: 0, timeoutMs: 1_000 });
  const at = (nowMs) => fencing.advance(context, { nowMs, wallMs: 0 }, 1).effects;
  expect([at(0), at(14_999), at(15_000)]).toMatchObject([
    [],
    [],
    [{ command: { devices: ["e"] } }],
  ]);
});

test("a fence intent that follows a confirmation leaves the node fenced", () => {
  const replica = cluster({ resources: "" });
  const [members, gone] = [replica.view.members.slice(0, 2), [{ node: "c", how: "lost" }]];
  const intent = { fenceId: "f", target: "c", bootId: "c1", action: "off", devices: [] };
  const events = [
    { kind: "view", dc: "a", members, gone: [{ ...gone[0], reason: "silent" }] },
    { kind: "fenceConfirmed", requestId: "r", target: "c", by: "root" },
    { kind: "fenceStarted", ...intent, gateway: "a", reason: "lost" },
    { kind: "fenceEnded", fenceId: "f", outcome: "unknown", device: null, detail: "cancelled" },
  ].flatMap(
    (command) => applyCommand(replica, replica.applied + 1, { ...command, atMs: 2 }).events,
  );
  expect(replica.nodes.get("c").condition).toBe("fenced");
  expect(events.map(({ type }) => type)).not.toContain("fencing.failed");
});

test.each([
  { agent: "fence_mpath", want: ["a after b", "b after ", "c after b"], isUsable: false },
  { agent: "fence_brocade", want: ["a after ", "c after "], isUsable: true },
])("$agent is added while b runs a resource", ({ agent, want, isUsable }) => {
  const replica = cluster({ resources: device("d", agent) });
  const history = parseXml(`<lrm><lrm_resources><lrm_resource id="db" class="ocf">
    <lrm_rsc_op id="db_last_0" operation="start" call-id="1" rc-code="0" interval="0"/>
    </lrm_resource></lrm_resources></lrm>`).value;
  replica.cib = changeNodeState(replica.cib, "b", (state) => ({ ...state, children: [history] }));
  const { actions } = withImpliedUnfencing({ actions: [] }, replica);
  const texts = actions.map(
    ({ node, after }) => `${node} after ${after.map((id) => actions[id].node).join(",")}`,
  );
  expect(texts).toEqual(want);
  expect(lacksUnfencing(replica, fenceDevices(replica.cib.root)[0], "b")).toBe(!isUsable);
});

test("the node that yields also waits while its peer may be waiting for a crash", () => {
  const dump = device("dump", "fence_kdump", "pcmk_off_timeout=40s");
  const replica = cluster({ resources: dump + device("d", "fence_apc"), nodes: ["a", "b"] });
  const race = { isOrderly: true, deadTimeMs: 600, queryMs: 0 };
  const delayOf = (node, peer) =>
    raceDelayMs(raceRole(replica, { node, peer }), { stuckMs: 0, needsRetry: false }, race);
  expect([delayOf("a", "b"), delayOf("b", "a")]).toEqual([0, 50_000]);
});

test.each([
  { agent: "fence_ipmilan", parameters: "pcmk_host_list=gone pcmk_host_check=none", want: [] },
  { agent: "fence_apc", parameters: "port=7 pcmk_host_list=gone pcmk_host_check=none", want: [] },
  { agent: "fence_vmware_soap", parameters: "port=a pcmk_host_argument=nodename", want: ["a"] },
  { agent: "fence_gce", parameters: "port=B", want: ["b"] },
])("$agent with $parameters is used for $want", ({ agent, parameters, want }) => {
  const { steps } = planFenceTest(cluster({ resources: device("d", agent, parameters) }), null);
  expect(steps.map(({ target }) => target)).toEqual(want);
});

test("a device with its own list is a second choice", () => {
  const resources = device("vm", "fence_pve", "ip=x") + device("pdu", "fence_apc");
  const plan = fencePlan(planQuery(cluster({ resources }), "c"));
  expect(plan.flat(2).map(({ id }) => id)).toEqual(["pdu", "vm"]);
});
