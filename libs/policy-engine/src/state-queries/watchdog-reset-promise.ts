/**
 * Answers a watchdog's lease query from the replica, and builds the command that publishes the
 * watchdog's notice. A notice is the node's promise to reset itself within a given time. The notice
 * is stored as a transient attribute, so every Quorate version replicates it and a reboot clears
 * it.
 */
import { WATCHDOG_ATTRIBUTE, disarmingText, noticeOf, noticeText } from "@quorate/cib";
import type { BootId, NodeName, WallMs } from "@quorate/core";
import {
  type LeaseBounds,
  type LeaseStatus,
  type WatchdogNoticeRequest,
  leaseBounds,
} from "@quorate/watchdog";
import {
  type Command,
  type Replica,
  hasFenceIntent,
  nodeState,
  transientAttributes,
} from "@quorate/replica";

export interface NodeBoot {
  readonly node: NodeName;
  readonly bootId: BootId;
}

export interface WatchdogView extends LeaseBounds {
  readonly standing: LeaseStatus;
  /**
   * The time within which the watchdog has promised to reset the node, or null if the watchdog has
   * made no promise in this boot.
   */
  readonly announcedMs: number | null;
}

/**
 * Returns the node's status for its watchdog. The replica must be up to date, so call this only
 * after a linearizable read, or after a majority has granted the lease (lease-quorum.ts).
 */
export function watchdogView(replica: Replica, { node, bootId }: NodeBoot): WatchdogView {
  const notice = noticeOf(replica.cib.root, node);
  const announcedMs = notice?.bootId === bootId ? notice.resetsWithinMs : null;
  return {
    standing: leaseStatusOf(replica, { node, bootId }),
    announcedMs,
    ...leaseBounds(replica.cib.root),
  };
}

function leaseStatusOf(replica: Replica, { node, bootId }: NodeBoot): LeaseStatus {
  if (hasFenceIntent(replica, { node, bootId })) return "sentenced";
  const record = replica.nodes.get(node);
  if (record?.bootId !== bootId) return "out";
  const { condition } = record;
  return condition === "member" || condition === "left" ? condition : "out";
}

/**
 * Returns the command that writes the watchdog's notice (its promise to reset), or null if no write
 * is needed. `session` identifies the watchdog process.
 */
export function watchdogNotice(
  replica: Replica,
  boot: NodeBoot,
  about: {
    readonly session: string;
    readonly noticeRequest: WatchdogNoticeRequest;
    readonly atMs: WallMs;
  },
): Extract<Command, { kind: "attribute" }> | null {
  const { node, bootId } = boot;
  const { session, noticeRequest, atMs } = about;
  const standing = leaseStatusOf(replica, boot);
  if (standing !== "member" && standing !== "left") return null;
  const state = nodeState(replica.cib, node);
  const present = state === null ? null : transientAttributes(state).get(WATCHDOG_ATTRIBUTE);
  const value = attributeValue(noticeRequest, bootId);
  if ((present ?? null) === value) return null;
  // Setting and later removing the "disarming" marker use the same `noticeRequest.number`, so add a
  // suffix to keep the two request ids different
  const step = noticeRequest.isDisarming === true ? "/disarming" : "";
  const requestId = `watchdog/${bootId}/${session}/${noticeRequest.number}${step}`;
  return { kind: "attribute", atMs, requestId, node, name: WATCHDOG_ATTRIBUTE, value };
}

function attributeValue(
  { resetsWithinMs, isDisarming }: WatchdogNoticeRequest,
  bootId: BootId,
): string | null {
  if (resetsWithinMs !== null) return noticeText({ bootId, resetsWithinMs });
  return isDisarming === true ? disarmingText(bootId) : null;
}
