/** The mutations (deliberate bugs) of SBD: each drops one rule of ADR 0030. See sbd-patches.ts. */
import type { Profile } from "./profile.ts";

export type SbdMutation =
  | "sbd-lease-not-awaited"
  | "sbd-watch-not-announced"
  | "sbd-failed-write-counts"
  | "sbd-message-not-rechecked"
  | "sbd-copy-trusted"
  | "sbd-one-write-is-enough"
  | "sbd-one-read-is-enough"
  | "sbd-read-never-expires"
  | "sbd-message-ignored"
  | "sbd-stop-disarms"
  | "sbd-needs-quorum"
  | "sbd-needs-disks"
  | "sbd-newer-copy-trusted"
  | "sbd-boots-listed-once"
  | "sbd-uncommitted-notice-counts"
  | "sbd-pending-notice-ignored"
  | "sbd-restart-clears-message"
  | "sbd-old-message-obeyed"
  | "sbd-wait-outlasts-reboot";

interface SbdFault {
  readonly fault: string;
  readonly profile: Profile;
  readonly twoNodes?: true;
  readonly sbd?: true;
}

export const SBD_FAULTS: Readonly<Record<SbdMutation, SbdFault>> = {
  "sbd-lease-not-awaited": {
    fault: "the gateway's success counts while the target has a lease",
    profile: "sbd",
  },
  "sbd-watch-not-announced": {
    fault: "a node lives on its mailbox, but its notice omits SBD",
    profile: "sbd",
  },
  "sbd-failed-write-counts": { fault: "the gateway ignores a failed write", profile: "sbd" },
  "sbd-message-not-rechecked": {
    fault: "the gateway does not read its message after the wait",
    profile: "sbd",
  },
  "sbd-copy-trusted": {
    fault: "the gateway does not check which boot claimed the slot",
    profile: "sbd",
  },
  "sbd-one-write-is-enough": {
    fault: "the gateway needs only the last of several disks",
    profile: "sbd",
  },
  "sbd-one-read-is-enough": {
    fault: "one clear mailbox of three keeps a node alive",
    profile: "sbd",
  },
  "sbd-read-never-expires": {
    fault: "a node that has lost its disks lives on its last read",
    profile: "sbd",
  },
  "sbd-message-ignored": { fault: "a node takes a message for a clear mailbox", profile: "sbd" },
  "sbd-stop-disarms": {
    fault: "a stop of the watchdog service disarms the watchdog",
    profile: "sbd",
  },
  "sbd-needs-quorum": {
    fault: "a clear mailbox does not keep a node without quorum alive",
    profile: "sbd",
  },
  "sbd-needs-disks": { fault: "a lease does not keep a node without disks alive", profile: "sbd" },
  "sbd-newer-copy-trusted": {
    fault: "the gateway does not check that the slot lists its own boot",
    profile: "outage",
    twoNodes: true,
    sbd: true,
  },
  "sbd-boots-listed-once": {
    fault: "a node does not add later boots to its slot",
    profile: "failover",
    twoNodes: true,
    sbd: true,
  },
  "sbd-uncommitted-notice-counts": {
    fault: "a node lives on disks that no committed notice names",
    profile: "sbd",
  },
  "sbd-pending-notice-ignored": {
    fault: "a node ignores the notice that it is publishing",
    profile: "sbd",
  },
  "sbd-restart-clears-message": {
    fault: "a restart of the watchdog service clears the mailbox",
    profile: "sbd",
  },
  "sbd-old-message-obeyed": {
    fault: "a node obeys a message for another boot",
    profile: "failover",
    twoNodes: true,
    sbd: true,
  },
  "sbd-wait-outlasts-reboot": {
    fault: "one of two nodes keeps waiting for SBD when its peer is back",
    profile: "fence",
    twoNodes: true,
    sbd: true,
  },
};
