/**
 * Times, on this node's own clock, for how long it has been better attached than each other node.
 * Source: docs/adr/0053-attachment.md.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import { SILENCE_MS } from "../io/network-ports.ts";
import { RANK, type Segment } from "../resource-state/attachment.ts";

/** The ports of a switch return one by one. */
const COMMON_OUTAGE_GRACE_MS = 60_000;
/** A link flaps if it has returned this often within this time. */
const FLAPS = { count: 3, withinMs: 120_000 };

/** The timers of one network. */
export class AttachmentGrace {
  readonly #node: NodeName;
  /** When each node's present outage was first seen. */
  readonly #outageSinceMs = new Map<NodeName, MonotonicMs>();
  readonly #betterSinceMs = new Map<NodeName, MonotonicMs>();
  /** The ends of this node's last outages, oldest first. */
  #returnsMs: readonly MonotonicMs[] = [];
  #loss = 0;
  #isSecondBest = false;
  #isReturning = false;

  constructor(node: NodeName) {
    this.#node = node;
  }

  /** Call after every change. Without quorum the other nodes' reports may be outdated. */
  update(segment: Segment, hasQuorum: boolean, nowMs: MonotonicMs): void {
    for (const node of new Set([...segment.ranks.keys(), ...this.#outageSinceMs.keys()])) {
      if (lossOf(segment, node) === 0) this.#outageSinceMs.delete(node);
      else if (!this.#outageSinceMs.has(node)) this.#outageSinceMs.set(node, nowMs);
    }
    const loss = lossOf(segment, this.#node);
    if (loss < this.#loss) {
      // One return may have two steps, which are no flapping
      const earlier = this.#isReturning ? this.#returnsMs.slice(0, -1) : this.#returnsMs;
      this.#returnsMs = [...earlier, nowMs].slice(-FLAPS.count);
    }
    if (loss !== this.#loss) this.#isReturning = loss < this.#loss;
    this.#loss = loss;
    const own = hasQuorum ? (segment.ranks.get(this.#node) ?? RANK.detached) : RANK.detached;
    this.#isSecondBest = segment.ranks.values().some((rank) => rank > own);
    for (const node of new Set([...segment.ranks.keys(), ...this.#betterSinceMs.keys()])) {
      if ((segment.ranks.get(node) ?? own) >= own) this.#betterSinceMs.delete(node);
      else if (!this.#betterSinceMs.has(node)) this.#betterSinceMs.set(node, nowMs);
    }
  }

  /** Returns when the grace period of each node that is worse than this one ends. */
  endsMs(graceMs: number): ReadonlyMap<NodeName, MonotonicMs> {
    const lastReturnMs = this.#returnsMs.at(-1) ?? Number.NEGATIVE_INFINITY;
    const flaps =
      this.#returnsMs.length === FLAPS.count && lastReturnMs - this.#returnsMs[0]! < FLAPS.withinMs;
    // The best node must report first, or the service would move twice
    const lagMs = this.#isSecondBest ? SILENCE_MS : 0;
    return new Map(
      this.#betterSinceMs.entries().map(([node, sinceMs]) => {
        // The report of a node that had no quorum arrives only after the return
        const wasCommon = (this.#outageSinceMs.get(node) ?? sinceMs) <= lastReturnMs + SILENCE_MS;
        const steadyMs = wasCommon || flaps ? lastReturnMs + COMMON_OUTAGE_GRACE_MS : sinceMs;
        return [node, Math.max(sinceMs + graceMs, steadyMs) + lagMs];
      }),
    );
  }
}

/**
 * Returns 2 for a detached node, and 1 for one without its router. That counts even while no node
 * reaches the router, since its return may be staggered too.
 */
function lossOf({ ranks, reports, answered }: Segment, node: NodeName): number {
  const report = reports.get(node);
  if (ranks.get(node) === RANK.detached) return 2;
  return Number(report?.state === "peers" && report.hasRouter && answered === "router");
}
