/**
 * Answers a watchdog's lease query from the replica, and builds the command that publishes the
 * watchdog's notice. A notice is the node's promise to reset itself within a given time. The notice
 * is stored as a transient attribute, so every Quorate version replicates it and a reboot clears
 * it.
 */
import {
  WATCHDOG_ATTRIBUTE,
  disarmingText,
  noticeOf,
  noticeText,
  parseSbdWatch,
  sbdWatchText,
} from "@quorate/cib";
import type { BootId, NodeName, WallMs } from "@quorate/core";
import {
  type LeaseBounds,
  type LeaseStatus,
  type SbdAnswer,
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

export interface WatchdogView extends LeaseBounds, SbdAnswer {
  /** Without it, a watchdog service of 0.8.0 names no SBD devices in its notice. */
  readonly acceptsSbd: true;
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
  const sbd = notice?.bootId === bootId ? notice.sbd : undefined;
  return {
    standing: leaseStatusOf(replica, { node, bootId }),
    announcedMs,
    ...leaseBounds(replica.cib.root),
    acceptsSbd: true,
    ...(sbd === undefined ? {} : { announcedSbd: sbdWatchText(sbd) }),
  };
}

/** Returns the last known boot of each node. */
export function knownBoots({ nodes }: Replica): readonly BootId[] {
  return [...nodes.values()].flatMap(({ bootId }) => bootId ?? []);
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
  const { sbd } = noticeRequest;
  // Never record a notice without its SBD part, because the watchdog alone would then be trusted
  if (sbd !== undefined && parseSbdWatch(sbd) === null) return null;
  // The first queries of a restarted service name no notice. The device is still armed, and without
  // the notice SBD could not fence the node
  const isRestart = noticeRequest.number === 0;
  if (isRestart && watchdogView(replica, boot).announcedSbd !== undefined) return null;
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
  { resetsWithinMs, isDisarming, sbd: sbdText = "" }: WatchdogNoticeRequest,
  bootId: BootId,
): string | null {
  const sbd = parseSbdWatch(sbdText);
  if (resetsWithinMs !== null)
    return noticeText({ bootId, resetsWithinMs, ...(sbd === null ? {} : { sbd }) });
  return isDisarming === true ? disarmingText(bootId) : null;
}
