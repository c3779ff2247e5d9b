/** Tracks which store each peer uses in its current boot, for node-state/new-boot.ts. */
import type { BootId, MonotonicMs, NodeName } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import type { HeardStore } from "../node-state/new-boot.ts";

/**
 * The store that a packet's sender uses. `known`: the store in the member list. `copy`: a copy or
 * an earlier state of that store. `other`: any other store.
 */
export type SenderStore = "copy" | "known" | "other";

/**
 * A peer's store counts as in use for this long after a packet from the peer. A node that is
 * waiting to be admitted sends five hellos a second.
 */
const PRESENT_MS = 3_000;
/**
 * Packets from a node's policy-engine may arrive up to this long before the node's first heartbeat.
 */
const EARLY_MS = 5_000;

export class PeerStores {
  readonly #boots = new Map<NodeName, { readonly bootId: BootId; readonly sinceMs: MonotonicMs }>();
  readonly #seenAtMs: Readonly<Record<SenderStore, Map<NodeName, MonotonicMs>>> = {
    copy: new Map(),
    known: new Map(),
    other: new Map(),
  };

  onReport({ peers }: Pick<MembershipReport, "peers">, nowMs: MonotonicMs): void {
    for (const { node, bootId } of peers) {
      const isNew = bootId !== null && this.#boots.get(node)?.bootId !== bootId;
      if (isNew) this.#boots.set(node, { bootId, sinceMs: nowMs });
    }
  }

  note(node: NodeName, senderStore: SenderStore, nowMs: MonotonicMs): void {
    this.#seenAtMs[senderStore].set(node, nowMs);
  }

  /** True if a packet from the node's known store has arrived after the given time. */
  hasSentSince(node: NodeName, sinceMs: MonotonicMs): boolean {
    return (this.#seenAtMs.known.get(node) ?? Number.NEGATIVE_INFINITY) > sinceMs;
  }

  /** True if the node's newest packet came from a store that the cluster does not know. */
  hasSwitchedStores(node: NodeName): boolean {
    const atMs = this.#seenAtMs.other.get(node);
    return atMs !== undefined && !this.hasSentSince(node, atMs);
  }

  /**
   * Returns which store the node uses, or null if no packet has arrived from the node's current
   * boot. A copied store is recognisable only at first and then looks like the original, so one
   * sighting makes the result `other` for the whole boot.
   */
  of(node: NodeName, nowMs: MonotonicMs): HeardStore {
    const sinceMs = this.#boots.get(node)?.sinceMs ?? nowMs;
    const last = (senderStore: SenderStore): MonotonicMs =>
      this.#seenAtMs[senderStore].get(node) ?? Number.NEGATIVE_INFINITY;
    if (last("copy") >= sinceMs - EARLY_MS) return "other";
    // An earlier packet may be of the previous boot, whose store the cluster has since accepted
    if (nowMs - last("other") < PRESENT_MS) return last("other") >= sinceMs ? "other" : null;
    return last("known") >= sinceMs ? "known" : null;
  }
}
