/**
 * A witness votes and stores the log, but runs no resources. A witness can be elected leader,
 * because it may be the only node with the newest entries. An elected witness does not act as the
 * DC, and transfers leadership as soon as another node has caught up.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";

/** A leadership transfer has succeeded or failed after this time. */
const TRANSFER_TIMEOUT_MS = 1_500;

export class Witness {
  readonly isWitness: boolean;
  readonly #witnesses: readonly NodeName[];
  #asked = { atMs: Number.NEGATIVE_INFINITY, times: 0 };

  constructor(node: NodeName, witnesses: readonly NodeName[] = []) {
    this.isWitness = witnesses.includes(node);
    this.#witnesses = witnesses;
  }

  has(node: NodeName): boolean {
    return this.#witnesses.includes(node);
  }

  /**
   * Returns the next peer to offer leadership to, in rotation. Returns null if there is no suitable
   * peer, or if a transfer is still in progress.
   */
  successor(report: MembershipReport | null, nowMs: MonotonicMs): NodeName | null {
    if (!this.isWitness || report === null || nowMs - this.#asked.atMs < TRANSFER_TIMEOUT_MS)
      return null;
    const able = report.peers.filter(
      ({ node, state, mutual }) => state === "alive" && mutual && !this.#witnesses.includes(node),
    );
    const next = able[this.#asked.times % Math.max(able.length, 1)];
    if (next === undefined) return null;
    this.#asked = { atMs: nowMs, times: this.#asked.times + 1 };
    return next.node;
  }
}
