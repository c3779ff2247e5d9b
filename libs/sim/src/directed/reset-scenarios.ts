/** Scenarios for nodes that reset themselves: recoveries, splits, and the latest possible reset. */
import { Prng } from "@quorate/core";
import { confirmOthersLate, recover, recoverBesideOthers } from "../faults/recovery.ts";
import { groupsOn } from "../faults/two-node-script.ts";
import type { SimNode } from "../sim-node.ts";
import type { WorldOptions } from "../world.ts";
import { devicePlan } from "../world/fence-device-wiring.ts";
import type { WatchdogModel } from "../world/watchdog-model.ts";
import { Stage } from "./stage.ts";

/** Covers the lease, the race delay of two nodes, and a fencing with a timeout of 1 s. */
const FENCING_MS = 25_000;
export const LONG_TIMEOUT_MS = 10_000;
/** The longest hang that does not reset the machine. The device is fed every 500 ms. */
const HANG_MS = LONG_TIMEOUT_MS - 600;

export const BY_WATCHDOG: Partial<WorldOptions> = { watchdogs: true, fenceDevice: false };
export const BY_SBD: Partial<WorldOptions> = { sbd: true };
export const TWO_NODES: Partial<WorldOptions> = { nodes: 2, twoNodes: true };

function linuxWatchdog(timeoutMs: number, canResetAtOnce = true): WatchdogModel {
  return { timeoutMs, canResetAtOnce, feedsOnClose: true };
}

/** The last node is cut off, fenced by the others, and then recovered. */
export function recoverAfterFencing(options: Partial<WorldOptions>, timeoutMs: number): void {
  const stage = new Stage({ ...options, watchdogModel: linuxWatchdog(timeoutMs) });
  const { world } = stage;
  const node = stage.nodes.at(-1)!;
  stage.cutOff(node);
  const isFenced = (): boolean =>
    stage.node("n1").engine!.replica.nodes.get(node.name)!.condition === "fenced";
  stage.await(`${node.name} is not fenced`, FENCING_MS + world.extraWaitMs, isFenced);
  // The others read no message from now on, and live on their leases
  for (const { name } of stage.nodes.slice(0, -1))
    world.sbd?.setFault(name, world.sbd.paths, "errors");
  recoverBesideOthers(world, node);
}

/** The last node is recovered while the others still wait for its watchdog. */
export function recoverBeforeReset(): void {
  const stage = new Stage({ ...BY_WATCHDOG, watchdogModel: linuxWatchdog(LONG_TIMEOUT_MS) });
  const node = stage.nodes.at(-1)!;
  // A node allows a recovery only after it has listened for 10 s
  stage.run(10_000);
  stage.cutOff(node);
  recoverBesideOthers(stage.world, node);
}

/**
 * SBD can send a message only from a boot that the target has listed on the disk. Such a boot may
 * recover if it has left the cluster cleanly, because it then has no notice.
 */
export function recoverAfterLeaving(timeoutMs: number): void {
  const stage = new Stage({ ...BY_SBD, watchdogModel: linuxWatchdog(timeoutMs) });
  const node = stage.nodes.at(-1)!;
  stage.setAttribute(node, "shutdown", "1");
  stage.run(10_000);
  stage.cutOff(node);
  for (const { name } of stage.nodes.slice(0, -1))
    stage.disks.setFault(name, stage.disks.paths, "errors");
  recover(stage.world, node);
  stage.run(1_000);
  const rejoin = { kind: "attribute", node: node.name, name: "shutdown", value: null } as const;
  stage.send(node, (about) => ({ ...rejoin, ...about }));
  confirmOthersLate(stage.world, node);
}

/** Neither of two nodes can fence the other, and n1 keeps running on its own lease. */
export function recoverOneOfTwo(): void {
  const stage = new Stage({ ...TWO_NODES, ...BY_WATCHDOG, watchdogModel: linuxWatchdog(5_000) });
  // Lets the nodes commit their notices
  stage.run(2_000);
  stage.cutOff(stage.node("n2"));
  recoverBesideOthers(stage.world, stage.node("n2"));
}

