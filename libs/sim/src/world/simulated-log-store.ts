/**
 * A policy-engine's simulated lmdb store. Batches are atomic, and a corrupt record is detected when
 * it is read.
 */
import { LogStore, type RecordChange, type StoredIdentity } from "@quorate/policy-engine";
import {
  type KnownRoster,
  type LogIndex,
  type Prng,
  QuorateError,
  type Written,
} from "@quorate/core";
import type { Entry, Snapshot } from "@quorate/raft";
import type { Mutation } from "../faults/mutation.ts";
import { storeCodec } from "./codec.ts";

type Write = (batch: readonly RecordChange[], written: Written) => void;

const LOG_PREFIX = "raft/log/";
const HARD_STATE = "raft/hard-state";
const SNAPSHOT = "raft/snapshot";
const IDENTITY = "raft/identity";
const PLACE = "raft/place";

export interface RecordDiskOptions {
  /** A fingerprint of the store's files, which distinguishes the original files from a copy. */
  readonly place: string;
  readonly newStoreId: () => string;
  readonly isMutated: (mutation: Mutation) => boolean;
}

export class RecordDisk {
  readonly #options: RecordDiskOptions;
  #records = new Map<string, Uint8Array>();
  /** The keys of corrupted records. */
  readonly #spoilt = new Set<string>();
  /** The previous values of the records that the last batch changed. */
  #before: [key: string, value: Uint8Array | undefined][] = [];
  /**
   * The member list file that the policy-engine writes for the membership service, or null if the
   * file does not exist.
   */
  roster: KnownRoster | null = null;

  constructor(options: RecordDiskOptions) {
    this.#options = options;
    this.open((batch, written) => {
      this.apply(batch);
      written(null);
    }).load(() => {});
  }

  /** Opens the log store. `write` controls the duration and the result of each write. */
  open(write: Write, hasRoom: () => boolean = () => true): LogStore {
    const { place, newStoreId } = this.#options;
    return new LogStore({
      records: {
        get: (key) => this.#get(key),
        range: (prefix) => this.#range(prefix),
        hasRoom,
        write,
      },
      codec: storeCodec,
      place: () => place,
      newStoreId,
      advice: "",
    });
  }

  apply(batch: readonly RecordChange[]): void {
    this.#before = [];
    for (const change of batch) {
      const key = "put" in change ? change.put : change.remove;
      this.#before.push([key, this.#records.get(key)]);
      this.#spoilt.delete(key);
      if ("put" in change) this.#records.set(key, change.value);
      else this.#records.delete(key);
    }
  }

  /**
   * Simulates a power loss. No data is lost, unless the deliberate bug `synced-too-early` is
   * enabled, which undoes the last batch of writes.
   */
  losePower(): void {
    if (!this.#options.isMutated("synced-too-early")) return;
    for (const [key, value] of this.#before.splice(0).toReversed()) {
      if (value === undefined) this.#records.delete(key);
      else this.#records.set(key, value);
    }
  }

  /**
   * Returns a copy of the store. If `isNoticed` is true, the copy gets a new fingerprint, so the
   * policy-engine detects at startup that the store was copied.
   */
  copy(isNoticed: boolean): RecordDisk {
    const { place } = this.#options;
    const copy = new RecordDisk({
      ...this.#options,
      place: isNoticed ? `${place}, copied` : place,
    });
    copy.#records = new Map(this.#records);
    copy.roster = this.roster;
    return copy;
  }

  /** Flips a bit in a random log entry. Returns false if the log is empty. */
  spoil(prng: Prng): boolean {
    const keys = [...this.#records.keys()].filter((key) => key.startsWith(LOG_PREFIX));
    const key = keys[prng.below(Math.max(1, keys.length))];
    if (key === undefined) return false;
    this.#spoilt.add(key);
    this.#records.set(key, withFlippedBit(this.#records.get(key)!, prng));
    return true;
  }

  /** The error that loading the store would throw, or null. */
  get damage(): string | null {
    try {
      this.open(() => {}).load(() => {});
      return null;
    } catch (error) {
      return String(error);
    }
  }

  get identity(): StoredIdentity {
    return JSON.parse(this.#text(IDENTITY)) as StoredIdentity;
  }

  /**
   * True if the files' fingerprint differs from the fingerprint recorded in the store, which shows
   * that the store is a copy.
   */
  get isCopy(): boolean {
    const { place, isMutated } = this.#options;
    return this.#text(PLACE) !== place && !isMutated("old-store-votes");
  }

  get hasSnapshot(): boolean {
    return this.#records.has(SNAPSHOT);
  }

  /** The index of the last entry, or of the snapshot if the log is empty. */
  get lastIndex(): LogIndex {
    const keys = [...this.#records.keys()].filter((key) => key.startsWith(LOG_PREFIX));
    const indexes = keys.map((key) => Number(key.slice(LOG_PREFIX.length)));
    if (indexes.length > 0) return Math.max(...indexes);
    return this.hasSnapshot ? (JSON.parse(this.#text(SNAPSHOT)) as Snapshot).index : 0;
  }

  /** The Raft term that is stored; 0 if none is. */
  get term(): number {
    const record = this.#records.get(HARD_STATE);
    return record === undefined ? 0 : storeCodec.decodeHardState(record).term;
  }

  /** Returns null if there is no entry with that index. */
  entry(index: LogIndex): Entry | null {
    const record = this.#records.get(`${LOG_PREFIX}${String(index).padStart(16, "0")}`);
    return record === undefined ? null : storeCodec.decodeEntry(record);
  }

  #text(key: string): string {
    return storeCodec.decodeText(this.#records.get(key)!);
  }

  #get(key: string): Uint8Array | null {
    const isNoticed = this.#spoilt.has(key) && !this.#options.isMutated("damage-unnoticed");
    if (isNoticed)
      throw new QuorateError("QUORATE_STORE_CORRUPT", `the checksum of ${key} differs`);
    return this.#records.get(key) ?? null;
  }

  *#range(prefix: string): Iterable<[string, Uint8Array]> {
    const keys = [...this.#records.keys()].filter((key) => key.startsWith(prefix));
    for (const key of keys.toSorted()) yield [key, this.#get(key)!];
  }
}

/** Flips a bit in a digit, so that the command still decodes but has a different value. */
function withFlippedBit(record: Uint8Array, prng: Prng): Uint8Array {
  const flipped = Uint8Array.from(record);
  const digits = [...flipped.keys()].filter((at) => isDigit(flipped[at]!) && flipped[at + 1] === 0);
  const at = digits[prng.below(Math.max(1, digits.length))];
  if (at !== undefined) flipped[at]! ^= 1;
  return flipped;
}

function isDigit(byte: number): boolean {
  return byte >= 0x30 && byte <= 0x39;
}
