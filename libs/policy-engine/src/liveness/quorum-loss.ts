/**
 * This node's own losses of quorum: how long it waits before it applies `no-quorum-policy`, and
 * which peers it has not reached since the last outage. An outage is a time in which nothing can be
 * committed, because no majority exchanges heartbeats, or elects a leader.
 * Source: decision "Suspects".
 */
import type { NodeName } from "@quorate/core";
import { isFencingEnabled } from "@quorate/fencing-gateway";
import type { MembershipReport } from "@quorate/membership";
import type { Replica } from "@quorate/replica";

/** How long a node that resumes from an announced pause waits for quorum without fencing. */
const UNFENCED_RESUME_MS = 2_000;

export interface QuorumWaitLimits {
  readonly toleranceMs: number;
  /** The time left of this node's announced pause. */
  readonly announcedMs: number;
  readonly deadTimeMs: number;
}

type PathFault = "link" | "bus to some" | "bus to most";

const NATS_LINK = "nats";

export class QuorumLoss {
  /** How long this process has run without quorum, or null while it has quorum. */
  #durationMs: number | null = null;
  /** How long this process has run with quorum but without a leader, or null if it knows one. */
  #leaderlessMs: number | null = null;
  /** The faults between running nodes that were seen during that time. */
  readonly #faults = new Set<PathFault>();
  #hadQuorum = false;
  /**
   * Switch ports recover seconds apart, and the bus later than the heartbeats. These are the peers
   * that some voter still misses, and those whose executors have not answered, with the time of the
   * records (liveness.ts) at which the outage ended.
   */
  readonly #unheard = new Map<NodeName, number>();
  readonly #unanswered = new Map<NodeName, number>();

  advance(elapsedMs: number): void {
    if (this.#durationMs !== null) this.#durationMs += elapsedMs;
    else if (this.#leaderlessMs !== null) this.#leaderlessMs += elapsedMs;
  }

  onLeaderLost(): void {
    this.#leaderlessMs ??= 0;
  }

  /** An election that takes less than `outageMs` is no outage, or every failover would wait. */
  onLeader({ peers }: Pick<MembershipReport, "peers">, nowMs: number, outageMs: number): void {
    const hasLinkFailed = this.#faults.has("link");
    // If the bus alone was split, and this node reached a majority, another side may have committed
    const wasSplit = this.#faults.size === 1 && this.#faults.has("bus to some");
    // Only a failed link explains a silence. Otherwise the silent node may be the former leader
    const affected = peers.filter(({ state }) => hasLinkFailed || state === "alive");
    if ((this.#leaderlessMs ?? 0) >= outageMs && !wasSplit) this.#endOutage(affected, nowMs);
    this.#leaderlessMs = null;
    this.#faults.clear();
  }

  #endOutage(peers: MembershipReport["peers"], nowMs: number): void {
    for (const { node } of peers) {
      if (!this.#unheard.has(node)) this.#unheard.set(node, nowMs);
      if (this.#hadQuorum) this.#unanswered.set(node, nowMs);
    }
  }

  /** A peer is awaited for `limitMs`. A further outage does not renew that time. */
  onReport({ connectedQuorum, peers }: MembershipReport, nowMs: number, limitMs: number): void {
    if (this.#leaderlessMs !== null) for (const fault of faultsOf(peers)) this.#faults.add(fault);
    if (!connectedQuorum) return void (this.#durationMs ??= 0);
    if (this.#durationMs !== null) this.#endOutage(peers, nowMs);
    const isOver = (sinceMs = Infinity): boolean => nowMs - sinceMs >= limitMs;
    for (const { node, mutual, suspectedBy, majoritySuspects } of peers) {
      // A single broken path can leave a peer suspected by a minority indefinitely
      const isMissed = isOver(this.#unheard.get(node)) ? majoritySuspects : true;
      if (!isMissed || (mutual && suspectedBy.length === 0)) this.#unheard.delete(node);
      if (isOver(this.#unanswered.get(node))) this.#unanswered.delete(node);
    }
    this.#durationMs = null;
    this.#hadQuorum = true;
  }

  onAnswer(node: NodeName): void {
    this.#unanswered.delete(node);
  }

  /** Returns when the outage ended, if it may still explain the node's symptom. */
  awaitedSinceMs(node: NodeName, isSilent: boolean): number | null {
    return this.#unheard.get(node) ?? (isSilent ? null : (this.#unanswered.get(node) ?? null));
  }

  /**
   * Measures the wait as the majority measures this node's silence, so that the node starts to stop
   * its resources no later than the majority declares it lost.
   */
  waitLeftMs({ cib }: Replica, limits: QuorumWaitLimits): number {
    if (this.#durationMs === null) return 0;
    const { toleranceMs, announcedMs, deadTimeMs } = limits;
    const silentMs = this.#durationMs + deadTimeMs;
    if (isFencingEnabled(cib.root)) return Math.max(toleranceMs - silentMs, announcedMs);
    // Without fencing, a resource may run twice until this node stops its copy, so keep the wait
    // short. The majority may time an announced pause differently.
    const resumeMs = Math.min(announcedMs, UNFENCED_RESUME_MS - silentMs);
    return Math.max(toleranceMs - silentMs, resumeMs, 0);
  }
}

function faultsOf(peers: MembershipReport["peers"]): readonly PathFault[] {
  const alive = peers.filter(({ state }) => state === "alive");
  const failed = alive
    .flatMap(({ links }) => links)
    .filter(({ up, silentMs }) => !up && silentMs !== null);
  const busCuts = failed.filter(({ link }) => link === NATS_LINK).length;
  const hasMajority = 2 * (alive.length - busCuts + 1) > peers.length + 1;
  const bus: PathFault = hasMajority ? "bus to some" : "bus to most";
  return [...(failed.length > busCuts ? ["link" as const] : []), ...(busCuts > 0 ? [bus] : [])];
}
