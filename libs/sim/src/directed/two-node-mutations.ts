/** The directed mutations of two-node mode: each drops one rule of ADR 0029 or ADR 0030. */
import type { MembershipReport } from "@quorate/membership";
import {
  DistrustedDevices,
  LeaseQuorum,
  Liveness,
  PeerStores,
  RaceDelay,
  PeerFailover,
} from "@quorate/policy-engine";
import { type Undo, pin, replace, together } from "../faults/patch-methods.ts";
import { SbdDisks } from "../world/sbd-disks.ts";
import { type DirectedMutation, STILL_RUNS } from "./directed-mutation.ts";
import * as scenarios from "./two-node-scenarios.ts";

const NO_PEER_FAILOVER = /n1 does not continue alone/;

export const TWO_NODE_MUTATIONS: readonly DirectedMutation[] = [
  {
    name: "delay-not-restarted",
    fault: "the race delay does not start again after a failed fencing",
    patch: () => replace(RaceDelay, "postpone", () => () => {}),
    scenario: scenarios.failFencingOfYieldingNode,
    want: /^n2 fences again without its delay/,
  },
  {
    name: "leaderless-peer-not-fenced",
    fault: "a peer that sends heartbeats is never fenced, although no leader can be elected",
    patch: () =>
      replace(Liveness, "setPair", (original) => {
        return function (this: Liveness, peer) {
          original.call(this, peer, true);
        };
      }),
    scenario: scenarios.killPolicyEngineOfPeer,
    want: NO_PEER_FAILOVER,
  },
  {
    name: "confirmation-ignored",
    fault: "an administrator's confirmation does not replace the fence device",
    patch: () => replace(PeerFailover, "confirm", () => () => false),
    scenario: scenarios.confirmFencing,
    want: NO_PEER_FAILOVER,
  },
  {
    name: "fenced-peer-not-heard",
    fault: "a peer failover ignores the heartbeats of a peer that a device reports as off",
    patch: ignoreHeartbeatsWhileFencing,
    scenario: scenarios.fenceMiswiredPeer,
    want: STILL_RUNS,
  },
  {
    name: "distrust-not-committed",
    fault: "a device that reported the running peer as off is never added to the log",
    patch: () => replace(DistrustedDevices, "unreported", () => () => []),
    scenario: scenarios.fenceMiswiredPeer,
    want: /the device is not reported/,
  },
  {
    name: "dc-ignores-local-distrust",
    fault: "a DC uses a device that its node distrusts, until that is committed",
    patch: () => replace(DistrustedDevices, "ofNode", () => () => []),
    scenario: scenarios.resumeFencingOfMiswiredPeer,
    want: STILL_RUNS,
  },
  {
    name: "sbd-node-confirms-own-lease",
    fault: "one of two nodes renews its own lease, although it watches SBD devices",
    patch: () => replace(LeaseQuorum, "mayGrantAlone", () => () => true),
    scenario: scenarios.splitWhilePeerLacksDisks,
    want: STILL_RUNS,
  },
  {
    name: "lease-granted-while-fencing",
    fault: "one of two nodes grants a watchdog lease to the peer that it is fencing",
    patch: () =>
      replace(LeaseQuorum, "receive", (original) => {
        return function (this: LeaseQuorum, packet, send) {
          const undo = pin(PeerFailover, "ignoresPeer", false);
          original.call(this, packet, send);
          undo();
        };
      }),
    scenario: scenarios.healLinkDuringSbdWait,
    want: STILL_RUNS,
  },
  {
    name: "sbd-status-is-off",
    fault: "an SBD device answers a status query with off",
    patch: () =>
      replace(SbdDisks, "drive", (original) => {
        return function (this: SbdDisks, run, gateway, onResult) {
          return original.call(this, run, gateway, (result) => {
            const isStatus = run.action === "status" && result.kind === "done";
            onResult(isStatus ? { ...result, powered: false } : result);
          });
        };
      }),
    scenario: scenarios.splitBrieflyWithSbd,
    want: /^invariant 10: n\d fences n\d after/,
  },
  {
    name: "sbd-wait-ends-for-any-store",
    fault: "one of two nodes ends the SBD wait when its peer is back with another store",
    patch: () => replace(PeerStores, "of", () => () => "known"),
    scenario: scenarios.replacePeerDuringSbdWait,
    want: /^a new boot with another store ends/,
  },
];

/**
 * While a peer failover fences the peer, its last membership report shows the peer as suspected.
 */
function ignoreHeartbeatsWhileFencing(): Undo {
  const reports = new WeakMap<PeerFailover, MembershipReport>();
  return together(
    replace(PeerFailover, "onReport", (original) => {
      return function (this: PeerFailover, report, nowMs) {
        reports.set(this, report);
        original.call(this, report, nowMs);
      };
    }),
    replace(PeerFailover, "advance", (original) => {
      return function (this: PeerFailover, ...input) {
        const peer = this.ignoresPeer ? reports.get(this)?.peers[0] : undefined;
        if (peer === undefined) return original.apply(this, input);
        const { state } = peer;
        Object.assign(peer, { state: "suspected" });
        original.apply(this, input);
        Object.assign(peer, { state });
      };
    }),
  );
}
