/**
 * Scenarios in which one of two nodes has no quorum, and a resource fails (ADR 0010). Each tempts
 * the node to start a resource that its peer runs.
 */
import { attribute } from "@quorate/cib";
import { type Replica, activeOn, historyOf, nodeState } from "@quorate/replica";
import { FAILOVER_MS, RECOVERY_MS, groupsOn } from "../faults/two-node-script.ts";
import type { SimNode } from "../sim-node.ts";
import { homeXml } from "../world/cluster-cib.ts";
import type { Stage } from "./stage.ts";
import { isIn, start } from "./two-node-scenarios.ts";

/** Covers a monitor's interval, and the restart of a group. */
export const RESTART_MS = 4_000;

/** Runs in steps that are short enough to act between two messages. */
export function stepUntil(stage: Stage, isDone: () => boolean): void {
  const endMs = stage.world.queue.nowMs + RECOVERY_MS;
  while (!isDone() && stage.world.queue.nowMs < endMs) stage.run(0.1);
  stage.await("the awaited moment has not come", 0, isDone);
}

/**
 * n1 crashes with a failure in its log that it has not yet recovered from. n2 takes over, and n1
 * boots without a link.
 */
export function rebootWithOpenFailure(): void {
  const { stage, n1, n2 } = start();
  n1.kill("g0-fs");
  stepUntil(stage, () => hasFailed(n1.engine!.replica, "g0-fs"));
  // The stop must not end, but the commit index must reach the disk
  n1.services.kill("executor");
  stage.setAttribute(n2, "note", "1");
  stage.run(200);
  n1.powerOff();
  stage.await("n2 does not take over", RECOVERY_MS, () => groupsOn(n2) === 1);
  stage.cutOff(n1);
  n1.powerOn();
  stage.forbid("n1 runs the group too", 15_000, () => n1.active.has("g0-fs"));
}

/**
 * The link fails when the stop of g0 on n1 is committed, and n2 has begun to start it. Then g2
 * fails on n1, which runs the scheduler and finds g0 stopped everywhere.
 */
export function splitAfterMove(): void {
  const { stage, n1, n2 } = start({ groups: 3 });
  stage.await("the groups do not start", FAILOVER_MS, () => groupsOn(n1) + groupsOn(n2) === 3);
  stage.world.power.fail("pdu", "login");
  moveTo(stage, n2);
  const isStarting = (): boolean =>
    activeOn(stage.dc.engine!.replica, "g0-ip").length === 0 && n2.runningOn("g0-ip") !== null;
  stepUntil(stage, isStarting);
  stage.cutOff(n1);
  stage.await("n1 tries no fencing", RECOVERY_MS, isIn(n1, "fence-failed"));
  n1.kill("g2-fs");
  stage.await("n1 does not restart g2", RESTART_MS, () => n1.active.has("g2-fs"));
  stage.forbid("n1 runs g0 again", RESTART_MS, () => n1.active.has("g0-ip"));
}

export function restartAndHeal(): void {
  const { stage, n1 } = start({ watchdogs: true, fenceDevice: false });
  stage.cutOff(n1);
  stage.await("n1 keeps its quorum", FAILOVER_MS, isIn(n1, "cannot-fence"));
  n1.kill("g0-fs");
  stage.await("n1 does not restart g0", RESTART_MS, () => n1.active.has("g0-fs"));
  stage.world.network.heal();
  stage.await("the failure is not logged", RECOVERY_MS, () =>
    hasFailed(n1.engine!.replica, "g0-fs"),
  );
}

/** Makes g0 prefer the node. */
export function moveTo(stage: Stage, { name }: SimNode): void {
  const xml = homeXml(0, name);
  const operation = { kind: "modify", section: "constraints", xml, allowCreate: false } as const;
  stage.send(stage.dc, (about) => ({ kind: "cib", by: "root", operation, ...about }));
}

function hasFailed({ cib }: Replica, resource: string): boolean {
  return historyOf(nodeState(cib, "n1")!).some(({ children }) =>
    children.some((entry) => attribute(entry, "id") === `${resource}_last_failure_0`),
  );
}
