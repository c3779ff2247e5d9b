/** Tests how a cluster learns what its fence devices do, and what it reports about them. */
import { parseCib } from "@quorate/cib";
import { describeDevice, fenceDevices } from "@quorate/fencing-gateway";
import { applyCommand, createReplica } from "@quorate/replica";
import { expect, test } from "vitest";
import { AgentReader } from "../background/agent-reader.ts";
import { AttributeWriter } from "../background/attribute-writer.ts";
import { DcFencing } from "../dc/fencing/dc-fencing.ts";
import { clusterFindings } from "../problems/cluster-findings.ts";
import { admitCibOperation } from "../requests/cib-admission.ts";
import { fakeTaskContext } from "../testbed/fake-task-context.ts";
import { judgeFenceTest, planFenceTest, withoutUncovered } from "./fence-test.ts";
import { fencingLostByUpgrade } from "./upgrade-fencing-check.ts";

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

function cluster({ resources, constraints = "", level = 6, nodes = ["a", "b", "c"] }) {
  const mode = `<cluster_property_set id="o">
    <nvpair id="o1" name="two-node" value="${nodes.length === 2}"/></cluster_property_set>`;
  const parsed = parseCib(`<cib admin_epoch="0" epoch="0" num_updates="0"><configuration>
    <crm_config>${mode}</crm_config><nodes/><resources>${resources}</resources>
    <constraints>${constraints}</constraints></configuration><status/></cib>`);
  const replica = createReplica(nodes, parsed.value.cib);
  replica.featureLevel = level;
  const members = nodes.map((node) => ({ node, bootId: `${node}1` }));
  applyCommand(replica, 1, { kind: "view", atMs: 1, dc: "a", members, gone: [] });
  return replica;
}

/** Returns a function that lets ten minutes pass, and answers node a's next request with `reply`. */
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

test("metadata describes an unlisted agent from level 6 on, also after it became unreadable", () => {
  const replica = cluster({ resources: device("d", "fence_own"), level: 5 });
  const read = readerOf(replica);
  const fabric = { outcome: "succeeded", declared: declared("status") };
  read(fabric);
  expect(effectOf(replica)).toBe("ends-boot");
  replica.featureLevel = 6;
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
    want: [/^no fence device can fence c: a score of -INFINITY/],
  },
])("nodes that would lose their fencing at level 6: $name", ({ actions, want, ...given }) => {
  const resources = device("d", "fence_own") + (given.more ?? "");
  const replica = cluster({ ...given, resources, level: 5 });
  const losses = fencingLostByUpgrade(replica, new Map([["fence_own", declared(actions)]]));
  expect(losses).toEqual(want.map((text) => expect.stringMatching(text)));
});

test("a node that bans leave without a device is a problem, once bans count", () => {
  const given = { resources: device("d", "fence_apc"), constraints: ban("d", "a") + ban("d", "b") };
  expect(clusterFindings(cluster({ ...given, level: 5 }))).toEqual([]);
  expect(clusterFindings(cluster(given))).toMatchObject([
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
