/**
 * Finds a member that is better connected than this DC. Such a member reaches every third node on
 * all links on which the DC does, and on one more. So a dead switch, which affects all nodes alike,
 * causes no transfer, and nothing moves back after a repair.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { Replica } from "@quorate/replica";
import { brokenPaths, linkFaults } from "../../node-state/link-faults.ts";

/** The nodes record a common fault one after another, so a difference must last this long. */
const BETTER_MS = 10_000;
/** A successor may hand back for a reason of its own, or a link may keep failing and returning. */
const TRANSFERS_MAX = { count: 3, perMs: 3_600_000 };

/** Outlasts the terms of the DC, so that its limit holds across them. */
export class LinkPreference {
  readonly #node: NodeName;
  readonly #replica: Replica;
  #betterSinceMs: ReadonlyMap<NodeName, MonotonicMs> = new Map();
  #transferredAtMs: readonly MonotonicMs[] = [];
  #known: { readonly cib: Replica["cib"]; readonly better: readonly NodeName[] } | null = null;

  constructor(node: NodeName, replica: Replica) {
    this.#node = node;
    this.#replica = replica;
  }

  /** Call at every tick of the DC. Returns the members to which it should hand over, best first. */
  successors(nowMs: MonotonicMs): readonly NodeName[] {
    this.#betterSinceMs = new Map(
      this.#betterMembers().map((node) => [node, this.#betterSinceMs.get(node) ?? nowMs]),
    );
    const recent = this.#transferredAtMs.filter((atMs) => nowMs - atMs < TRANSFERS_MAX.perMs);
    if (recent.length >= TRANSFERS_MAX.count) return [];
    return [...this.#betterSinceMs].flatMap(([node, sinceMs]) =>
      nowMs - sinceMs >= BETTER_MS ? node : [],
    );
  }

  onTransfer(nowMs: MonotonicMs): void {
    this.#transferredAtMs = [...this.#transferredAtMs, nowMs].slice(-TRANSFERS_MAX.count);
    this.reset();
  }

  /** Call when a term begins. */
  reset(): void {
    this.#betterSinceMs = new Map();
  }

  #betterMembers(): readonly NodeName[] {
    if (this.#known?.cib === this.#replica.cib) return this.#known.better;
    const faults = linkFaults(this.#replica);
    const self = this.#node;
    const better = this.#replica.view.members
      .filter(({ node }) => node !== self)
      .map(({ node }) => ({ node, broken: brokenPaths(faults, node, self) }))
      .filter(({ node, broken }) => {
        const own = brokenPaths(faults, self, node);
        return broken.size < own.size && broken.isSubsetOf(own);
      })
      .toSorted((a, b) => a.broken.size - b.broken.size)
      .map(({ node }) => node);
    this.#known = { cib: this.#replica.cib, better };
    return better;
  }
}
