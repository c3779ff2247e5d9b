/**
 * Times, on this node's own clock, for how long it has been better attached than each other node.
 * Source: docs/adr/0053-attachment.md.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import { SILENCE_MS } from "../io/network-ports.ts";
import { RANK, type Rank, type Segment } from "../resource-state/attachment.ts";

/** The ports of a switch return one by one. */
const COMMON_OUTAGE_GRACE_MS = 60_000;
/** A link flaps if it has returned this often within this time. */
const FLAPS = { count: 3, withinMs: 120_000 };

/** The timers of one network. */
export class AttachmentGrace {
  readonly #node: NodeName;
  /** The times without any link, and the times without the router, which include those. */
  readonly #detached: Outages;
  readonly #unrouted: Outages;
  readonly #betterSinceMs = new Map<NodeName, MonotonicMs>();
  #ranks: ReadonlyMap<NodeName, Rank> = new Map();

  constructor(node: NodeName) {
    this.#node = node;
    this.#detached = new Outages(node);
    this.#unrouted = new Outages(node);
  }

  /** Call after every change. Without quorum the other nodes' reports may be outdated. */
  update(segment: Segment, hasQuorum: boolean, nowMs: MonotonicMs): void {
    const { ranks } = segment;
    const detached = [...ranks.keys()].filter((node) => ranks.get(node) === RANK.detached);
    this.#ranks = ranks;
    this.#detached.update(detached, nowMs);
    this.#unrouted.update([...detached, ...nodesWithoutRouter(segment)], nowMs);
    const own = hasQuorum ? (ranks.get(this.#node) ?? RANK.detached) : RANK.detached;
    for (const node of new Set([...ranks.keys(), ...this.#betterSinceMs.keys()])) {
      if ((ranks.get(node) ?? own) >= own) this.#betterSinceMs.delete(node);
      else if (!this.#betterSinceMs.has(node)) this.#betterSinceMs.set(node, nowMs);
    }
  }

  /** Returns when the grace period of each node that is worse than this one ends. */
  endsMs(graceMs: number): ReadonlyMap<NodeName, MonotonicMs> {
    const own = this.#ranks.get(this.#node) ?? RANK.detached;
    // The best node must report first, or the service would move twice
    const lagMs = this.#ranks.values().some((rank) => rank > own) ? SILENCE_MS : 0;
    return new Map(
      this.#betterSinceMs.entries().map(([node, sinceMs]) => {
        const outages =
          this.#ranks.get(node) === RANK.withoutRouter ? this.#unrouted : this.#detached;
        return [node, Math.max(sinceMs + graceMs, outages.steadyAtMs(node)) + lagMs];
      }),
    );
  }
}

/** Follows one kind of outage on all nodes. */
class Outages {
  readonly #node: NodeName;
  /** When each node's present outage was first seen. */
  #sinceMs: ReadonlyMap<NodeName, MonotonicMs> = new Map();
  /** The ends of this node's last outages, oldest first. */
  #returnsMs: readonly MonotonicMs[] = [];

  constructor(node: NodeName) {
    this.#node = node;
  }

  update(affected: readonly NodeName[], nowMs: MonotonicMs): void {
    if (this.#sinceMs.has(this.#node) && !affected.includes(this.#node))
      this.#returnsMs = [...this.#returnsMs, nowMs].slice(-FLAPS.count);
    this.#sinceMs = new Map(affected.map((node) => [node, this.#sinceMs.get(node) ?? nowMs]));
  }

  /** Returns the time before which this node's own outages keep it from replacing `other`. */
  steadyAtMs(other: NodeName): MonotonicMs {
    const lastMs = this.#returnsMs.at(-1) ?? Number.NEGATIVE_INFINITY;
    const flaps =
      this.#returnsMs.length === FLAPS.count && lastMs - this.#returnsMs[0]! < FLAPS.withinMs;
    // The report of a node that had no quorum arrives only after the return
    const wasCommon = (this.#sinceMs.get(other) ?? Infinity) <= lastMs + SILENCE_MS;
    return wasCommon || flaps ? lastMs + COMMON_OUTAGE_GRACE_MS : Number.NEGATIVE_INFINITY;
  }
}

/** A silent router counts even while no node reaches it, since its return may be staggered too. */
function nodesWithoutRouter({ reports, answered }: Segment): readonly NodeName[] {
  if (answered !== "router") return [];
  return [...reports].flatMap(([node, one]) =>
    one?.state === "peers" && one.hasRouter ? node : [],
  );
}
