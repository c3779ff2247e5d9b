/**
 * Detects stale stores by counting each store's durable writes of votes and entries (the stored
 * field is `promises`).
 *
 * Every packet carries the sender's write count. Each peer keeps the highest count that it has seen
 * from the sender, and echoes that count back. If the echoed count is higher than a node's own
 * count, the node's store is stale, for example because its virtual machine was reverted to a
 * snapshot. A packet with a lower count than an earlier packet is delayed or comes from a stale
 * store, and is ignored.
 */
import type { MonotonicMs } from "@quorate/core";
import type { StoreCount, StoredPromises } from "../io/store-identity.ts";

/**
 * The amount added to the write count of a stale store, so that the new count exceeds any count
 * from before the rollback. A thousand such jumps stay far below 2^53.
 */
const LEAP = 1_000_000_000;
/**
 * The maximum number of peer stores to track: enough for all members' current and recently replaced
 * stores.
 */
const PEER_STORES_MAX = 256;
/**
 * The write counts received from peers are persisted with the next write, or after this time at the
 * latest.
 */
const UNSAVED_MS = 1_000;

export class WriteCounter {
  #count: number;
  /**
   * The highest write count seen from each peer, by store id. The most recently updated entry is
   * last.
   */
  readonly #peerCounts: Map<string, number>;
  #unsavedSinceMs: MonotonicMs | null = null;

  constructor({ made, heard }: StoredPromises = { made: 0, heard: {} }) {
    this.#count = made;
    this.#peerCounts = new Map(Object.entries(heard));
  }

  get made(): number {
    return this.#count;
  }

  /** Counts one durable write, and returns the record to persist with it. */
  withOneMore(): StoredPromises {
    this.#count += 1;
    return this.toStore();
  }

  toStore(): StoredPromises {
    this.#unsavedSinceMs = null;
    return { made: this.#count, heard: Object.fromEntries(this.#peerCounts) };
  }

  /**
   * True if the peers' write counts have been unsaved for so long that they need a separate write.
   */
  isDue(nowMs: MonotonicMs): boolean {
    return this.#unsavedSinceMs !== null && nowMs - this.#unsavedSinceMs >= UNSAVED_MS;
  }

  /**
   * Records a peer's write count. Returns false if a higher count was already received for the same
   * store.
   */
  observe({ storeId, count }: StoreCount, nowMs: MonotonicMs): boolean {
    const known = this.#peerCounts.get(storeId) ?? 0;
    if (count <= known) return count === known;
    this.#peerCounts.delete(storeId);
    this.#peerCounts.set(storeId, count);
    const [oldest] = this.#peerCounts.keys();
    if (this.#peerCounts.size > PEER_STORES_MAX && oldest !== undefined)
      this.#peerCounts.delete(oldest);
    this.#unsavedSinceMs ??= nowMs;
    return true;
  }

  /** Returns the highest write count received for the given store, or null if none was received. */
  of(storeId: string): StoreCount | null {
    const count = this.#peerCounts.get(storeId);
    return count === undefined ? null : { storeId, count };
  }

  /** Raises this store's write count far above `count`, after the store was found to be stale. */
  leapOver(count: number): void {
    this.#count = Math.max(this.#count, count) + LEAP;
  }
}
