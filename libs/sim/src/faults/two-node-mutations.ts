/** The mutations (deliberate bugs) of two-node mode: each drops one rule of ADR 0029. */
import {
  DeviceWatch,
  DistrustedDevices,
  Engine,
  LeaseQuorum,
  Liveness,
  PeerVote,
  RaceDelay,
  RaftDriver,
  SoleVoterStart,
  PeerFailover,
  TwoNodeMode,
} from "@quorate/policy-engine";
import { GatewayLoop } from "@quorate/fencing-gateway";
import { hasCaughtUpMark, hasFenceIntent } from "@quorate/replica";
import type { FencingOptions } from "../world/fence-devices.ts";
import { withoutTolerance } from "./liveness-patches.ts";
import { type Undo, pin, replace, together } from "./patch-methods.ts";
import type { Profile } from "./profile.ts";

export type TwoNodeMutation =
  | "unmarked-node-takes-over"
  | "peer-not-awaited"
  | "no-race-delay"
  | "off-does-not-end-wait"
  | "peer-failover-after-failure"
  | "survivor-stops-resources"
  | "survivor-has-no-lease"
  | "leaver-keeps-vote"
  | "decided-fencing-waits"
  | "absent-learner-promoted"
  | "sole-voter-does-not-listen"
  | "stale-sole-voter-leads"
  | "unapplied-entries-ignored"
  | "leads-while-fencing"
  | "mark-not-cleared"
  | "delay-runs-in-outage"
  | "no-time-to-retry"
  | "old-result-counts"
  | "distrust-not-stored";

interface TwoNodeFault {
  readonly fault: string;
  readonly profile: Profile | null;
  readonly fencing?: FencingOptions;
  readonly twoNodes: true;
  readonly patch: () => Undo;
}

export const TWO_NODE_FAULTS: Readonly<Record<TwoNodeMutation, TwoNodeFault>> = {
  "unmarked-node-takes-over": {
    fault: "a node that has just booted may fence its peer",
    profile: "failover",
    twoNodes: true,
    patch: () => replace(PeerFailover, "isEligible", () => () => true),
  },
  "peer-not-awaited": {
    fault: "one of two nodes fences the other without waiting",
    profile: "pauses",
    twoNodes: true,
    patch: withoutTolerance,
  },
  "no-race-delay": {
    fault: "the node with less at stake waits no longer than its peer",
    profile: "failover",
    twoNodes: true,
    patch: () =>
      replace(
        RaceDelay,
        "leftMs",
        (original) =>
          function (this: RaceDelay, node, _turn, nowMs) {
            return original.call(this, node, { delayMs: 0, secondRound: null }, nowMs);
          },
      ),
  },
  "off-does-not-end-wait": {
    fault: "one of two nodes keeps waiting for a peer that is shown as off",
    profile: "failover",
    twoNodes: true,
    patch: () => ignoreEvidence("powered off"),
  },
  "peer-failover-after-failure": {
    fault: "a failed fencing lets one of two nodes continue alone",
    profile: "failover",
    twoNodes: true,
    patch: () =>
      replace(
        PeerFailover,
        "onFenceReply",
        (original) =>
          function (this: PeerFailover, reply, time) {
            original.call(this, { ...reply, outcome: "succeeded" }, time);
          },
      ),
  },
  "survivor-stops-resources": {
    fault: "one of two nodes applies no-quorum-policy while it waits for its peer",
    profile: "failover",
    twoNodes: true,
    patch: () => pin(TwoNodeMode, "keepsResources", false),
  },
  "survivor-has-no-lease": {
    fault: "one of two nodes needs its peer to renew its watchdog lease",
    profile: "failover",
    twoNodes: true,
    patch: () => replace(LeaseQuorum, "mayGrantAlone", () => () => false),
  },
  "leaver-keeps-vote": {
    fault: "a node that has left a cluster of two keeps its vote",
    profile: "failover",
    twoNodes: true,
    patch: () =>
      replace(
        PeerVote,
        "due",
        (original) =>
          function (this: PeerVote, peer, time) {
            return original.call(this, peer, time).filter(({ kind }) => kind !== "members");
          },
      ),
  },
  "decided-fencing-waits": {
    fault: "one of two nodes waits for a silent peer that already has a fence intent",
    fencing: { layout: "one" },
    profile: "failover",
    twoNodes: true,
    patch: () => ignoreEvidence("it was being fenced"),
  },
  "absent-learner-promoted": {
    fault: "a node that has left a cluster of two gets its vote back at once",
    profile: "failover",
    twoNodes: true,
    patch: () => replace(PeerVote, "mayPromote", () => () => true),
  },
  "sole-voter-does-not-listen": {
    fault: "a sole voter that has booted continues without listening for its peer",
    profile: "failover",
    twoNodes: true,
    patch: () => replace(SoleVoterStart, "leftMs", () => () => 0),
  },
  "stale-sole-voter-leads": {
    fault: "a sole voter that was restored from a backup needs no vote of its peer",
    profile: "failover",
    twoNodes: true,
    patch: () => dropRaftInputs("doubt"),
  },
  "unapplied-entries-ignored": {
    fault: "one of two nodes judges by its applied entries whether it may take over",
    profile: "races",
    twoNodes: true,
    patch: () =>
      replace(
        RaftDriver,
        "entry",
        (original) =>
          function (this: RaftDriver, index) {
            const entry = original.call(this, index);
            return entry === null ? null : { ...entry, data: new Uint8Array(0) };
          },
      ),
  },
  "leads-while-fencing": {
    fault: "one of two nodes keeps leading while it fences its peer",
    profile: "failover",
    twoNodes: true,
    patch: () => dropRaftInputs("stepDown"),
  },
  "mark-not-cleared": {
    fault: "a node that has lost and regained its vote still counts as caught up",
    profile: "races",
    twoNodes: true,
    patch: keepMarks,
  },
  "delay-runs-in-outage": {
    fault: "the node with less at stake fences although no device has answered",
    profile: "races",
    twoNodes: true,
    patch: () =>
      together(
        pin(DeviceWatch, "isAnswering", true),
        replace(DeviceWatch, "isCurrent", () => () => true),
      ),
  },
  "no-time-to-retry": {
    fault: "after an outage of the devices, the peer gets no time to end its stuck attempt",
    profile: "races",
    twoNodes: true,
    patch: () => pin(DeviceWatch, "setback", { stuckMs: 0, needsRetry: false }),
  },
  "old-result-counts": {
    fault: "the gateway answers a peer failover with the result of an earlier fencing",
    profile: "races",
    twoNodes: true,
    patch: () =>
      replace(
        GatewayLoop,
        "ask",
        (original) =>
          function (this: GatewayLoop, request, answer) {
            const { isUnshared: _, ...shared } = request;
            return original.call(this, shared, answer);
          },
      ),
  },
  "distrust-not-stored": {
    fault: "a restarted policy-engine trusts a device that reported the running peer as off",
    profile: "races",
    twoNodes: true,
    patch: keepDistrustInMemory,
  },
};

