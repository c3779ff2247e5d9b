/**
 * Mutations are deliberate bugs that test the checkers, which must detect each bug. `profile` is
 * the fault profile that exposes the bug soonest.
 */
import type { FencingOptions } from "../world/fence-devices.ts";
import type { Undo } from "./patch-methods.ts";
import type { Profile } from "./profile.ts";
import { SBD_FAULTS, type SbdMutation } from "./sbd-mutations.ts";
import { LOOK_FAULTS, type LookMutation } from "./look-mutations.ts";
import { MANUAL_WORK_FAULTS, type ManualWorkMutation } from "./manual-work-mutations.ts";
import { NETWORK_FAULTS, type NetworkMutation } from "./network-mutations.ts";
import { RETRY_FAULTS, type RetryMutation } from "./retry-mutations.ts";
import { SITE_FAULTS, type SiteMutation } from "./site-mutations.ts";
import { TWO_NODE_FAULTS, type TwoNodeMutation } from "./two-node-mutations.ts";

interface Fault {
  readonly fault: string;
  /** Null if each seed draws its own profile. */
  readonly profile: Profile | null;
  readonly fencing?: FencingOptions;
  /** True if the bug shows only in a cluster of two. */
  readonly twoNodes?: true;
  /** True if the bug needs SBD in a profile other than `sbd`. */
  readonly sbd?: true;
  /** Set if the bug shows only with sites as the workload, or only with one kind of site. */
  readonly sites?: true | "pairs" | "disks" | "retries" | "networks" | "lying";
  /** Injects the bug, unless method-mutations.ts or the simulated world does. */
  readonly patch?: () => Undo;
}

export type Mutation =
  | TwoNodeMutation
  | SbdMutation
  | SiteMutation
  | ManualWorkMutation
  | LookMutation
  | NetworkMutation
  | RetryMutation
  | "vote-not-synced"
  | "stale-term-obeyed"
  | "fence-timeout-is-success"
  | "failure-is-success"
  | "command-believed"
  | "unread-status-is-off"
  | "one-supply-is-enough"
  | "fenced-is-off"
  | "start-before-claim"
  | "view-by-minority"
  | "transition-first"
  | "voters-from-list"
  | "any-store-votes"
  | "old-store-votes"
  | "damage-unnoticed"
  | "synced-too-early"
  | "refused-write-ignored"
  | "engine-answers-early"
  | "engine-loses-input"
  | "executor-answers-early"
  | "executor-loses-input"
  | "gateway-answers-early"
  | "silence-is-success"
  | "roster-not-read"
  | "cursor-before-delivery"
  | "only-new-events-told"
  | "snapshot-without-members"
  | "snapshot-incomplete"
  | "watchdog-counted-early"
  | "bad-config-ends-service"
  | "tolerance-ignored"
  | "tolerance-never-ends"
  | "quorum-not-awaited"
  | "outage-suspicion-counts"
  | "disk-wait-is-hang"
  | "announcement-ignored"
  | "power-not-checked"
  | "any-status-is-off"
  | "power-checks-unbounded"
  | "power-check-is-fencing"
  | "power-check-not-aborted"
  | "command-waits-in-pause"
  | "order-waits-in-pause"
  | "stale-suspicion-counts"
  | "unclaimed-node-ignored"
  | "device-not-retried"
  | "lease-ignores-tolerance"
  | "lease-outlasts-notice"
  | "lease-needs-leader"
  | "lease-without-majority"
  | "ticks-pile-up"
  | "expiry-erases-renewal"
  | "successor-not-awaited"
  | "isolated-node-accuses"
  | "plan-skips-suspect"
  | "no-proxy-heartbeats"
  | "hang-not-detected"
  | "restart-not-announced"
  | "problem-never-ends"
  | "problem-not-announced"
  | "devices-not-checked"
  | "network-file-stale"
  | "cib-change-not-admitted";

