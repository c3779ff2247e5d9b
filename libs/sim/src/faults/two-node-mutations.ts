/** The mutations (deliberate bugs) of two-node mode: each drops one rule of ADR 0029. */
import {
  LeaseQuorum,
  PeerVote,
  PeerWait,
  RaftDriver,
  SoleVoterStart,
  Takeover,
  TwoNodeMode,
} from "@quorate/policy-engine";
import type { FencingOptions } from "../world/fence-devices.ts";
import { type Undo, pin, replace } from "./patch-methods.ts";
import type { Profile } from "./profile.ts";

export type TwoNodeMutation =
  | "unmarked-node-takes-over"
  | "peer-not-awaited"
  | "no-race-delay"
  | "off-does-not-end-wait"
  | "takeover-after-failure"
  | "survivor-stops-resources"
  | "survivor-has-no-lease"
  | "leaver-keeps-vote"
  | "decided-fencing-waits"
  | "absent-learner-promoted"
  | "sole-voter-does-not-listen"
  | "stale-sole-voter-leads";

interface TwoNodeFault {
  readonly fault: string;
  readonly profile: Profile;
  readonly fencing?: FencingOptions;
  readonly twoNodes: true;
  readonly patch: () => Undo;
}

export const TWO_NODE_FAULTS: Readonly<Record<TwoNodeMutation, TwoNodeFault>> = {
  "unmarked-node-takes-over": {
    fault: "a node that has just booted may fence its peer",
    profile: "failover",
    twoNodes: true,
    patch: () => replace(Takeover, "isEligible", () => () => true),
  },
  "peer-not-awaited": {
    fault: "one of two nodes fences the other without waiting",
    profile: "pauses",
    twoNodes: true,
    patch: () =>
      replace(
        PeerWait,
        "suspect",
        (original) =>
          function (this: PeerWait, ...query) {
            return { ...original.apply(this, query), leftMs: 0 };
          },
      ),
  },
  "no-race-delay": {
    fault: "the node with less at stake waits no longer than its peer",
    profile: "failover",
    twoNodes: true,
    patch: () =>
      replace(
        PeerWait,
        "suspect",
        (original) =>
          function (this: PeerWait, node, _delayMs, nowMs) {
            return original.call(this, node, 0, nowMs);
          },
      ),
  },
  "off-does-not-end-wait": {
    fault: "one of two nodes keeps waiting for a peer that is shown as off",
    profile: "failover",
    twoNodes: true,
    patch: () => replace(PeerWait, "end", () => () => {}),
  },
  "takeover-after-failure": {
    fault: "a failed fencing lets one of two nodes continue alone",
    profile: "failover",
    twoNodes: true,
    patch: () =>
      replace(
        Takeover,
        "onFenceReply",
        (original) =>
          function (this: Takeover, reply, time) {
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
    patch: () => replace(PeerWait, "endSilence", () => () => {}),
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
    patch: () =>
      replace(
        RaftDriver,
        "step",
        (original) =>
          function (this: RaftDriver, inputs) {
            return original.call(
              this,
              inputs.filter(({ kind }) => kind !== "doubt"),
            );
          },
      ),
  },
};
