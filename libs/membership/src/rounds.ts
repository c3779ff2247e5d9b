/**
 * On which links a round of beats goes. Over the bus each beat wakes every node and every
 * nats-server, so while all peers are heard in another way, every second regular round leaves it
 * out. Pure.
 */
import type { MonotonicMs } from "@quorate/core";
import { MISSING_INTERVALS, type Peer } from "./peer.ts";
import type { LinkName, MembershipConfig } from "./types.ts";

export interface Round {
  /** Not one that leaves at once because something has changed. */
  readonly isRegular: boolean;
  readonly peers: readonly Peer[];
  readonly nowMs: MonotonicMs;
}

interface Sent {
  /** Beats so far. */
  count: number;
  isLeftOut: boolean;
}

/** A peer must get this many beats in the dead time, whatever link they come on. */
const BEATS_IN_DEAD_TIME = 3;

export class Rounds {
  readonly #spare: readonly LinkName[];
  readonly #heardMs: number;
  readonly #sent = new Map<LinkName, Sent>();

  constructor({ spareLinks = [], beatIntervalMs, deadTimeMs }: MembershipConfig) {
    const isOften = deadTimeMs >= BEATS_IN_DEAD_TIME * 2 * beatIntervalMs;
    this.#spare = isOften ? spareLinks : [];
    this.#heardMs = MISSING_INTERVALS * beatIntervalMs;
  }

  /** The number of the beat that goes on this link now; null: none does. */
  next(link: LinkName, { isRegular, peers, nowMs }: Round): number | null {
    const sent = this.#sent.get(link) ?? { count: 0, isLeftOut: false };
    this.#sent.set(link, sent);
    sent.isLeftOut = isRegular && !sent.isLeftOut && this.#canLeaveOut(link, peers, nowMs);
    if (sent.isLeftOut) return null;
    sent.count += 1;
    return sent.count;
  }

  /** Peers before 0.3.0 do not count per link, and would take skipped heartbeats for lost. */
  #canLeaveOut(link: LinkName, peers: readonly Peer[], nowMs: MonotonicMs): boolean {
    if (!this.#spare.includes(link)) return false;
    const sinceMs = nowMs - this.#heardMs;
    return peers.every(
      (peer) =>
        !peer.heard ||
        (peer.latest?.linkSequence !== undefined && peer.isHeardBeside(this.#spare, sinceMs)),
    );
  }
}