const FAULTS: Readonly<Record<Mutation, Fault>> = {
  "vote-not-synced": {
    fault: "a vote is sent before it is on disk",
    profile: "elections",
  },
  "stale-term-obeyed": {
    fault: "an executor obeys an authority that is older than the one it knows",
    profile: "deposed",
  },
  "fence-timeout-is-success": {
    fault: "a fence device timeout counts as success",
    profile: "fence",
  },
  "failure-is-success": {
    fault: "any exit of a fence agent counts as success",
    profile: "fence",
    fencing: { fault: "login" },
  },
  "command-believed": {
    fault: "a power command is not verified with a status read",
    profile: "fence",
    fencing: { fault: "idle" },
  },
  "unread-status-is-off": {
    fault: "a status that cannot be read counts as off",
    profile: "fence",
    fencing: { fault: "garbage" },
  },
  "one-supply-is-enough": {
    fault: "only one of a node's two power supplies is switched off",
    profile: "fence",
    fencing: { layout: "pair" },
  },
  "fenced-is-off": {
    fault: "heartbeats from a fenced node are ignored",
    profile: "fence",
    fencing: { fault: "crossed" },
  },
  "start-before-claim": {
    fault: "the DC commands executors that did not answer its claim",
    profile: "fence",
  },
  "view-by-minority": {
    fault: "a minority's suspicion removes a node from the view",
    profile: "mixed",
  },
  "transition-first": {
    fault: "no decision is made while any agent is running",
    profile: "slow",
  },
  "voters-from-list": {
    fault: "a node takes the voters from its configuration file",
    profile: "mixed",
  },
  "any-store-votes": {
    fault: "votes count by node name, without checking the store id",
    profile: "members",
  },
  "old-store-votes": {
    fault: "a store restored from a backup votes immediately",
    profile: "backups",
  },
  "damage-unnoticed": {
    fault: "a store does not compare checksums",
    profile: "members",
  },
  "synced-too-early": {
    fault: "a write counts as synced while a power cut can still undo it",
    profile: "power",
  },
  "refused-write-ignored": {
    fault: "a policy-engine ignores a failed write",
    profile: "disks",
  },
  "engine-answers-early": {
    fault: "the loop of the policy-engine does not wait for the disk",
    profile: "power",
  },
  "engine-loses-input": {
    fault: "the policy-engine drops inputs that arrive during a write",
    profile: "disks",
  },
  "executor-answers-early": {
    fault: "the loop of the executor does not wait for the disk",
    profile: "power",
  },
  "executor-loses-input": {
    fault: "the executor drops inputs that arrive during a write",
    profile: "disks",
  },
  "gateway-answers-early": {
    fault: "the loop of the fencing-gateway does not wait for the disk",
    profile: "fence",
  },
  "silence-is-success": {
    fault: "a fencing-gateway timeout counts as success",
    profile: "fence",
  },
  "roster-not-read": {
    fault: "membership does not reload the list of voters",
    profile: "members",
  },
  "cursor-before-delivery": {
    fault: "the cursor is committed before the event is delivered",
    profile: "mail",
  },
  "only-new-events-told": {
    fault: "a notifier that takes over skips undelivered events",
    profile: "mail",
  },
  "snapshot-without-members": {
    fault: "a snapshot omits the member list",
    profile: "members",
  },
  "snapshot-incomplete": {
    fault: "a snapshot omits the fenced boot ids",
    profile: "fence",
  },
  "watchdog-counted-early": {
    fault: "the DC waits for only a third of a watchdog's reset time",
    profile: "watchdog",
  },
  "bad-config-ends-service": {
    fault: "a service with an invalid configuration does not fall back to the last good one",
    profile: "mixed",
  },
  "tolerance-ignored": {
    fault: "a silent node is lost without regard to pause-tolerance",
    profile: "pauses",
  },
  "tolerance-never-ends": {
    fault: "a silent node that has power is waited for without end",
    profile: "suspects",
  },
  "quorum-not-awaited": {
    fault: "a node without quorum stops its resources at once",
    profile: "outage",
  },
  "outage-suspicion-counts": {
    fault: "suspicions from a total outage count once quorum is back",
    profile: "outage",
  },
  "disk-wait-is-hang": {
    fault: "an executor that waits for its disk counts as hung",
    profile: "stalls",
  },
  "announcement-ignored": {
    fault: "an announced pause is not waited for",
    profile: "pauses",
  },
  "power-not-checked": {
    fault: "the DC does not ask whether a suspect has power",
    profile: "suspects",
  },
  "any-status-is-off": {
    fault: "any answer to a power check ends the wait",
    profile: "pauses",
  },
  "power-checks-unbounded": {
    fault: "power checks follow each other without a pause",
    profile: "suspects",
  },
  "power-check-is-fencing": {
    fault: "a suspect that its device shows as off is not switched off",
    profile: "suspects",
  },
  "power-check-not-aborted": {
    fault: "a power check continues during a fencing on the same device",
    profile: "suspects",
  },
  "command-waits-in-pause": {
    fault: "commands are sent to a machine that may be paused",
    profile: "pauses",
  },
  "order-waits-in-pause": {
    fault: "an order to cut power is sent to a gateway that may be paused",
    profile: "suspects",
    fencing: { layout: "each" },
  },
  "stale-suspicion-counts": {
    fault: "suspicions that were buffered during a pause still count",
    profile: "pauses",
  },
  "unclaimed-node-ignored": {
    fault: "a new DC starts what the previous one may have sent to a paused node",
    profile: "pauses",
  },
  "device-not-retried": {
    fault: "a fence device that failed stays banned",
    profile: "pauses",
  },
  "lease-ignores-tolerance": {
    fault: "the watchdog's lease does not follow pause-tolerance",
    profile: "watchdog",
  },
  "lease-outlasts-notice": {
    fault: "a watchdog uses a longer lease that the log does not hold",
    profile: "watchdog",
  },
  "lease-needs-leader": {
    fault: "only a read through the leader renews a watchdog's lease",
    profile: "watchdog",
  },
  "lease-without-majority": {
    fault: "a node renews its watchdog's lease without asking the voters",
    profile: "watchdog",
  },
  "ticks-pile-up": {
    fault: "ticks are not coalesced while a loop waits for its disk",
    profile: "stalls",
  },
  "expiry-erases-renewal": {
    fault: "the removal of an expired pause announcement erases its renewal",
    profile: "pauses",
  },
  "successor-not-awaited": {
    fault: "the DC gives up an unreachable node before another node can take over",
    profile: null,
  },
  "isolated-node-accuses": {
    fault: "an isolated node accuses the peers that reconnect last",
    profile: "outage",
  },
  "plan-skips-suspect": {
    fault: "without rule 1, a transition skips the stops and probes that it needs on a suspect",
    profile: "pauses",
  },
  "no-proxy-heartbeats": {
    fault: "the policy engine sends no heartbeats while membership is down",
    profile: "daemons",
  },
  "hang-not-detected": {
    fault: "proxy heartbeats start only when membership exits, not when it hangs",
    profile: "daemons",
  },
  "restart-not-announced": {
    fault: "membership restarts without announcing a pause",
    profile: "daemons",
  },
  "problem-never-ends": {
    fault: "a node keeps reporting a problem that is over",
    profile: "daemons",
  },
  "problem-not-announced": {
    fault: "the DC raises no event for a node's problem",
    profile: "daemons",
  },
  "devices-not-checked": { fault: "the DC never checks the fence devices", profile: "daemons" },
  "network-file-stale": {
    fault: "the cluster's addresses are not written to a node's file",
    profile: "daemons",
  },
  "cib-change-not-admitted": { fault: "a CIB change skips admission", profile: "daemons" },
  ...SBD_FAULTS,
  ...TWO_NODE_FAULTS,
  ...SITE_FAULTS,
  ...MANUAL_WORK_FAULTS,
  ...LOOK_FAULTS,
  ...NETWORK_FAULTS,
  ...RETRY_FAULTS,
};

export const MUTATIONS: readonly Mutation[] = Object.keys(FAULTS) as Mutation[];

export function faultOf(mutation: Mutation): Fault {
  return FAULTS[mutation];
}