function ignoreEvidence(ignored: string): Undo {
  return replace(Liveness, "setEvidence", (original) => {
    return function (this: Liveness, node, evidence) {
      if (evidence?.startsWith(ignored) !== true) original.call(this, node, evidence);
    };
  });
}

function dropRaftInputs(dropped: "doubt" | "stepDown"): Undo {
  return replace(
    RaftDriver,
    "step",
    (original) =>
      function (this: RaftDriver, inputs) {
        return original.call(
          this,
          inputs.filter(({ kind }) => kind !== dropped),
        );
      },
  );
}

/** Lets a member take over if its engine has ever applied a mark. The replicas stay unchanged. */
function keepMarks(): Undo {
  const marked = new WeakSet<Engine>();
  let stepping: Engine | null = null;
  const isMarkedMember = (engine: Engine): boolean => {
    const { replica, report } = engine;
    if (report === null || !marked.has(engine) || hasFenceIntent(replica, report)) return false;
    return replica.nodes.get(report.node)?.condition === "member";
  };
  const step = (engine: Engine, original: Engine["step"], ...input: Parameters<Engine["step"]>) => {
    if (engine.report !== null && hasCaughtUpMark(engine.replica, engine.report))
      marked.add(engine);
    stepping = engine;
    const effects = original.apply(engine, input);
    stepping = null;
    return effects;
  };
  return together(
    replace(
      Engine,
      "step",
      (original) =>
        function (this: Engine, ...input) {
          return step(this, original, ...input);
        },
    ),
    replace(
      PeerFailover,
      "isEligible",
      (original) =>
        function (this: PeerFailover) {
          return original.call(this) || (stepping !== null && isMarkedMember(stepping));
        },
    ),
  );
}

function keepDistrustInMemory(): Undo {
  const lists = new WeakMap<DistrustedDevices, readonly string[]>();
  return together(
    replace(
      DistrustedDevices,
      "add",
      () =>
        function (this: DistrustedDevices, _bootId, devices) {
          lists.set(this, [...(lists.get(this) ?? []), ...devices]);
        },
    ),
    replace(
      DistrustedDevices,
      "of",
      () =>
        function (this: DistrustedDevices) {
          return lists.get(this) ?? [];
        },
    ),
  );
}
