/**
 * A node is off only when all its power supplies are off. Tests the requests that a fencing sends,
 * and that a device is no longer used after it wrongly reported a node as off (decision
 * "Recovery").
 */
import { FEATURE_LEVEL } from "@quorate/core";
import { parseCib } from "@quorate/cib";
import type { FenceAction } from "@quorate/fencing-gateway";
import { expect, test } from "vitest";
import {
  type Replica,
  applyCommand,
  changeNodeState,
  createReplica,
  nodeState,
} from "@quorate/replica";
import type { DcEffect } from "../../io/effects.ts";
import { DcFencing } from "./dc-fencing.ts";
import type { DcFencingContext } from "./fence-operation.ts";

const BOTH = `<fencing-level id="f1" target="d" index="1" devices="left,right"/>`;
const THEN_IPMI = `${BOTH}<fencing-level id="f2" target="d" index="2" devices="ipmi"/>`;

/**
 * Returns a replica in which the devices left, right and ipmi can all fence the lost node d (boot
 * id d1). `fabric` names the device that only cuts off storage.
 */
function known(topology: string, fabric = ""): Replica {
  const provides = (id: string): string =>
    id === fabric
      ? `<meta_attributes id="m"><nvpair id="mp" name="provides" value="unfencing"/></meta_attributes>`
      : "";
  const devices = ["left", "right", "ipmi"]
    .map(
      (id) =>
        `<primitive id="${id}" class="stonith" type="fence_wti">${provides(id)}<instance_attributes id="${id}-i"><nvpair id="${id}-n" name="pcmk_host_list" value="d"/></instance_attributes></primitive>`,
    )
    .join("");
  const nodes = `<node id="d" uname="d"><instance_attributes id="d-i"><nvpair id="d-r" name="rack" value="7"/></instance_attributes></node>`;
  const text = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes>${nodes}</nodes><resources>${devices}</resources><constraints/><fencing-topology>${topology}</fencing-topology></configuration><status/></cib>`;
  const parsed = parseCib(text);
  if (!parsed.ok) throw new Error(parsed.error.issues.map(({ message }) => message).join("\n"));
  const replica = createReplica(["a", "d"], parsed.value.cib);
  replica.featureLevel = FEATURE_LEVEL;
  replica.nodes.set("a", {
    condition: "member",
    bootId: "a1",
    session: "s",
    reportSequence: 0,
    reason: "",
    sinceMs: 0,
  });
  replica.nodes.set("d", {
    condition: "lost",
    bootId: "d1",
    session: null,
    reportSequence: 0,
    reason: "silent",
    sinceMs: 0,
  });
  return replica;
}

/**
 * Fences d and returns the requests and the recorded outcome. The gateway takes its replies from
 * `answers`: `late` never replies, `=off` and `=on` are status results, and `reborn` succeeds after
 * d has rebooted.
 */
function fencing(replica: Replica, answers: string, action: FenceAction = "off"): string {
  const fencing = new DcFencing();
  const context: DcFencingContext = {
    replica,
    authority: { term: 1, view: 1 },
    node: "a",
    members: ["a"],
  };
  const left = answers.split(" ");
  const steps: string[] = [];
  let nowMs = 0;
  const perform = (effects: readonly DcEffect[]): void => {
    for (const effect of effects) {
      if (effect.kind === "propose" && effect.command.kind === "fenceStarted")
        perform(fencing.onFenceStarted(effect.command.fenceId, context, { nowMs, wallMs: nowMs }));
      if (effect.kind === "propose" && effect.command.kind === "fenceEnded")
        steps.push(`${effect.command.outcome} by ${effect.command.device ?? "none"}`);
      if (effect.kind === "log") steps.push(String(effect.fields["why"]));
      if (effect.kind !== "fenceRequest") continue;
      const { fenceId, devices, timeoutMs } = effect.request;
      steps.push(`${effect.request.action} ${devices.map(({ id }) => id).join("/")} ${timeoutMs}`);
      const answer = left.shift() ?? "none";
      const powered = answer.startsWith("=") ? answer === "=on" : null;
      if (answer === "reborn") {
        replica.nodes.set("d", { ...replica.nodes.get("d")!, condition: "member", bootId: "d2" });
        perform(fencing.advance(context, { nowMs, wallMs: nowMs }, 1).effects);
      }
      const outcome = powered === null && answer !== "reborn" ? answer : "succeeded";
      if (outcome === "succeeded" || outcome === "failed" || outcome === "unknown")
        perform(
          fencing.onReply(
            {
              fenceId,
              outcome,
              device: devices[0]!.id,
              detail: "",
              powered,
              targets: [],
              elapsedMs: 1,
            },
            context.authority,
            { nowMs, wallMs: nowMs },
          ),
        );
    }
  };
  fencing.request({
    target: "d",
    bootId: null,
    action,
    actionId: 1,
    timeoutMs: 60_000,
    reason: "lost",
  });
  for (; nowMs <= 200_000; nowMs += 1_000)
    perform(fencing.advance(context, { nowMs, wallMs: nowMs }, 1).effects);
  return steps.join(" | ");
}

test.each<{ name: string; topology: string; answers: string; action?: FenceAction; want: string }>([
  {
    name: "without a topology any device that confirms is enough",
    topology: "",
    answers: "succeeded",
    want: "off left/right/ipmi 240000 | succeeded by left",
  },
  {
    name: "a level of two devices succeeds if both are off and the first stays off",
    topology: BOTH,
    answers: "succeeded succeeded =off",
    want: "off left 80000 | off right 80000 | status left 60000 | succeeded by left,right",
  },
  {
    name: "the level fails if the first supply is back on",
    topology: THEN_IPMI,
    answers: "succeeded succeeded =on succeeded",
    want: "off left 80000 | off right 80000 | status left 60000 | off ipmi 80000 | succeeded by ipmi",
  },
  {
    name: "the outcome is unknown if the first supply cannot be verified",
    topology: BOTH,
    answers: "succeeded succeeded unknown",
    want: "off left 80000 | off right 80000 | status left 60000 | unknown by left",
  },
  {
    name: "the level fails if the second device fails",
    topology: BOTH,
    answers: "succeeded failed",
    want: "off left 80000 | off right 80000 | failed by right",
  },
  {
    name: "the outcome is unknown if that of the second device is",
    topology: BOTH,
    answers: "succeeded unknown",
    want: "off left 80000 | off right 80000 | unknown by right",
  },
  {
    name: "the second device is skipped if the target has rebooted",
    topology: THEN_IPMI,
    answers: "reborn succeeded",
    want: "off left 80000 | failed by none",
  },
  {
    name: "a reboot restores power if the target has already rebooted",
    topology: THEN_IPMI,
    action: "reboot",
    answers: "reborn succeeded succeeded",
    want: "off left 80000 | on left 80000 | on right 80000 | failed by none",
  },
  {
    name: "the outcome is unknown if the second device does not answer",
    topology: BOTH,
    answers: "succeeded late",
    want: "off left 80000 | off right 80000 | unknown by none",
  },
  {
    name: "the next level is tried after a failure, and is enough by itself",
    topology: THEN_IPMI,
    answers: "succeeded failed succeeded",
    want: "off left 80000 | off right 80000 | off ipmi 80000 | succeeded by ipmi",
  },
  {
    name: "an unknown outcome in one level makes a later failure unknown",
    topology: THEN_IPMI,
    answers: "unknown failed",
    want: "off left 80000 | off ipmi 80000 | unknown by ipmi",
  },
  {
    name: "a reboot through two devices switches both off, then both on",
    topology: BOTH,
    action: "reboot",
    answers: "succeeded succeeded =off",
    want: "off left 80000 | off right 80000 | status left 60000 | on left 80000 | on right 80000 | succeeded by left,right",
  },
  {
    name: "a reboot through one device is a single request",
    topology: `<fencing-level id="f1" target="d" index="1" devices="ipmi"/>`,
    action: "reboot",
    answers: "succeeded",
    want: "reboot ipmi 80000 | succeeded by ipmi",
  },
  {
    name: "levels with the same index are merged",
    topology: `<fencing-level id="f1" target-pattern="^D$" index="1" devices="left"/><fencing-level id="f2" target-pattern="^D$" index="1" devices="right"/>`,
    answers: "succeeded succeeded =off",
    want: "off left 80000 | off right 80000 | status left 60000 | succeeded by left,right",
  },
  {
    name: "a level can select a node by attribute",
    topology: `<fencing-level id="f1" target-attribute="rack" target-value="7" index="1" devices="right"/>`,
    answers: "succeeded",
    want: "off right 80000 | succeeded by right",
  },
  {
    name: "a level that names the node takes precedence over a pattern",
    topology: `<fencing-level id="f1" target-pattern="." index="1" devices="left"/><fencing-level id="f2" target="d" index="1" devices="ipmi"/>`,
    answers: "succeeded",
    want: "off ipmi 80000 | succeeded by ipmi",
  },
])("$name", ({ topology, answers, action, want }) =>
  expect(fencing(known(topology), answers, action)).toBe(want),
);

test("a reboot does not switch a storage device back on; only unfencing does", () => {
  const off = "off left 80000 | off right 80000 | status left 60000";
  const want = `${off} | on right 80000 | succeeded by left,right`;
  expect(fencing(known(BOTH, "left"), "succeeded succeeded =off", "reboot")).toBe(want);
});

/** Marks the device as started on the node. */
function startOn(replica: Replica, device: string, node: string): void {
  const state = `<node_state id="${node}" uname="${node}"><lrm id="${node}"><lrm_resources><lrm_resource id="${device}" class="stonith" type="fence_wti"><lrm_rsc_op id="${device}_last_0" operation="start" call-id="1" rc-code="0" interval="0"/></lrm_resource></lrm_resources></lrm></node_state>`;
  const parsed = parseCib(
    `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources/><constraints/></configuration><status>${state}</status></cib>`,
  );
  if (!parsed.ok) throw new Error("no such state");
  const started = nodeState(parsed.value.cib, node)!;
  replica.cib = changeNodeState(replica.cib, node, () => started);
  replica.nodes.set(node, { ...replica.nodes.get("a")!, bootId: `${node}1` });
}

/**
 * Returns a replica in which `devices` reported node d as fenced, and d was then declared lost
 * again because it still sends heartbeats.
 */
function contradicted(topology: string, devices: string): Replica {
  const replica = known(topology);
  const apply = (command: Parameters<typeof applyCommand>[2]): readonly string[] =>
    applyCommand(replica, replica.applied + 1, command).events.map(({ type }) => type);
  const view = (gone: readonly string[]): Parameters<typeof applyCommand>[2] => ({
    kind: "view",
    atMs: 1,
    dc: "a",
    members: [{ node: "a", bootId: "a1" }],
    gone: gone.map((node) => ({ node, reason: "it is still heard", how: "lost" as const })),
  });
  apply(view([]));
  apply({
    kind: "fenceStarted",
    atMs: 1,
    fenceId: "f",
    target: "d",
    bootId: "d1",
    action: "off",
    gateway: "a",
    devices: [],
    reason: "lost",
  });
  apply({
    kind: "fenceEnded",
    atMs: 1,
    fenceId: "f",
    outcome: "succeeded",
    device: devices,
    detail: "",
  });
  expect(replica.nodes.get("d")!.condition).toBe("fenced");
  expect(apply(view(["d"]))).toContain("fencing.contradicted");
  expect(replica.nodes.get("d")!.condition).toBe("lost");
  return replica;
}

test.each([
  {
    name: "by the other devices",
    topology: "",
    devices: "left",
    want: "off right/ipmi 160000 | succeeded by right",
  },
  {
    name: "by the next level, skipping a level with a distrusted device",
    topology: THEN_IPMI,
    devices: "left",
    want: "off ipmi 80000 | succeeded by ipmi",
  },
])(
  "a node that keeps running after a successful fencing is fenced again $name",
  ({ topology, devices, want }) =>
    expect(fencing(contradicted(topology, devices), "succeeded")).toBe(want),
);

test("the node stays unfenced if no trusted device is left, and the reason is logged", () => {
  expect(fencing(contradicted(BOTH, "left,right"), "succeeded")).toBe(
    "left, right wrongly reported d as off, and no other fence device covers it",
  );
});

test("all devices are trusted again for the node's next boot", () => {
  const replica = contradicted("", "left");
  replica.nodes.set("d", { ...replica.nodes.get("d")!, bootId: "d2" });
  expect(fencing(replica, "succeeded")).toBe("off left/right/ipmi 240000 | succeeded by left");
});

/**
 * Node d has two power supplies, and each fence device runs on one node. The gateway named in
 * `lost` dies when it gets a request.
 */
test.each([
  {
    name: "each device is driven from a node where it is started",
    on: { left: "a", right: "b" },
    lost: "",
    want: "left at a | right at b | left at a",
  },
  {
    name: "a gateway that is lost is not waited for",
    on: { left: "b", right: "c" },
    lost: "b",
    want: "left at b | left at a | right at c | left at a",
  },
])("$name", ({ on, lost, want }) => {
  const replica = known(BOTH);
  for (const [device, node] of Object.entries(on)) startOn(replica, device, node);
  const fencing = new DcFencing();
  const authority = { term: 1, view: 1 };
  const steps: string[] = [];
  let members = ["a", "b", "c"];
  const context = (): DcFencingContext => ({ replica, authority, node: "a", members });
  const time = { nowMs: 0, wallMs: 0 };
  const perform = (effects: readonly DcEffect[]): void => {
    for (const effect of effects) {
      if (effect.kind === "propose" && effect.command.kind === "fenceStarted")
        perform(fencing.onFenceStarted(effect.command.fenceId, context(), time));
      if (effect.kind !== "fenceRequest") continue;
      const {
        gateway,
        request: {
          fenceId,
          devices: [device],
        },
      } = effect;
      steps.push(`${device!.id} at ${gateway}`);
      if (gateway === lost) members = members.filter((member) => member !== lost);
      else
        perform(
          fencing.onReply(
            {
              fenceId,
              outcome: "succeeded",
              device: device!.id,
              detail: "",
              powered: false,
              targets: [],
              elapsedMs: 1,
            },
            authority,
            time,
          ),
        );
    }
  };
  fencing.request({
    target: "d",
    bootId: "d1",
    action: "off",
    actionId: 1,
    timeoutMs: 60_000,
    reason: "lost",
  });
  for (let round = 0; round < 3; round++) perform(fencing.advance(context(), time, 1).effects);
  expect(steps.join(" | ")).toBe(want);
});

/**
 * A previous DC started the fencing through gateway c, which may still be executing the request.
 */
test.each([
  { name: "the same boot", bootId: "d1", want: "c" },
  { name: "an earlier boot", bootId: "d0", want: "a" },
])("the next DC chooses the gateway for a fencing inherited for $name", ({ bootId, want }) => {
  const fencing = new DcFencing();
  fencing.inherit({ target: "d", bootId, gateway: "c" });
  fencing.request({
    target: "d",
    bootId: "d1",
    action: "off",
    actionId: 1,
    timeoutMs: 60_000,
    reason: "lost",
  });
  const context = {
    replica: known(BOTH),
    authority: { term: 2, view: 9 },
    node: "a",
    members: ["a", "b", "c"],
  };
  const [effect] = fencing.advance(context, { nowMs: 0, wallMs: 0 }, 1).effects;
  expect(effect).toMatchObject({
    kind: "propose",
    command: { kind: "fenceStarted", gateway: want },
  });
});
