/** The directed mutations of the rules for pauses and outages. */
import { Isolation, Peer } from "@quorate/membership";
import { LivenessClock } from "@quorate/policy-engine";
import { withoutTolerance } from "../faults/liveness-patches.ts";
import { type Undo, pin, replace } from "../faults/patch-methods.ts";
import type { DirectedMutation } from "./directed-mutation.ts";
import {
  beginOutageDuringProxyHeartbeats,
  endOutagesAtDeadTime,
  hangMembershipOfDc,
  restartMembershipInOutage,
  restartOthersDuringPause,
} from "./pause-scenarios.ts";

export const PAUSE_MUTATIONS: readonly DirectedMutation[] = [
  {
    name: "new-process-accuses",
    fault: "a membership service that starts during an outage does not count as isolated",
    patch: ignoreGapBeforeFirstHeartbeat,
    scenario: restartMembershipInOutage,
    want: /^invariant 10: n1 was isolated in a total outage, but accuses n3/,
  },
  {
    name: "accuses-during-outage",
    fault: "an isolated node accuses the peer whose dead time expires first",
    patch: () => replace(Isolation, "explainsSilence", () => () => false),
    scenario: endOutagesAtDeadTime,
    want: /^invariant 10: .* a total outage/,
  },
  {
    name: "proxied-peer-accused",
    fault: "a peer that sent proxy heartbeats until an outage is not excused afterwards",
    patch: () =>
      replace(Peer, "fellSilentSince", (original) => {
        return function (this: Peer, sinceMs) {
          const isDirect = this.latest === null || this.isReceivedOutside([], sinceMs);
          return isDirect && original.call(this, sinceMs);
        };
      }),
    scenario: beginOutageDuringProxyHeartbeats,
    want: /^invariant 10: n\d was isolated in a total outage, but accuses n3/,
  },
  {
    name: "old-report-counts",
    fault: "a DC declares a member lost on a membership report of any age",
    patch: () => pin(LivenessClock, "isReportCurrent", true),
    scenario: hangMembershipOfDc,
    want: /^view by minority: n\d was declared lost/,
  },
  {
    name: "unseen-member-not-awaited",
    fault: "a restarted DC ignores pause-tolerance for a member that it has not seen",
    patch: () => withoutTolerance(({ bootId }) => bootId === null),
    scenario: restartOthersDuringPause,
    want: /^invariant 10: n3 is declared lost \(not seen within/,
  },
];

function ignoreGapBeforeFirstHeartbeat(): Undo {
  const heard = new WeakSet<Isolation>();
  return replace(Isolation, "onHeard", (original) => {
    return function (this: Isolation, peers, nowMs) {
      // Time for which the process was paused does not count as isolation
      if (!heard.has(this)) this.tick(Number.POSITIVE_INFINITY, nowMs);
      heard.add(this);
      original.call(this, peers, nowMs);
    };
  });
}
