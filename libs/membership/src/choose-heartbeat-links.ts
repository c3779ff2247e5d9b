/**
 * Decides on which links each round of heartbeats is sent. A heartbeat over NATS is expensive,
 * because it wakes every node and every nats-server. NATS is therefore only a backup link: while
 * all peers are reachable on another link, NATS carries only every second periodic heartbeat. Pure.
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

  /** Records that the backup links have just skipped a heartbeat. */
  markSkipped(): void {
    for (const sent of this.#sent.values()) sent.isLeftOut = true;
  }

  /**
   * True if this backup link may skip a heartbeat. That requires that the heartbeats of every
   * reachable peer also arrive on a main link.
   */
  #canLeaveOut(link: LinkName, peers: readonly Peer[], nowMs: MonotonicMs): boolean {
    if (!this.#spare.includes(link)) return false;
    const sinceMs = nowMs - this.#heardMs;
    return peers.every((peer) => !peer.heard || peer.isReceivedOutside(this.#spare, sinceMs));
  }
}
