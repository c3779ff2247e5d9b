/**
 * Detects periods in which this node received no heartbeats from any peer. The fault was then
 * probably this node's own link or the switch, so the silence says nothing about any one peer. For
 * one dead time after heartbeats resume, this node does not list the still silent peers as
 * suspects, which gives them time to reconnect too. Peers that were already silent before the
 * outage stay listed. Source: decision D3.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import { MISSING_INTERVALS, type Peer } from "./peer.ts";
import type { MembershipConfig } from "./types.ts";

export class Isolation {
  readonly #deadTimeMs: number;
  readonly #missingMs: number;
  /**
   * The shortest period without heartbeats that counts as isolation. A shorter outage cannot make a
   * peer look silent for the whole dead time.
   */
  readonly #gapMsMin: number;
  /** The time of the last heartbeat. A process that starts during an outage is isolated too. */
  #heardAtMs: MonotonicMs;
  /** Peers to leave out of the suspect list, and until when. */
  readonly #excused = new Map<NodeName, MonotonicMs>();

  constructor({ beatIntervalMs, deadTimeMs }: MembershipConfig, startedAtMs: MonotonicMs) {
    this.#heardAtMs = startedAtMs;
    this.#deadTimeMs = deadTimeMs;
    this.#missingMs = MISSING_INTERVALS * beatIntervalMs;
    this.#gapMsMin = Math.max(deadTimeMs - 2 * beatIntervalMs, this.#missingMs);
  }

  excuses(node: NodeName): boolean {
    return this.#excused.has(node);
  }

  /** Call for every accepted heartbeat, from any peer. */
  onHeard(peers: Iterable<Peer>, nowMs: MonotonicMs): void {
    const sinceMs = this.#heardAtMs;
    this.#heardAtMs = nowMs;
    if (nowMs - sinceMs < this.#gapMsMin) return;
    const beforeGapMs = sinceMs - this.#missingMs;
    for (const peer of peers) {
      if (peer.fellSilentSince(beforeGapMs)) this.#excused.set(peer.node, nowMs + this.#deadTimeMs);
    }
  }

  /**
   * Advances the time. `pausedMs` is how long this process was not running; that time does not
   * count as isolation.
   */
  tick(pausedMs: number, nowMs: MonotonicMs): void {
    this.#heardAtMs = Math.min(this.#heardAtMs + pausedMs, nowMs);
    for (const [node, untilMs] of this.#excused) if (nowMs >= untilMs) this.#excused.delete(node);
  }
}
