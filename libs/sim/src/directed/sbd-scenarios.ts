/** Scenarios in which the outcome depends on a single rule of ADR 0030. */
import { noticeOf } from "@quorate/cib";
import { decodeMessage, encodeMessage } from "@quorate/fencing-gateway";
import { WatchdogCore } from "@quorate/watchdog";
import { Violation } from "../checks/violation.ts";
import { replace } from "../faults/patch-methods.ts";
import type { SimNode } from "../sim-node.ts";
import { SBD_SECTOR_BYTES, sectorOf } from "../world/sbd-disks.ts";
import { QUICK_WATCHDOG } from "../world/watchdog-model.ts";
import { Stage } from "./stage.ts";

/** The lease of a simulated watchdog. */
const LEASE_MS = 3_000;
/** Covers a poll of the mailbox, and the timeout of a simulated watchdog. */
const RESET_MS = 2_000;
/** M in ADR 0030. */
const READ_VALID_MS = 500;
/** The gateway's wait after its message is a little longer. */
const MESSAGE_WAIT_MS = 3_400;

/** Returns a cluster with SBD, and a node that is not the DC. */
function start(edit = (cib: string): string => cib): { stage: Stage; node: SimNode } {
  const stage = new Stage({ sbd: true, edit });
  return { stage, node: stage.followers[0]! };
}

/** Delays the gateway's message until the fencer's own wait for the lease is over. */
function withDelay(cib: string, seconds = 6): string {
  const delay = `<nvpair id="sbd-delay" name="delay" value="${seconds}"/>`;
  return cib.replace('<nvpair id="sbd-off"', `${delay}$&`);
}

/** The message is erased before the target reads it, but long after the gateway has written it. */
export function eraseUnreadMessage(): void {
  const { stage, node } = start();
  const { world, disks } = stage;
  const process = node.services.watchdog!.process!;
  disks.onMessage = (path, sector) => {
    process.suspend();
    world.queue.after(100, () => {
      disks.erase(path, sector);
      process.resume();
    });
  };
  stage.cutOff(node);
  stage.run(10_000);
}

export function loseQuorumAndOneDisk(): void {
  // This seed draws three disks
  const stage = new Stage({ sbd: true, seed: 8 });
  const node = stage.followers[0]!;
  stage.disks.setFault(node.name, ["/disk1"], "errors");
  stage.cutOff(...stage.nodes);
  stage.forbid(`${node.name} is reset`, LEASE_MS + RESET_MS, () => !node.powered);
}

export function loseQuorumWhileBootListStalls(): void {
  const { stage, node } = start();
  const other = stage.followers[1]!;
  stage.disks.setFault(node.name, stage.disks.paths, "stalls writes");
  other.powerOff();
  other.powerOn();
  const isKnown = (): boolean =>
    node.engine!.replica.nodes.get(other.name)!.bootId === other.bootId;
  stage.await(`${other.name} has not rejoined`, 5_000, isKnown);
  // The watchdog service learns of the boot with its next query
  stage.run(400);
  stage.cutOff(...stage.nodes);
  stage.forbid(`${node.name} is reset`, LEASE_MS + RESET_MS, () => !node.powered);
}

/**
 * A message arrives while the watchdog service is held up with a read that found the mailbox clear.
 * The gateway's wait has a margin that would hide one late feeding, so watch the feeding itself.
 */
export function holdUpClearRead(): void {
  const { stage, node } = start();
  const { world, disks } = stage;
  const process = node.services.watchdog!.process!;
  stage.cutOff(...stage.nodes);
  for (const other of stage.nodes) if (other !== node) other.powerOff();
  stage.run(LEASE_MS);
  disks.onRead = ({ sector }) => {
    if (sector > 0) process.suspend();
  };
  stage.await("the mailbox is not read", 1_000, () => process.isSuspended);
  disks.onRead = () => {};
  disks.sendUntagged(node.name);
  stage.run(READ_VALID_MS);
  const undo = replace(WatchdogCore, "step", (original) => {
    return function (this: WatchdogCore, ...input) {
      const effects = original.apply(this, input);
      if (effects.some(({ kind }) => kind === "pet"))
        world.fail(new Violation(`${node.name} feeds its watchdog on an outdated read`));
      return effects;
    };
  });
  try {
    process.resume();
    stage.await(`${node.name} is not reset`, RESET_MS, () => !node.powered);
  } finally {
    undo();
  }
}

/** The node has quorum, and an administrator clears the message after the node has read it. */
export function sendMessageBriefly(): void {
  const { stage, node } = start();
  const clear = stage.disks.sendUntagged(node.name);
  stage.run(300);
  clear();
  stage.await(`${node.name} is not reset`, RESET_MS, () => !node.powered);
}

export function bootWithUntaggedMessage(): void {
  const { stage, node } = start();
  node.powerOff();
  stage.disks.sendUntagged(node.name);
  node.powerOn();
  stage.forbid(`${node.name} is reset`, 2 * RESET_MS, () => !node.powered);
}