/** The recovered node reaches the power switch, and `stonith-action` is reboot. */
export function recoverWithPowerSwitch(): void {
  const wiring = { initialNodes: ["n1", "n2", "n3"], prng: new Prng(1) };
  const stage = new Stage({ plan: devicePlan({ layout: "one", action: "reboot", ...wiring }) });
  const node = stage.nodes.at(-1)!;
  stage.cutOff(node);
  stage.awaitFencing("succeeded", stage.node("n1"));
  recoverBesideOthers(stage.world, node);
}

/** The link between two nodes with SBD is cut, and nothing else fails. n1 must survive. */
export function splitWithSbd(timeoutMs: number, canResetAtOnce: boolean): void {
  const watchdogModel = linuxWatchdog(timeoutMs, canResetAtOnce);
  const stage = new Stage({ ...TWO_NODES, ...BY_SBD, watchdogModel });
  const winner = stage.node("n1");
  stage.cutOff(winner);
  const isHarmed = (): boolean => !winner.powered || groupsOn(winner) === 0;
  stage.forbid("n1 does not survive the split", FENCING_MS + stage.world.extraWaitMs, isHarmed);
  stage.await("n1 is not the sole voter", 0, () => winner.engine!.twoNodes!.phase === "sole-voter");
}

/** The target is gone within a second of the message, and the fencer still waits its full time. */
export function readFatalMessage(): void {
  const stage = new Stage({ ...BY_SBD, watchdogModel: linuxWatchdog(LONG_TIMEOUT_MS) });
  const node = cutOffUntilMessage(stage);
  stage.await(`${node.name} is not reset`, 1_000, () => !node.powered);
  const { fences } = stage.dc.engine!.replica;
  const hasEnded = (): boolean => fences.some(({ outcome }) => outcome !== "pending");
  stage.forbid("the fencing ends early", 3 * LONG_TIMEOUT_MS, hasEnded);
  stage.awaitFencing("succeeded");
}

export function dieAfterLastLease(): void {
  const stage = new Stage({ ...BY_WATCHDOG, watchdogModel: linuxWatchdog(LONG_TIMEOUT_MS) });
  const node = stage.followers[0]!;
  stage.cutOff(node);
  stage.run(1_500);
  resetAsLateAsPossible(stage, node);
}

/** The message is delayed until the fencer's wait for the lease no longer covers the reset. */
export function dieAfterUnreadMessage(): void {
  const delay = '<nvpair id="sbd-delay" name="delay" value="12"/>';
  const stage = new Stage({
    ...BY_SBD,
    watchdogModel: linuxWatchdog(LONG_TIMEOUT_MS),
    edit: (cib) => cib.replace('<nvpair id="sbd-off"', `${delay}$&`),
  });
  const node = cutOffUntilMessage(stage);
  stage.disks.setFault(node.name, stage.disks.paths, "hangs");
  resetAsLateAsPossible(stage, node);
}

function cutOffUntilMessage(stage: Stage): SimNode {
  const node = stage.followers[0]!;
  let isWritten = false;
  stage.disks.onMessage = () => void (isWritten = true);
  stage.cutOff(node);
  stage.await("no message is written", FENCING_MS, () => isWritten);
  return node;
}

/** The watchdog service hangs before its last write, and dies just before the device fires. */
function resetAsLateAsPossible(stage: Stage, node: SimNode): void {
  const watchdog = node.services.watchdog!;
  watchdog.holdUpNextWrite(HANG_MS);
  stage.forbid(`${node.name} is reset early`, 2 * HANG_MS, () => !node.powered);
  watchdog.crash();
  stage.await(`${node.name} is not reset`, LONG_TIMEOUT_MS + 1_000, () => !node.powered);
  stage.awaitFencing("succeeded");
}
