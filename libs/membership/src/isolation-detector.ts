/**
 * Detects periods in which this node received no heartbeats from any peer. The fault was then
 * probably this node's own link or the switch, so the silence says nothing about any one peer. For
 * one dead time after heartbeats resume, this node does not list the still silent peers as
 * suspects, which gives them time to reconnect too. Peers that were already silent before the
 * outage stay listed. Source: decision "Failure detection".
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

  /** True if this node is isolated now, and the peer was not already silent before. */
  explainsSilence(peer: Peer, nowMs: MonotonicMs): boolean {
    return this.#isIsolated(nowMs) && this.#wasAliveBeforeGap(peer);
  }

  /** Call for every accepted heartbeat, from any peer. */
  onHeard(peers: Iterable<Peer>, nowMs: MonotonicMs): void {
    if (this.#isIsolated(nowMs)) {
      for (const peer of peers)
        if (this.#wasAliveBeforeGap(peer)) this.#excused.set(peer.node, nowMs + this.#deadTimeMs);
    }
    this.#heardAtMs = nowMs;
  }

  /**
   * Advances the time. `pausedMs` is how long this process was not running; that time does not
   * count as isolation.
   */
  tick(pausedMs: number, nowMs: MonotonicMs): void {
    this.#heardAtMs = Math.min(this.#heardAtMs + pausedMs, nowMs);
    for (const [node, untilMs] of this.#excused) if (nowMs >= untilMs) this.#excused.delete(node);
  }

  #isIsolated(nowMs: MonotonicMs): boolean {
    return nowMs - this.#heardAtMs >= this.#gapMsMin;
  }

  #wasAliveBeforeGap(peer: Peer): boolean {
    return peer.fellSilentSince(this.#heardAtMs - this.#missingMs);
  }
}
