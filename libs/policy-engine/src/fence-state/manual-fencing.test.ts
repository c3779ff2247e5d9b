/** Tests the action and reason of a fence intent, from the log through the real scheduler. */
import { FEATURE_LEVEL } from "@quorate/core";
import { parseCib } from "@quorate/cib";
import type { OperationResult } from "@quorate/executor";
import { schedule } from "@quorate/scheduler";
import { expect, test } from "vitest";
import { type Command, type Replica, applyCommand, createReplica } from "@quorate/replica";
import { DcFencing } from "../dc/fencing/dc-fencing.ts";

const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
  <crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-action" value="reboot"/>
  </cluster_property_set></crm_config><nodes/>
  <resources><primitive id="db" class="ocf" provider="test" type="Dummy"/>
    <primitive id="pdu" class="stonith" type="fence_wti"><instance_attributes id="i">
      <nvpair id="i1" name="pcmk_host_list" value="a b c"/></instance_attributes></primitive>
  </resources><constraints/></configuration><status/></cib>`;

const member = (node: string) => ({ node, bootId: `${node}1` });
const MEMBERS = ["a", "b", "c"].map(member);
const order = { action: "off", by: "root@a" } as const;
const ASK: Command = {
  kind: "attribute",
  atMs: 5,
  requestId: "q",
  node: "b",
  name: "terminate",
  value: "true",
  order,
};
const STANDBY: Command = {
  kind: "attribute",
  atMs: 5,
  requestId: "s",
  node: "b",
  name: "standby",
  value: "on",
};
const LOST = {
  node: "b",
  reason: "silent on nats for 612 ms; suspected by a, c",
  how: "lost",
} as const;
const LOSS: Command = {
  kind: "view",
  atMs: 9,
  dc: "a",
  members: [member("a"), member("c")],
  gone: [LOST],
};

function result(task: string, callId: number, rc: number): OperationResult {
  const agent = { class: "ocf", provider: "test", type: "Dummy" };
  const operation = {
    resource: "db",
    task,
    intervalMs: 0,
    timeoutMs: 1,
    agent,
    parameters: {},
    meta: {},
    targetRc: 0,
    transitionKey: `1:1:0:k`,
  };
  const times = { startedAtMs: 0, rcChangedAtMs: 0, execMs: 1, queueMs: 0 };
  return {
    operation,
    callId,
    status: "done",
    rc,
    exitReason: rc === 0 ? "" : "device is busy",
    ...times,
  } as OperationResult;
}

function clusterAfter(...commands: readonly Command[]): Replica {
  const parsed = parseCib(CIB);
  if (!parsed.ok) throw new Error("the test CIB is invalid");
  const replica = createReplica(["a", "b", "c"], parsed.value.cib);
  replica.featureLevel = FEATURE_LEVEL;
  const joins = ["a", "b", "c"].map((node): Command => ({
    kind: "joined",
    atMs: 1,
    ...member(node),
    session: node,
    history: [],
  }));
  [
    { kind: "view", atMs: 0, dc: "a", members: MEMBERS, gone: [] } as Command,
    ...joins,
    ...commands,
  ].forEach((command, at) => {
    expect(applyCommand(replica, at + 1, command).error).toBeNull();
  });
  return replica;
}

/** Returns the fence intent that the DC would commit for the planned fencing. */
function intentOf(replica: Replica): { action: string; reason: string } {
  const planned = schedule(replica.cib, 1_000_000).graph.actions.find(
    ({ kind }) => kind === "fence",
  );
  if (planned === undefined) throw new Error("no fencing is planned");
  const fencing = new DcFencing();
  fencing.request({
    target: planned.node!,
    bootId: null,
    action: "reboot",
    actionId: 1,
    timeoutMs: 9_000,
    reason: planned.reason,
  });
  const context = { replica, authority: { term: 1, view: 1 }, node: "a", members: ["a", "c"] };
  const [effect] = fencing.advance(context, { nowMs: 0, wallMs: 0 }, 1).effects;
  if (effect?.kind !== "propose" || effect.command.kind !== "fenceStarted")
    throw new Error("no fence intent");
  return { action: effect.command.action, reason: effect.command.reason };
}

test.each([
  {
    name: "a lost node: the reason gives the silence and the suspecting nodes",
    commands: [LOSS],
    want: { action: "reboot", reason: "b is lost: silent on nats for 612 ms; suspected by a, c" },
  },
  {
    name: "a lost node in standby is powered off, not rebooted",
    commands: [STANDBY, LOSS],
    want: { action: "off", reason: "b is lost: silent on nats for 612 ms; suspected by a, c" },
  },
  {
    name: "a manual request: its action is used, and the reason names the user",
    commands: [ASK],
    want: { action: "off", reason: "b is unclean: fencing was asked for by root@a" },
  },
  {
    name: "requested, then lost: the request is the reason and sets the action",
    commands: [ASK, LOSS],
    want: { action: "off", reason: "b is lost: fencing was asked for by root@a" },
  },
  {
    name: "lost, then requested: the loss is the reason",
    commands: [LOSS, ASK],
    want: { action: "off", reason: "b is lost: silent on nats for 612 ms; suspected by a, c" },
  },
  {
    name: "a failed stop: the reason names the resource and the agent's error",
    commands: [
      {
        kind: "results",
        atMs: 3,
        node: "b",
        session: "b",
        reportSequence: 2,
        results: [result("start", 1, 0), result("stop", 2, 1)],
      },
    ] as Command[],
    want: {
      action: "reboot",
      reason: "b is unclean: stop of db failed on b: device is busy (rc=1, error)",
    },
  },
])("$name", ({ commands, want }) => expect(intentOf(clusterAfter(...commands))).toEqual(want));

test("a node that a recovery cut off is powered off, even if a reboot is requested", () => {
  const replica = clusterAfter(LOSS, { ...ASK, order: { ...order, action: "reboot" } });
  expect(intentOf(replica).action).toBe("reboot");
  replica.nodes.set("b", { ...replica.nodes.get("b")!, isCutOff: true });
  expect(intentOf(replica).action).toBe("off");
});

test("a withdrawn request leaves no trace", () => {
  const replica = clusterAfter(ASK, { ...ASK, requestId: "q2", value: null });
  expect(replica.nodes.get("b")?.order).toBeUndefined();
  expect(() => intentOf(replica)).toThrow("no fencing is planned");
});

test("a reboot clears the fence request and its reason", () => {
  const replica = clusterAfter(ASK, LOSS, {
    kind: "view",
    atMs: 12,
    dc: "a",
    members: [member("a"), { node: "b", bootId: "b2" }, member("c")],
    gone: [],
  });
  expect(replica.nodes.get("b")).toMatchObject({ condition: "member", reason: "" });
  expect(replica.nodes.get("b")?.order).toBeUndefined();
  expect(JSON.stringify(replica.cib.root)).not.toContain("fence-reason");
});
