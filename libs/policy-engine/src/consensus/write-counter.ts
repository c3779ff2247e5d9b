/**
 * How much a store has promised: votes and entries, counted with each write. Every packet says the
 * count, others keep the highest that they heard, and tell it back. A store that is told more than
 * it knows is older than its promises: a virtual machine went back to a snapshot, for example. A
 * packet with a lower count than was heard is late, or from such a store: its word is not taken.
 */
import type { MonotonicMs } from "@quorate/core";
import type { StoreCount, StoredPromises } from "../io/store-identity.ts";

/**
 * A store that was found to be older goes on with a number that it cannot have reached. A thousand
 * times is far below 2^53.
 */
const LEAP = 1_000_000_000;
/** More than the members of a cluster and the stores that they had lately. */
const PEER_STORES_MAX = 256;
/** What was heard is written with the next promise, or after so long. */
const UNSAVED_MS = 1_000;

export class WriteCounter {
  #count: number;
  /** Who was heard last is the last one. */
  readonly #peerCounts: Map<string, number>;
  #unsavedSinceMs: MonotonicMs | null = null;

  constructor({ made, heard }: StoredPromises = { made: 0, heard: {} }) {
    this.#count = made;
    this.#peerCounts = new Map(Object.entries(heard));
  }

  get made(): number {
    return this.#count;
  }

  /** For a write that holds a promise. */
  withOneMore(): StoredPromises {
    this.#count += 1;
    return this.toStore();
  }

  toStore(): StoredPromises {
    this.#unsavedSinceMs = null;
    return { made: this.#count, heard: Object.fromEntries(this.#peerCounts) };
  }

  /** Whether something that was heard must be written by itself. */
  isDue(nowMs: MonotonicMs): boolean {
    return this.#unsavedSinceMs !== null && nowMs - this.#unsavedSinceMs >= UNSAVED_MS;
  }

  /** False: that store has said more before. */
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

  /** To be told back. Null: nothing is known of that store. */
  of(storeId: string): StoreCount | null {
    const count = this.#peerCounts.get(storeId);
    return count === undefined ? null : { storeId, count };
  }

  /** This store is older than `count`, or may be. */
  leapOver(count: number): void {
    this.#count = Math.max(this.#count, count) + LEAP;
  }
}
