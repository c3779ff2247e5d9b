/**
 * A boot that has a fence intent is never readmitted, in whatever order views, fencing outcomes and
 * manual confirmations arrive (decision "Recovery", invariant 3).
 */
import { attribute, parseCib } from "@quorate/cib";
import { Prng } from "@quorate/core";
import type { OperationResult } from "@quorate/executor";
import { expect, test } from "vitest";
import {
  type Command,
  type Replica,
  activeOn,
  applyCommand,
  createReplica,
  hasFenceIntent,
  nodeState,
} from "@quorate/replica";

const START_OF_FS: OperationResult = {
  operation: {
    transitionKey: "1:1:0:x",
    resource: "fs",
    agent: { class: "ocf", provider: "heartbeat", type: "Filesystem" },
    task: "start",
    intervalMs: 0,
    timeoutMs: 20_000,
    targetRc: 0,
    parameters: {},
    meta: {},
  },
  callId: 1,
  status: "done",
  rc: 0,
  exitReason: "",
  startedAtMs: 0,
  rcChangedAtMs: 0,
  execMs: 5,
  queueMs: 0,
};
const A = { node: "a", bootId: "a1" };

/** Node b is a member with boot id b1, and runs fs. */
function withMember(): Replica {
  const text = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources><primitive id="fs" class="ocf" provider="heartbeat" type="Filesystem"/></resources><constraints/></configuration><status/></cib>`;
  const parsed = parseCib(text);
  if (!parsed.ok) throw new Error("the test CIB is invalid");
  const replica = createReplica(["a", "b"], parsed.value.cib);
  apply(replica, view("b1"), joined("b1"));
  return replica;
}

function view(b: string): Command {
  const gone = b.startsWith("-")
    ? [{ node: "b", reason: "it is being fenced", how: "lost" as const }]
    : [];
  return {
    kind: "view",
    atMs: 1,
    dc: "a",
    members: b.startsWith("-") ? [A] : [A, { node: "b", bootId: b }],
    gone,
  };
}

function joined(bootId: string): Command {
  return {
    kind: "joined",
    atMs: 1,
    node: "b",
    bootId,
    session: `s-${bootId}`,
    history: [START_OF_FS],
  };
}

function fence(bootId: string): Command {
  return {
    kind: "fenceStarted",
    atMs: 1,
    fenceId: `f-${bootId}`,
    target: "b",
    bootId,
    action: "off",
    gateway: "a",
    devices: ["pdu"],
    reason: "asked for",
  };
}

function ended(bootId: string, outcome: "succeeded" | "unknown"): Command {
  return {
    kind: "fenceEnded",
    atMs: 1,
    fenceId: `f-${bootId}`,
    outcome,
    device: "pdu",
    detail: "",
  };
}

const CONFIRMED: Command = {
  kind: "fenceConfirmed",
  atMs: 1,
  requestId: "r1",
  target: "b",
  by: "root",
};

function apply(replica: Replica, ...commands: readonly Command[]): Replica {
  for (const command of commands) applyCommand(replica, replica.applied + 1, command);
  return replica;
}

function standing(replica: Replica): string {
  const state = nodeState(replica.cib, "b");
  return `${replica.nodes.get("b")!.condition}, in_ccm ${state === null ? "" : attribute(state, "in_ccm")}, fs on ${activeOn(replica, "fs").join(" ")}`;
}

test.each([
  {
    name: "a member with a fence intent leaves the view as unclean",
    commands: [fence("b1"), view("-b"), ended("b1", "unknown")],
    want: "fencing, in_ccm false, fs on b",
  },
  {
    name: "a view proposed before the intent does not readmit the boot",
    commands: [fence("b1"), view("b1")],
    want: "fencing, in_ccm true, fs on b",
  },
  {
    name: "a lost boot does not return after its fence intent",
    commands: [view("-b"), fence("b1"), view("b1")],
    want: "fencing, in_ccm false, fs on b",
  },
  {
    name: "fencing one boot does not settle the next boot that is lost",
    commands: [
      view("-b"),
      fence("b1"),
      view("b2"),
      joined("b2"),
      view("-b"),
      ended("b1", "succeeded"),
    ],
    want: "lost, in_ccm false, fs on b",
  },
  {
    name: "a manually confirmed boot does not return either",
    commands: [view("-b"), CONFIRMED, view("b1")],
    want: "fenced, in_ccm false, fs on ",
  },
])("$name", ({ commands, want }) => expect(standing(apply(withMember(), ...commands))).toBe(want));

test.each(Array.from({ length: 100 }, (_, seed) => seed))(
  "no order of entries readmits a boot with a fence intent, seed %i",
  (seed) => {
    const prng = new Prng(seed);
    const replica = withMember();
    for (let step = 0; step < 30; step++) {
      const boot = `b${1 + prng.below(3)}`;
      const hadFenceIntent = hasFenceIntent(replica, {
        node: "b",
        bootId: replica.nodes.get("b")!.bootId!,
      });
      const before = replica.nodes.get("b")!.condition;
      const choices = [
        view(boot),
        view("-b"),
        joined(boot),
        fence(replica.nodes.get("b")!.bootId!),
        ended(boot, prng.below(2) === 0 ? "succeeded" : "unknown"),
        { ...CONFIRMED, requestId: `r${step}` } as Command,
      ];
      apply(replica, choices[prng.below(choices.length)]!);
      const { condition, bootId } = replica.nodes.get("b")!;
      if (
        hadFenceIntent &&
        before !== "member" &&
        hasFenceIntent(replica, { node: "b", bootId: bootId! })
      )
        expect(condition).not.toBe("member");
    }
  },
);
