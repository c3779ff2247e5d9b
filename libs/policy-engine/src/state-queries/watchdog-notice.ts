/**
 * What a node is told that asks whether it may live on, and how its notice of a watchdog gets into
 * the log: as a transient attribute, which every version knows, and which ends with its life.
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
  /** Notice of this life; null: there is none. */
  readonly announcedMs: number | null;
}

/** Only a replica that has applied what a majority confirmed after the question may be asked. */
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

/** `session`: of the process that speaks. Null: the state says so already. */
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
  // The marker and its removal share a number, and each is written once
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
