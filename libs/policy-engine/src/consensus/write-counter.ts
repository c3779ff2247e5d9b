/**
 * Detects stale stores by counting durable writes of votes and entries (stored as `promises`).
 *
 * Every packet carries the sender's count. Peers keep the highest count that they have seen and
 * echo it back. A store that gets back a higher count than it holds is stale, for example because
 * its virtual machine was reverted to a snapshot. A packet with a lower count than an earlier one
 * is delayed or comes from a stale store, and is ignored.
 */
import type { MonotonicMs } from "@quorate/core";
import type { StoreCount, StoredPromises } from "../io/store-identity.ts";

/**
 * Added to the write count of a stale store, so that it exceeds any count that the store had before
 * it was rolled back. A thousand such jumps stay far below 2^53.
 */
const LEAP = 1_000_000_000;
/** Enough for all members and the stores that they recently replaced. */
const PEER_STORES_MAX = 256;
/** Peer counts are persisted with the next write, or after this time at the latest. */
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

  /** True if peer counts have been unsaved for long enough to need a write of their own. */
  isDue(nowMs: MonotonicMs): boolean {
    return this.#unsavedSinceMs !== null && nowMs - this.#unsavedSinceMs >= UNSAVED_MS;
  }

  /** Records a peer's count. Returns false if that store has sent a higher count before. */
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

  /** Returns the highest count seen from that store, or null if there is none. */
  of(storeId: string): StoreCount | null {
    const count = this.#peerCounts.get(storeId);
    return count === undefined ? null : { storeId, count };
  }

  /** Jumps past `count` after this store was found to be stale. */
  leapOver(count: number): void {
    this.#count = Math.max(this.#count, count) + LEAP;
  }
}
