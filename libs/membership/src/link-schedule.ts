/**
 * Decides on which links each heartbeat round is sent. A heartbeat over NATS wakes every node and
 * every nats-server. NATS is therefore only a backup link: while all peers are reachable on another
 * link, it carries only every second regular round. Pure.
 */
import type { MonotonicMs } from "@quorate/core";
import { MISSING_INTERVALS, type Peer } from "./peer.ts";
import type { LinkName, MembershipConfig } from "./types.ts";

export interface Round {
  /** True for a periodic round, false for an extra round triggered by a state change. */
  readonly isRegular: boolean;
  readonly peers: readonly Peer[];
  readonly nowMs: MonotonicMs;
}

interface Sent {
  /** Number of heartbeats sent on the link. */
  count: number;
  isLeftOut: boolean;
}

/** Each link must carry at least this many heartbeats per dead time. */
const BEATS_IN_DEAD_TIME = 3;

export class LinkSchedule {
  readonly #spare: readonly LinkName[];
  readonly #heardMs: number;
  readonly #sent = new Map<LinkName, Sent>();

  constructor({ spareLinks = [], beatIntervalMs, deadTimeMs }: MembershipConfig) {
    const isOften = deadTimeMs >= BEATS_IN_DEAD_TIME * 2 * beatIntervalMs;
    this.#spare = isOften ? spareLinks : [];
    this.#heardMs = MISSING_INTERVALS * beatIntervalMs;
  }

  /**
   * Returns the `linkSequence` for this round's heartbeat on the link, or null to skip the link.
   */
  next(link: LinkName, { isRegular, peers, nowMs }: Round): number | null {
    const sent = this.#sent.get(link) ?? { count: 0, isLeftOut: false };
    this.#sent.set(link, sent);
    sent.isLeftOut = isRegular && !sent.isLeftOut && this.#canLeaveOut(link, peers, nowMs);
    if (sent.isLeftOut) return null;
    sent.count += 1;
    return sent.count;
  }

  /**
   * True if this backup link may skip a round: every reachable peer's heartbeats must also arrive
   * on a main link. No such peer may be older than 0.3.0, because it would count the skipped
   * heartbeats as lost.
   */
  #canLeaveOut(link: LinkName, peers: readonly Peer[], nowMs: MonotonicMs): boolean {
    if (!this.#spare.includes(link)) return false;
    const sinceMs = nowMs - this.#heardMs;
    return peers.every(
      (peer) =>
        !peer.heard ||
        (peer.latest?.linkSequence !== undefined && peer.isReceivedOutside(this.#spare, sinceMs)),
    );
  }
}
