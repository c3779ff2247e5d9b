/**
 * Tracks two times for each peer: when its current boot became reachable, and when the peer was
 * added to the cluster.
 */
import type { BootId, MonotonicMs, NodeName } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";

export class PeerContactTimes {
  readonly #boots = new Map<NodeName, { readonly bootId: BootId; readonly sinceMs: MonotonicMs }>();

  /** When each node was added. Null before the first report. */
  #known: Map<NodeName, MonotonicMs> | null = null;

  onReport(
    { peers }: MembershipReport,
    nodes: ReadonlyMap<NodeName, unknown>,
    nowMs: MonotonicMs,
  ): void {
    const sinceMs = this.#known === null ? Number.NEGATIVE_INFINITY : nowMs;
    this.#known ??= new Map();
    // A node that is removed and added again counts as new
    for (const node of this.#known.keys()) if (!nodes.has(node)) this.#known.delete(node);
    for (const node of nodes.keys()) if (!this.#known.has(node)) this.#known.set(node, sinceMs);
    for (const { node, bootId, state } of peers) {
      if (bootId === null || state === "suspected") this.#boots.delete(node);
      else if (this.#boots.get(node)?.bootId !== bootId) {
        this.#boots.set(node, { bootId, sinceMs: nowMs });
      }
    }
  }

  /**
   * Returns when this process learned of the node, or -Infinity if the node was known at startup.
   */
  addedAt(node: NodeName): MonotonicMs {
    return this.#known?.get(node) ?? Number.NEGATIVE_INFINITY;
  }

  of(node: NodeName): MonotonicMs {
    return this.#boots.get(node)?.sinceMs ?? Number.NEGATIVE_INFINITY;
  }
}
