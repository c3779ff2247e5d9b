/**
 * Whether a silence is the fault of the executors, or of the DC that does not get through to them.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import type { ExecutorLink } from "./executor-link.ts";
import type { Replica } from "@quorate/replica";

export interface ReachRules {
  readonly commandDeadTimeMs: number;
  readonly claimTimeoutMs: number;
  /** Progress within this time shows that a part of a node works. */
  readonly admitProgressMs: number;
}

export interface Reach {
  readonly replica: Replica;
  readonly report: MembershipReport;
  readonly leading: {
    readonly links: ReadonlyMap<NodeName, ExecutorLink>;
    readonly uncommandable: Map<NodeName, string>;
  };
  readonly rules: ReachRules;
}

/** How long an executor may be silent. */
export function timeoutFor(
  link: ExecutorLink,
  { commandDeadTimeMs, claimTimeoutMs }: ReachRules,
): number {
  return link.claimed ? commandDeadTimeMs : claimTimeoutMs;
}

/**
 * Members whose executors work, by what they tell themselves, but do not answer, if they are
 * several and most of the others: then it is this DC that does not get through, and to fence them
 * would end the cluster. Their silence is held against none of them, and counted again. Else
 * nobody.
 */
export function excuseUnreached(
  { replica, report, leading, rules }: Reach,
  nowMs: MonotonicMs,
): readonly NodeName[] {
  if (leading.uncommandable.size === 0) return [];
  const silent = report.peers.flatMap(({ node, state, majoritySuspects, progress }) => {
    const link = leading.links.get(node),
      age = progress?.executorAgeMs ?? null;
    const isBlocked = progress?.diskWaitMs !== undefined;
    const works =
      state === "alive" &&
      !majoritySuspects &&
      !isBlocked &&
      age !== null &&
      age <= rules.admitProgressMs;
    // Half the time counts, for what has one cause does not begin for all at once
    return works && link !== undefined && 2 * link.silentMs(nowMs) > timeoutFor(link, rules)
      ? [link]
      : [];
  });
  if (silent.length < 2 || 2 * silent.length <= replica.view.members.length - 1) return [];
  for (const link of silent) {
    link.excuse(Number.POSITIVE_INFINITY, nowMs);
    leading.uncommandable.delete(link.node);
  }
  return silent.map(({ node }) => node);
}
