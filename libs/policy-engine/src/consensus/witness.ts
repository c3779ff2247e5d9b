/**
 * A witness votes and stores the log, but runs no resources. A witness can be elected leader,
 * because it may be the only node with the newest entries. An elected witness does not act as the
 * DC, and transfers leadership as soon as another node has caught up.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";

/** A leadership transfer has succeeded or failed after this time. */
const TRANSFER_TIMEOUT_MS = 1_500;
/** How long the cluster may stay without a DC while the preferred successor catches up. */
const CATCH_UP_MS = 4 * TRANSFER_TIMEOUT_MS;

interface Succession {
  readonly term: number;
  readonly unreached: ReadonlySet<NodeName>;
  readonly stores: { hasSentSince(node: NodeName, sinceMs: MonotonicMs): boolean };
  readonly mayLead: (node: NodeName) => boolean;
}

export class Witness {
  readonly isWitness: boolean;
  readonly #witnesses: readonly NodeName[];
  #asked = { atMs: Number.NEGATIVE_INFINITY, times: 0, term: 0, sinceMs: 0 };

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
   * previous DC could not reach, because that DC has handed over for its sake. So do the next
   * few, if that node answers.
   */
  successor(
    report: MembershipReport | null,
    { term, unreached, stores, mayLead }: Succession,
    nowMs: MonotonicMs,
  ): NodeName | null {
    if (report === null || nowMs - this.#asked.atMs < TRANSFER_TIMEOUT_MS) return null;
    const able = report.peers.filter(
      ({ node, state, mutual }) => state === "alive" && mutual && !this.has(node) && mayLead(node),
    );
    const isFirst = term !== this.#asked.term;
    const sinceMs = isFirst ? nowMs : this.#asked.sinceMs;
    const preferred = able
      .filter(({ node }) => unreached.has(node) && nowMs - sinceMs < CATCH_UP_MS)
      .find(({ node }) => isFirst || stores.hasSentSince(node, this.#asked.atMs));
    const next = preferred ?? able[this.#asked.times % Math.max(able.length, 1)];
    if (next === undefined) return null;
    const times = this.#asked.times + (preferred === undefined ? 1 : 0);
    this.#asked = { atMs: nowMs, times, term, sinceMs };
    return next.node;
  }
}