/** The node fails after the first query of the restarted service, and before the second. */
export function losePowerAfterWatchdogRestart(): void {
  const { stage, node } = start();
  node.services.watchdog!.crash();
  node.services.watchdog!.start();
  stage.run(200);
  node.powerOff();
  stage.awaitFencing("succeeded");
}

/** The restarted service cannot claim its slots again, but the node must remain fenceable. */
export function restartWatchdogWithoutDisks(): void {
  const { stage, node } = start();
  stage.disks.setFault(node.name, stage.disks.paths, "errors");
  node.services.watchdog!.crash();
  node.services.watchdog!.start();
  stage.run(1_500);
  node.powerOff();
  stage.awaitFencing("succeeded");
}

/** The gateways reach disks that have the target's slot, but another UUID. */
export function fenceThroughOtherDisks(): void {
  const { stage, node } = start();
  const { disks } = stage;
  for (const { name } of stage.nodes.filter((other) => other !== node)) {
    disks.attachOtherDisks(name);
    for (const path of disks.paths) {
      const slots = disks.diskOf(node.name, path).subarray(SBD_SECTOR_BYTES);
      disks.diskOf(name, path).set(slots, SBD_SECTOR_BYTES);
    }
  }
  stage.cutOff(node);
  stage.awaitFencing("failed");
}

/**
 * The message is erased before the target reads it. Another gateway writes one for the same boot,
 * just before the first gateway reads its message again. The target misses that one too.
 */
export function replaceMessage(): void {
  const { stage, node } = start(withDelay);
  const { world, disks } = stage;
  const process = node.services.watchdog!.process!;
  disks.onMessage = (path, sector) => {
    const mailbox = sectorOf(disks.diskOf(node.name, path), sector);
    const tag = { ...decodeMessage(mailbox).tag!, nonce: "another-message" };
    const message = encodeMessage({ command: "off", from: "other", tag }, SBD_SECTOR_BYTES);
    process.suspend();
    world.queue.after(25, () => disks.erase(path, sector));
    world.queue.after(60, () => process.resume());
    world.queue.after(MESSAGE_WAIT_MS - 50, () => process.suspend());
    world.queue.after(MESSAGE_WAIT_MS, () => mailbox.set(message));
    world.queue.after(MESSAGE_WAIT_MS + 250, () => {
      disks.erase(path, sector);
      process.resume();
    });
  };
  stage.cutOff(node);
  stage.awaitFencing("unknown");
}

/** The target reads no message, and its watchdog service feeds the device as late as it can. */
export function fenceWithShortMsgwait(): void {
  const watchdogModel = { ...QUICK_WATCHDOG, timeoutMs: 5_000, feedsOnClose: true };
  const stage = new Stage({ sbd: true, watchdogModel, edit: (cib) => withDelay(cib, 10) });
  const node = stage.followers[0]!;
  stage.disks.setMsgwait(1);
  stage.disks.onRead = ({ count }) => {
    // The gateway reads all slots just before it writes
    if (count <= 2) return;
    stage.disks.onRead = () => {};
    stage.disks.setFault(node.name, stage.disks.paths, "hangs");
    node.services.watchdog!.holdUpNextWrite(4_400);
    stage.world.queue.after(8_800, () => node.services.watchdog!.crash());
  };
  stage.cutOff(node);
  stage.run(25_000);
  stage.awaitFencing("succeeded");
}

export function fenceWithLongMsgwait(): void {
  const { stage, node } = start();
  const { replica } = stage.dc.engine!;
  stage.disks.setMsgwait(8);
  node.powerOff();
  const isFenced = (): boolean => replica.nodes.get(node.name)!.condition === "fenced";
  stage.forbid(`${node.name} counts as off before msgwait has passed`, 8_000, isFenced);
  stage.awaitFencing("succeeded");
}

/** The node rejoins without its watchdog service. Its slots still name its boot. */
export function rejoinWithoutWatchdog(): void {
  const { stage, node } = start();
  const { replica } = stage.dc.engine!;
  const condition = (): string => replica.nodes.get(node.name)!.condition;
  stage.setAttribute(node, "shutdown", "1");
  const isWithdrawn = (): boolean => noticeOf(replica.cib.root, node.name) === null;
  stage.await("the notice is not withdrawn", 3_000, isWithdrawn);
  // The watchdog is disarmed with the next answer
  stage.run(1_000);
  node.services.watchdog!.crash();
  stage.setAttribute(node, "shutdown", null);
  stage.await(`${node.name} has not rejoined`, 3_000, () => condition() === "member");
  stage.cutOff(node);
  stage.forbid(`${node.name} is reset`, 8_000, () => !node.powered);
}

/** The watchdog device never fires, so only the heartbeats show that the fencing has failed. */
export function fenceNodeWithBrokenWatchdog(): void {
  const { stage, node } = start();
  node.services.watchdog!.crash();
  node.services.watchdog!.losePower();
  stage.world.expectFencing(node.name);
  stage.setAttribute(node, "terminate", "true");
  stage.awaitFencing("unknown");
}
