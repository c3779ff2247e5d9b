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
  #asked = { atMs: Number.NEGATIVE_INFINITY, times: 0, term: 0 };

  constructor(node: NodeName, witnesses: readonly NodeName[] = []) {
    this.isWitness = witnesses.includes(node);
    this.#witnesses = witnesses;
  }

  has(node: NodeName): boolean {
    return this.#witnesses.includes(node);
  }

  /**
   * Returns the next peer to offer leadership to, in rotation. Returns null if there is no suitable
   * peer, or if a transfer is still in progress. The first offer of a term goes to a node that the
   * previous DC could not reach, because that DC has handed over for its sake.
   */
  successor(
    report: MembershipReport | null,
    { term, unreached }: { readonly term: number; readonly unreached: ReadonlySet<NodeName> },
    nowMs: MonotonicMs,
  ): NodeName | null {
    if (!this.isWitness || report === null || nowMs - this.#asked.atMs < TRANSFER_TIMEOUT_MS)
      return null;
    const able = report.peers.filter(
      ({ node, state, mutual }) => state === "alive" && mutual && !this.#witnesses.includes(node),
    );
    const preferred = able.find(({ node }) => term !== this.#asked.term && unreached.has(node));
    const next = preferred ?? able[this.#asked.times % Math.max(able.length, 1)];
    if (next === undefined) return null;
    this.#asked = { atMs: nowMs, times: this.#asked.times + 1, term };
    return next.node;
  }
}
