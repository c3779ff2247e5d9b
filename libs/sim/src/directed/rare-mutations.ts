/**
 * Scenarios for those mutations of faults/mutation.ts that few seeds expose. Unlike a seed, a
 * scenario outlasts a change of the random numbers.
 */
import { EXPECTED_PAUSE_ATTRIBUTE, expectedPauseText } from "@quorate/core";
import { RACE_DELAY_MS } from "@quorate/policy-engine";
import { Violation } from "../checks/violation.ts";
import { applyPatch } from "../faults/method-mutations.ts";
import { type Mutation, faultOf } from "../faults/mutation.ts";
import { Operator } from "../faults/operator.ts";
import { type Undo, replace, together } from "../faults/patch-methods.ts";
import { World } from "../world.ts";
import { type DirectedMutation, STILL_RUNS } from "./directed-mutation.ts";
import { BY_WATCHDOG } from "./reset-scenarios.ts";
import { eraseUnreadMessage } from "./sbd-scenarios.ts";
import { pairs, prefer, primitive } from "./scripted-cib.ts";
import { ScriptedSite } from "./scripted-site.ts";
import { Stage } from "./stage.ts";
import { isIn, start } from "./two-node-scenarios.ts";

/** The checkers protect a node only after it has been well for 12 s. */
const PROTECTED_MS = 12_500;
/** Lets the nodes commit the notices of their watchdogs. */
const NOTICES_MS = 2_000;
const PAUSE = { stopsClock: false, buffered: 2_000, readsFirst: true };

export const RARE_MUTATIONS: readonly DirectedMutation[] = [
  rare("transition-first", losePowerBesideSlowAgents, /^invariant 9: n1 was lost, and not fenced/),
  rare("command-waits-in-pause", moveGroupToPausedNode, /^invariant 10: start .* into its pause/),
  rare("lease-needs-leader", stallAllDisks, /^a node is reset/),
  rare("lease-without-majority", cutOffNodeWithWatchdog, STILL_RUNS),
  rare("expiry-erases-renewal", renewPauseAtItsExpiry, /^invariant 10: .* announced pause/),
  rare("sbd-message-not-rechecked", eraseUnreadMessage, STILL_RUNS),
  rare("sbd-one-read-is-enough", readOnlyDiskWithoutMessage, STILL_RUNS),
  rare("delay-runs-in-outage", splitWhileDeviceRefuses, /^n2 fences although no device answers/),
  rare("removal-unchecked", removeStoppedHolder, /^db runs twice/),
  rare("transition-unconfirmed", correctRejectedParameter, /^unsettled: .* has start\/0 g0-fs/),
];

function rare(name: Mutation, scenario: () => void, want: RegExp): DirectedMutation {
  const patch = (): Undo =>
    together(
      applyPatch(name),
      replace(World, "mutated", () => (mutation) => mutation === name),
    );
  return { name, fault: faultOf(name).fault, patch, scenario, want };
}

/** With this many slow monitors, some agent is always running. */
function losePowerBesideSlowAgents(): void {
  const stage = new Stage({ groups: 12 });
  stage.run(PROTECTED_MS);
  for (const node of stage.nodes) node.slowAgents = 1_000;
  stage.run(2_000);
  stage.node("n1").powerOff();
  stage.awaitFencing("succeeded", stage.node("n2"));
}

/** The start is due before anybody suspects the node. */
function moveGroupToPausedNode(): void {
  const stage = new Stage({ pauseToleranceMs: 10_000 });
  const { world } = stage;
  const node = stage.followers.findLast(({ name }) => name !== "n1")!;
  stage.run(PROTECTED_MS);
  node.pause({ lastsMs: 4_500, ...PAUSE });
  stage.run(200);
  new Operator(world, world.prng).moveGroupTo(node.name);
  stage.run(8_000);
}

/** A write is pending, so the leader answers no read. */
function stallAllDisks(): void {
  const stage = new Stage(BY_WATCHDOG);
  stage.run(NOTICES_MS);
  for (const { disk } of stage.nodes) stage.world.queue.after(8_000, disk.stall());
  stage.setAttribute(stage.dc, "color", "red");
  stage.forbid("a node is reset", 10_000, () => stage.nodes.some(({ powered }) => !powered));
}

function cutOffNodeWithWatchdog(): void {
  const stage = new Stage(BY_WATCHDOG);
  stage.run(NOTICES_MS);
  stage.cutOff(stage.followers[0]!);
  stage.awaitFencing("succeeded");
}

/** The followers' disks hold up the renewal until the first announcement has expired. */
function renewPauseAtItsExpiry(): void {
  const stage = new Stage({});
  const { world, followers } = stage;
  const node = followers[0]!;
  stage.run(PROTECTED_MS);
  stage.setAttribute(node, EXPECTED_PAUSE_ATTRIBUTE, expectedPauseText(2_000, "first"));
  stage.run(1_700);
  for (const { disk } of followers) world.queue.after(600, disk.stall());
  new Operator(world, world.prng).announcePause(node, 20_000, () =>
    world.queue.after(500, () => node.pause({ lastsMs: 6_000, ...PAUSE })),
  );
  stage.run(9_000);
}

/** The message reaches two disks of three, and the target reads only the third. */
function readOnlyDiskWithoutMessage(): void {
  // This seed draws three disks
  const stage = new Stage({ sbd: true, seed: 8 });
  const node = stage.followers[0]!;
  for (const other of stage.nodes)
    stage.disks.setFault(other.name, other === node ? ["/disk2", "/disk3"] : ["/disk1"], "errors");
  stage.cutOff(node);
  stage.awaitFencing("succeeded");
}

/** If n2 were fencing when the device returns, it could win the race. */
function splitWhileDeviceRefuses(): void {
  const { stage, n1, n2 } = start();
  stage.world.power.fail("pdu", "login");
  stage.cutOff(n1);
  const lastsMs = 2.5 * RACE_DELAY_MS;
  const hasFenced = (): boolean => n2.disk.fencing.ledger.length > 0;
  stage.forbid("n2 fences although no device answers", lastsMs, hasFenced);
  stage.world.power.healAll();
  stage.await("n1 does not continue alone", lastsMs, isIn(n1, "sole-voter"));
}

/** The node has left in maintenance, so db runs on. */
function removeStoppedHolder(): void {
  const constraints = prefer("db", "n1", 50);
  const site = new ScriptedSite({ resources: primitive("db"), constraints });
  site.need("db", () => site.on("db").includes("n1"));
  site.attribute("n1", "maintenance", "true");
  site.run(2_000);
  site.attribute("n1", "shutdown", "1");
  site.need("the leave", () => site.dc?.engine?.replica.nodes.get("n1")?.condition === "left");
  site.run(3_000);
  site.send({ kind: "members", change: "remove", node: "n1" });
  if (site.within(10_000, () => site.on("db").length > 1)) throw new Violation("db runs twice");
}

/** The first transition only clears the failure that bans the resource from all nodes. */
function correctRejectedParameter(): void {
  const stage = new Stage({});
  stage.world.agentFault = ({ task, parameters }) =>
    task === "start" && parameters["size"] === "bad" ? 6 : null;
  for (const size of ["bad", "large"]) {
    const set = pairs("instance_attributes", "g0-fs-size", { size });
    const xml = `<primitive id="g0-fs">${set}</primitive>`;
    const change = { section: "resources", xml, parentId: null, allowCreate: true } as const;
    const operation = { kind: "modify", ...change } as const;
    stage.send(stage.dc, (about) => ({ kind: "cib", by: "root", operation, ...about }));
    stage.run(1_500);
  }
}
