/**
 * Answers a watchdog's lease query from the replica, and builds the command that publishes its
 * notice. A notice is the node's promise to reset within a given time. It is stored as a transient
 * attribute, so every version replicates it and a reboot clears it.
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
   * The time within which this boot's watchdog has promised to reset the node, or null if it has
   * made no promise.
   */
  readonly announcedMs: number | null;
}

/** The replica must be up to date: call this only after a linearizable read or a lease quorum. */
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
  // The "disarming" marker and its later removal have the same number, so they need different
  // request ids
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
