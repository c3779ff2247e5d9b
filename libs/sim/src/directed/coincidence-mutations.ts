/** Directed mutations that show only when faults coincide, or last unusually long. */
import { Prng } from "@quorate/core";
import { LocalProgress, Peer, type PeerReport } from "@quorate/membership";
import { DeviceWatch, FailureDates, PeerFencing, RACE_DELAY_MS } from "@quorate/policy-engine";
import { Violation } from "../checks/violation.ts";
import { DEAD_MS } from "../daemons/membership.ts";
import { withoutHold } from "../faults/liveness-patches.ts";
import { type Undo, pin, replace } from "../faults/patch-methods.ts";
import { spoilGateway } from "../faults/sbd-patches.ts";
import { withLongFenceTimeout } from "../faults/two-node-races.ts";
import { FAILOVER_MS, groupsOn } from "../faults/two-node-script.ts";
import type { SimNode } from "../sim-node.ts";
import { World } from "../world.ts";
import { devicePlan } from "../world/fence-device-wiring.ts";
import { type DirectedMutation, STILL_RUNS } from "./directed-mutation.ts";
import { eraseUnreadMessage } from "./sbd-scenarios.ts";
import { Stage } from "./stage.ts";
import { isIn, start } from "./two-node-scenarios.ts";

/** The checker of invariant 10 protects a node only after it has been well for 6 s. */
const PROTECTED_MS = 6_500;
const HOUR_MS = 3_600_000;

export const COINCIDENCE_MUTATIONS: readonly DirectedMutation[] = [
  {
    name: "stalled-answer-counts",
    fault: "the node with less at stake fences as soon as a stalled device has answered",
    patch: () => replace(DeviceWatch, "takeStall", () => () => false),
    scenario: stallDevicesDuringRaceDelay,
    want: /^n2 fences without a new delay/,
  },
  {
    name: "old-answer-counts",
    fault: "the node with less at stake fences without a current answer of the device",
    patch: () => replace(DeviceWatch, "isCurrent", () => () => true),
    scenario: stallDevicesBeforeFencing,
    want: /^n2 fences on an old answer/,
  },
  {
    name: "rebooted-peer-fenced",
    fault: "the next fencing level is tried although the peer has rebooted",
    patch: () =>
      replace(PeerFencing, "onReply", (original) => {
        return function (this: PeerFencing, reply, _target, time) {
          original.call(this, reply, "sameBoot", time);
        };
      }),
    scenario: rebootPeerDuringHungFencing,
    want: /^invariant 8: n1 fences n2 after its reboot/,
  },
  {
    name: "future-failure-stays",
    fault: "a failure that was dated by a wrong clock does not expire",
    patch: () => replace(FailureDates, "corrected", () => (cib) => cib),
    scenario: failStartsWhileClocksAreAhead,
    want: /the failures do not expire/,
  },
  {
    name: "start-in-outage-counts",
    fault: "a DC that started during an outage does not wait for unseen members",
    patch: () => withoutHold("boot", "outage"),
    scenario: restartOthersDuringOutage,
    want: /^invariant 10: n3 is declared lost .* after a total outage/,
  },
  {
    name: "suspicion-outlives-restart",
    fault: "a resumed node counts the suspicions of a peer that has restarted since",
    patch: () => pin(Peer, "mayHaveRestarted", false),
    scenario: restartAccuserDuringPause,
    want: /^n1 counts the suspicion of a process that has ended/,
  },
  {
    name: "suspicion-outlives-life",
    fault: "a suspicion still counts after the suspect has rebooted",
    patch: () => pin(Peer, "isNewBoot", false),
    scenario: rebootBehindBrokenPaths,
    want: /^the new boot is suspected at once/,
  },
  {
    name: "own-pause-is-hang",
    fault: "membership counts its own pause as time without progress of the other services",
    patch: () => replace(LocalProgress, "excludePause", () => () => {}),
    scenario: pauseRepeatedly,
    want: /^the executor seems to hang after a pause/,
  },
  {
    name: "no-hand-over",
    fault: "a DC that cannot reach a node never transfers leadership",
    patch: () =>
      replace(World, "sendPacket", (original) => {
        return function (this: World, from, to, packet) {
          if (packet.kind !== "raft" || packet.message.kind !== "timeoutNow")
            original.call(this, from, to, packet);
        };
      }),
    scenario: breakPathOfDc,
    want: /^invariant 8: n\d is lost/,
  },
  {
    name: "one-gateway",
    fault: "one gateway drives all devices of a fencing, even those it cannot reach",
    patch: useFirstGatewayOnly,
    scenario: loseNodeWithTwoSupplies,
    want: /no fencing has the outcome succeeded/,
  },
  {
    name: "sbd-msgwait-skipped",
    fault: "the gateway does not wait after its message",
    patch: () =>
      spoilGateway(({ access, timers }) => ({
        access,
        timers: { ...timers, after: (ms, act) => timers.after(ms < 4_000 ? 0 : ms, act) },
      })),
    scenario: eraseUnreadMessage,
    want: STILL_RUNS,
  },
];

/** A command of n1 would have been held up just as long as the query of n2. */
function stallDevicesDuringRaceDelay(): void {
  const { stage, n1, n2 } = start({ edit: withLongFenceTimeout });
  const { power } = stage.world;
  n1.crash();
  stage.run(5_000);
  power.stall();
  stage.run(RACE_DELAY_MS - 3_000);
  power.healAll();
  stage.forbid("n2 fences without a new delay", RACE_DELAY_MS - 1_000, () => !n1.powered);
  stage.await("n2 does not continue alone", 2 * FAILOVER_MS, isIn(n2, "sole-voter"));
}

