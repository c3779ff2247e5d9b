/**
 * Situations in which a node that looks healthy is rightly fenced, reset or stopped, and which the
 * checkers must therefore accept. Each has a counterpart in checker-mutations.ts that differs in
 * the one fact that justifies it.
 */
import { Prng } from "@quorate/core";
import { DEAD_MS } from "../daemons/membership.ts";
import { groupsOn } from "../faults/two-node-script.ts";
import { withLongFenceTimeout } from "../faults/two-node-races.ts";
import type { SimNode } from "../sim-node.ts";
import { devicePlan } from "../world/fence-device-wiring.ts";
import { BY_SBD, BY_WATCHDOG, TWO_NODES } from "./reset-scenarios.ts";
import { Stage } from "./stage.ts";

/** The checker of invariant 8 protects a node only after it has been well for 12 s. */
const HEALTHY_MS = 13_000;
/** The checker of invariant 10 does so after 6 s. */
const PROTECTED_MS = 7_000;
/** Covers the lease and the watchdog's timeout. */
const RESET_MS = 7_000;
const PAUSE = { stopsClock: false, buffered: 2_000, readsFirst: true };

/** The DC has restarted, and fences only once it has given up on the node that it never saw. */
export function fenceLateForFailedStop(): void {
  const stage = new Stage({ pauseToleranceMs: 2_000 });
  const [n1, n2] = [stage.node("n1"), stage.node("n2")];
  stage.setAttribute(n1, "standby", "on");
  stage.await("n1 does not stop g0-fs", 2_000, () => !n1.active.has("g0-fs"));
  n1.slowAgents = 1_000;
  stage.await("n1 does not stop g0-ip", 2_000, () => n1.runningOn("g0-ip") !== null);
  stage.node("n3").powerOff();
  stage.world.power.statusFaults.set("pdu", "false-on");
  for (const node of [n1, n2]) {
    node.crash();
    node.start();
  }
  stage.run(4_000);
  n1.pause({ lastsMs: 200, ...PAUSE });
  stage.await("n1 is not fenced", 25_000, () => !n1.powered);
}

export function failMonitorAfterBriefPause(): void {
  const stage = new Stage({});
  const n1 = stage.node("n1");
  stage.run(PROTECTED_MS);
  n1.pause({ lastsMs: 100, ...PAUSE });
  stage.run(PROTECTED_MS);
  n1.kill("g0-fs");
  stage.run(4_000);
}

/** Nothing can renew the follower's lease, and it cannot read its mailbox. */
export function hangLeaderWhilePeerLacksDisks(): void {
  const stage = new Stage({ ...TWO_NODES, ...BY_SBD });
  const follower = hangLeaderOfHealthyCluster(stage);
  stage.disks.setFault(follower.name, stage.disks.paths, "errors");
  stage.await(`${follower.name} is not reset`, RESET_MS, () => !follower.powered);
}

/** Without SBD, the follower confirms its own lease. */
export function hangLeaderOfTwo(): void {
  const stage = new Stage({ ...TWO_NODES, ...BY_WATCHDOG });
  hangLeaderOfHealthyCluster(stage);
  stage.run(RESET_MS);
}

/** The leader still sends heartbeats, but no majority renews the follower's lease. */
export function hangLeaderWhileThirdNodeIsOff(): void {
  const stage = new Stage(BY_WATCHDOG);
  const third = stage.followers[1]!;
  const follower = hangLeaderOfHealthyCluster(stage);
  third.powerOff();
  stage.await(`${follower.name} is not reset`, RESET_MS, () => !follower.powered);
}

export function hangLeaderOfThree(): void {
  const stage = new Stage(BY_WATCHDOG);
  hangLeaderOfHealthyCluster(stage);
  stage.run(RESET_MS);
}

/** Returns a follower. The leader's watchdog is disarmed, so that the leader stays as it is. */
function hangLeaderOfHealthyCluster(stage: Stage): SimNode {
  stage.run(HEALTHY_MS);
  const { dc, followers } = stage;
  dc.services.engine!.process.suspend();
  dc.services.watchdog!.process!.suspend();
  dc.services.watchdog!.losePower();
  return followers[0]!;
}

/** The first level hangs, and the second one reboots the peer long after the link has returned. */
export function healLinkDuringHungFencing(): void {
  const wiring = { initialNodes: ["n1", "n2"], prng: new Prng(1) };
  const plan = devicePlan({ layout: "levels", action: "reboot", ...wiring });
  // With this timeout, the reboot and the peer failover fall between two samples of the checker
  const edit = (cib: string): string => withLongFenceTimeout(cib).replace('"20s"', '"20025ms"');
  const stage = new Stage({ ...TWO_NODES, plan, edit });
  const { power, network } = stage.world;
  const n1 = stage.node("n1");
  power.fail("left", "unreachable");
  power.onCommand = () => network.heal();
  stage.world.queue.after(2_000, () => power.healAll());
  stage.cutOff(n1);
  const isAlone = (): boolean => n1.engine!.twoNodes?.phase === "sole-voter";
  stage.await("n1 does not continue alone", 45_000, isAlone);
}

export function healLinkAfterFailedFencing(): void {
  const stage = new Stage(TWO_NODES);
  const { power, network } = stage.world;
  const n1 = stage.node("n1");
  power.fail("pdu", "login");
  stage.cutOff(n1);
  stage.await("n1 does not fence", 5_000, () => power.commands.length > 0);
  network.heal();
  stage.run(3 * HEALTHY_MS);
}

/** The proxy heartbeats of n3 cannot tell n1 that it is heard again. */
export function resumeDuringProxyHeartbeats(): void {
  const stage = new Stage({ backgroundTasks: true, pauseToleranceMs: 3_000 });
  const n1 = stage.node("n1");
  stage.run(PROTECTED_MS);
  n1.pause({ lastsMs: 2 * DEAD_MS, ...PAUSE });
  stage.run(1.5 * DEAD_MS);
  leaveOnlyProxyHeartbeats(stage);
  stage.await("n1 does not stop its group", 4_500, () => groupsOn(n1) === 0);
}

export function resumeBeforeProxyHeartbeats(): void {
  const stage = new Stage({ backgroundTasks: true, pauseToleranceMs: 3_000 });
  stage.run(PROTECTED_MS);
  stage.node("n1").pause({ lastsMs: 2 * DEAD_MS, ...PAUSE });
  stage.run(5 * DEAD_MS);
  leaveOnlyProxyHeartbeats(stage);
  stage.run(4_000);
}

function leaveOnlyProxyHeartbeats(stage: Stage): void {
  stage.node("n2").pause({ lastsMs: 10_000, ...PAUSE });
  stage.node("n3").services.kill("membership");
}
