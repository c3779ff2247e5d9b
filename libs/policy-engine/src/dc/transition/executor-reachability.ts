/** Decides whether silent executors have failed, or whether this DC cannot reach them. */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import type { ExecutorLink } from "./executor-link.ts";
import type { Replica } from "@quorate/replica";

export interface ReachRules {
  readonly commandDeadTimeMs: number;
  readonly claimTimeoutMs: number;
  /** A service counts as healthy if it has reported progress within this time. */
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

/** Returns how long the executor may stay silent. */
export function timeoutFor(
  link: ExecutorLink,
  { commandDeadTimeMs, claimTimeoutMs }: ReachRules,
): number {
  return link.claimed ? commandDeadTimeMs : claimTimeoutMs;
}

/**
 * Detects that this DC, rather than the executors, is at fault: at least two executors, and a
 * majority of the other members, report progress but do not answer this DC. Fencing those nodes
 * would destroy the cluster, so this function resets their silence timers and returns the nodes.
 * Otherwise it returns an empty list.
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
    // Use half the timeout, because one fault does not silence all executors at the same moment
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
