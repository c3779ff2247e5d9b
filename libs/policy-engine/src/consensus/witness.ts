/**
 * A witness votes and keeps the log, and runs nothing. It may be elected, for it may be the only
 * one with the newest entries; it never becomes DC then, but hands over as soon as another node has
 * them.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";

/** A transfer is over by then, whatever became of it. */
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
   * Who is to lead in its place, asked of one after the other; null: nobody can, or one was asked
   * just now.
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
