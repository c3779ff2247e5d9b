/**
 * Pauses and total outages that coincide with a fault of a daemon (decisions "Failure detection",
 * "Recovery" and "Suspects").
 */
import { DEAD_MS } from "../daemons/membership.ts";
import { Stage } from "./stage.ts";

/** The checker of invariant 10 protects a node only after it has been well for 6 s. */
const PROTECTED_MS = 6_000;
const OUTAGE_MS = 2_000;
/** The port of n3 returns last, but within the dead time. */
const PORTS = new Map(Object.entries({ n1: 0, n2: 0, n3: DEAD_MS / 2 }));
const PAUSE = { stopsClock: false, buffered: 2_000, readsFirst: true };

export function restartMembershipInOutage(): void {
  const stage = new Stage({});
  const { services } = stage.node("n1");
  // A new process suspects nobody for its first 5 s
  const outageMs = 5_000 + OUTAGE_MS;
  stage.world.network.beginOutage(outageMs, PORTS);
  services.kill("membership");
  services.start("membership");
  stage.run(outageMs + DEAD_MS);
}

/**
 * The dead times of the peers expire up to one heartbeat apart, and an outage ends between them.
 */
export function endOutagesAtDeadTime(): void {
  const stage = new Stage({});
  const { dc, followers, world } = stage;
  const [early, other] = followers.map(({ name }) => name);
  const isLost = (): boolean => dc.engine!.replica.view.members.length < 3;
  stage.run(PROTECTED_MS);
  for (let outageMs = DEAD_MS - 200; outageMs <= DEAD_MS; outageMs += 7) {
    world.network.beginOutage(DEAD_MS + 300, new Map([[early!, 0]]));
    stage.run(70);
    world.network.beginOutage(outageMs, new Map([dc.name, other!].map((name) => [name, 0])));
    stage.forbid("invariant 10: a node is lost after a total outage", 1_700, isLost);
  }
}

export function beginOutageDuringProxyHeartbeats(): void {
  const stage = new Stage({ backgroundTasks: true });
  const { services } = stage.node("n3");
  services.kill("membership");
  stage.run(1_500);
  stage.world.network.beginOutage(OUTAGE_MS, PORTS);
  stage.run(OUTAGE_MS);
  services.start("membership");
  stage.run(2 * DEAD_MS);
}

/** The tolerance ends long after the DC's last report. */
export function hangMembershipOfDc(): void {
  const stage = new Stage({ pauseToleranceMs: 7_000 });
  const { dc } = stage;
  const { process } = dc.services.membership!;
  stage.followers[0]!.pause({ lastsMs: 30_000, ...PAUSE });
  stage.await("there is no suspect", 2 * DEAD_MS, () => dc.engine!.suspects.length > 0);
  process.suspend();
  stage.run(7_500);
}

/** The pause is shorter than the tolerance, but longer than the initial dead time of 8 s. */
export function restartOthersDuringPause(): void {
  const stage = new Stage({ pauseToleranceMs: 12_000 });
  stage.run(PROTECTED_MS);
  stage.node("n3").pause({ lastsMs: 10_000, ...PAUSE });
  for (const node of [stage.node("n1"), stage.node("n2")]) {
    node.crash();
    node.start();
  }
  stage.run(11_000);
}
