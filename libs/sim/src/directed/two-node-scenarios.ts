/**
 * Scenarios of two nodes in which the outcome depends on a single rule of ADR 0029 or ADR 0030. n1
 * runs the only group, so n2 yields in a fence race.
 */
import { DistrustedDevices, RACE_DELAY_MS } from "@quorate/policy-engine";
import { Violation } from "../checks/violation.ts";
import { replace } from "../faults/patch-methods.ts";
import { FAILOVER_MS } from "../faults/two-node-script.ts";
import type { SimNode } from "../sim-node.ts";
import type { WorldOptions } from "../world.ts";
import { Stage } from "./stage.ts";

export function start(options: Partial<WorldOptions> = {}): {
  stage: Stage;
  n1: SimNode;
  n2: SimNode;
} {
  const stage = new Stage({ nodes: 2, twoNodes: true, ...options });
  return { stage, n1: stage.node("n1"), n2: stage.node("n2") };
}

export function isIn(node: SimNode, phase: string): () => boolean {
  return () => node.engine?.twoNodes?.phase === phase;
}

/** The device answers queries, but ignores commands. */
export function failFencingOfYieldingNode(): void {
  const { stage, n1, n2 } = start();
  stage.world.power.fail("pdu", "idle");
  stage.cutOff(n1);
  n1.crash();
  stage.await("n2 does not fence", RACE_DELAY_MS + FAILOVER_MS, isIn(n2, "fencing"));
  const hasFailed = (): boolean =>
    n2.disk.fencing.ledger.some(({ reply }) => reply?.outcome === "failed");
  stage.await("the fencing does not fail", 15_000, hasFailed);
  const attempts = n2.disk.fencing.ledger.length;
  const hasRetried = (): boolean => n2.disk.fencing.ledger.length > attempts;
  stage.forbid("n2 fences again without its delay", RACE_DELAY_MS, hasRetried);
}

export function killPolicyEngineOfPeer(): void {
  const { stage, n1, n2 } = start();
  n2.services.kill("policy-engine");
  stage.await("n1 does not continue alone", 125_000, isIn(n1, "sole-voter"));
}

export function confirmFencing(): void {
  const { stage, n1, n2 } = start();
  stage.world.power.fail("pdu", "login");
  n2.powerOff();
  // A confirmation is refused within 3 s of the peer's last packet
  stage.run(3_500);
  stage.send(n1, (about) => ({ kind: "fenceConfirmed", target: "n2", by: "root", ...about }));
  stage.await("n1 does not continue alone", FAILOVER_MS, isIn(n1, "sole-voter"));
}

/** The device reports the running peer as off, after the link has returned. */
export function fenceMiswiredPeer(): void {
  const { stage, n1 } = start();
  const { power, network } = stage.world;
  power.miswired.add("n2");
  power.fail("pdu", "slow");
  power.onCommand = () => network.heal();
  stage.cutOff(n1);
  const isReported = (): boolean =>
    n1.engine!.replica.outbox.some(({ type }) => type === "fencing.contradicted");
  stage.await("the device is not reported", 12_000, isReported);
}

/**
 * The same with a fence intent in the log, so that the next DC resumes the fencing at once. The
 * request that reports the device is lost, because it would otherwise be committed first.
 */
export function resumeFencingOfMiswiredPeer(): void {
  const { stage, n1, n2 } = start();
  const { power, network } = stage.world;
  power.miswired.add("n2");
  power.fail("pdu", "login");
  stage.world.expectFencing("n2");
  // Cut the link after the fence intent is committed, but before n2 has lost its vote
  power.onCommand = () => stage.cutOff(n1);
  stage.setAttribute(n2, "terminate", "true");
  stage.await("the fencing does not fail", 5_000, isIn(n1, "fence-failed"));
  power.fail("pdu", "slow");
  power.onCommand = () => network.heal();
  const undo = replace(DistrustedDevices, "unreported", () => () => []);
  try {
    stage.await("n1 does not become the sole voter", 15_000, isIn(n1, "sole-voter"));
    power.healAll();
    stage.run(FAILOVER_MS);
  } finally {
    undo();
  }
}

/** n2 cannot read the message, so only the end of its lease resets it. */
export function splitWhilePeerLacksDisks(): void {
  const { stage, n1 } = start({ sbd: true });
  stage.disks.setFault("n2", stage.disks.paths, "errors");
  stage.cutOff(n1);
  stage.awaitFencing("succeeded", n1);
}

/** The same, but the link returns for most of the wait, and n2 asks n1 for leases. */
export function healLinkDuringSbdWait(): void {
  const { stage, n1 } = start({ sbd: true });
  stage.disks.setFault("n2", stage.disks.paths, "errors");
  stage.cutOff(n1);
  stage.await("n1 does not fence", FAILOVER_MS, isIn(n1, "fencing"));
  stage.world.network.heal();
  stage.run(4_500);
  stage.cutOff(n1);
  stage.awaitFencing("succeeded", n1);
}

export function splitBrieflyWithSbd(): void {
  const { stage, n1 } = start({ sbd: true, pauseToleranceMs: 3_000 });
  // The checker needs to have seen the nodes connected
  stage.run(1_500);
  stage.cutOff(n1);
  stage.run(2_000);
}

/** A new boot with another store may be another machine, so it proves nothing. */
export function replacePeerDuringSbdWait(): void {
  const { stage, n1, n2 } = start({ sbd: true });
  n2.powerOff();
  stage.await("n1 does not fence", FAILOVER_MS, isIn(n1, "fencing"));
  n2.swapDisk();
  n2.powerOn();
  stage.awaitFencing("succeeded", n1);
  if (n1.engine!.replica.fences.some(({ detail }) => detail.includes("has rebooted")))
    throw new Violation("a new boot with another store ends the wait for SBD");
}