/** The stall begins after the last routine query. */
function stallDevicesBeforeFencing(): void {
  const { stage, n1, n2 } = start();
  n1.crash();
  stage.run(RACE_DELAY_MS - 1_500);
  stage.world.power.stall();
  stage.forbid("n2 fences on an old answer", 5_000, isIn(n2, "fencing"));
}

function rebootPeerDuringHungFencing(): void {
  const wiring = { initialNodes: ["n1", "n2"], prng: new Prng(1) };
  const plan = devicePlan({ layout: "levels", action: "off", ...wiring });
  const { stage, n1, n2 } = start({ plan });
  const { power } = stage.world;
  power.fail("left", "unreachable");
  n2.powerOff();
  stage.await("n1 does not fence", FAILOVER_MS, isIn(n1, "fencing"));
  n2.powerOn();
  stage.await("the nodes do not work together again", 25_000, isIn(n1, "ready"));
}

function failStartsWhileClocksAreAhead(): void {
  const stage = new Stage({ monitoredDevices: true });
  const isRunning = (): boolean => stage.nodes.some((node) => groupsOn(node) > 0);
  for (const node of stage.nodes) node.clockSkewMs = HOUR_MS;
  stage.world.agentFaults = 1_000;
  stage.node("n1").kill("g0-fs");
  stage.forbid("a start succeeds", 5_000, isRunning);
  stage.world.agentFaults = 0;
  for (const node of stage.nodes) node.clockSkewMs = 0;
  stage.await("the failures do not expire", 15_000, isRunning);
}

/** The port of n3 returns later than an executor may take to answer. */
function restartOthersDuringOutage(): void {
  const stage = new Stage({});
  const outageMs = 9_000;
  stage.run(PROTECTED_MS);
  stage.world.network.beginOutage(outageMs, new Map(Object.entries({ n1: 0, n2: 0, n3: 6_000 })));
  for (const node of [stage.node("n1"), stage.node("n2")]) {
    node.crash();
    node.start();
  }
  stage.run(outageMs + 8_000);
}

/** The clock of n1 stops, so the last heartbeat of n2's old process looks fresh afterwards. */
function restartAccuserDuringPause(): void {
  const stage = new Stage({ pauseToleranceMs: 10_000 });
  const { network } = stage.world;
  const n1 = stage.node("n1");
  const { services } = stage.node("n2");
  const isAccused = (): boolean => seenBy(n1, stage.node("n3")).suspectedBy.includes("n2");
  network.cut.add("n3>n2");
  stage.await("n2 does not suspect n3", 2 * DEAD_MS, isAccused);
  n1.pause({ lastsMs: 3_000, stopsClock: true, buffered: 2_000, readsFirst: true });
  services.kill("membership");
  services.start("membership");
  network.heal();
  stage.world.queue.after(3_000, () => {
    if (isAccused()) throw new Violation("n1 counts the suspicion of a process that has ended");
  });
  stage.run(3_100);
}

/** Only the DC hears the new boot, and the others still suspect the previous one. */
function rebootBehindBrokenPaths(): void {
  const stage = new Stage({ nodes: 5, pauseToleranceMs: 10_000 });
  const { dc, followers } = stage;
  const node = followers[0]!;
  node.powerOff();
  stage.run(2 * DEAD_MS);
  for (const { name } of followers.slice(1)) stage.world.network.cut.add(`${node.name}>${name}`);
  node.powerOn();
  stage.await("the new boot is not heard", 2_000, () => seenBy(dc, node).bootId === node.bootId);
  const isSuspected = (): boolean => seenBy(dc, node).majoritySuspects;
  stage.forbid("the new boot is suspected at once", DEAD_MS / 3, isSuspected);
}

/** The first heartbeat after a pause may or may not precede the executor's next signal. */
function pauseRepeatedly(): void {
  const stage = new Stage({ pauseToleranceMs: 10_000 });
  const { dc } = stage;
  const node = stage.followers[0]!;
  const seemsHung = (): boolean => (seenBy(dc, node).progress?.executorAgeMs ?? 0) > 2_000;
  for (let left = 3; left > 0; left--) {
    node.pause({ lastsMs: 3_000, stopsClock: false, buffered: 2_000, readsFirst: false });
    stage.forbid("the executor seems to hang after a pause", 4_170, seemsHung);
  }
}

function breakPathOfDc(): void {
  const stage = new Stage({});
  const { dc } = stage;
  const node = stage.followers[0]!;
  stage.world.network.part(new Set([dc.name]), [dc.name, node.name]);
  stage.run(35_000);
}

/** Each of the other two nodes reaches the device of only one supply. */
function loseNodeWithTwoSupplies(): void {
  const wiring = { initialNodes: ["n1", "n2", "n3"], prng: new Prng(1) };
  const stage = new Stage({ plan: devicePlan({ layout: "pair", action: "off", ...wiring }) });
  stage.cutOff(stage.node("n3"));
  stage.awaitFencing("succeeded", stage.node("n1"));
}

function useFirstGatewayOnly(): Undo {
  const gateways = new Map<string, string>();
  return replace(World, "sendFenceRequest", (original) => {
    return function (this: World, from, asked, request, answer) {
      const [id = ""] = request.fenceId.split("/");
      if (!gateways.has(id)) gateways.set(id, asked);
      original.call(this, from, gateways.get(id)!, request, answer);
    };
  });
}

function seenBy({ services }: SimNode, { name }: SimNode): PeerReport {
  return services.membership!.loop.report()!.peers.find(({ node }) => node === name)!;
}
