/**
 * Stores the Raft log, hard state, snapshot and store identity as key-value records.
 *
 * Related changes form one atomic batch: a truncation with its replacement entries, or a leader's
 * snapshot with the removal of the log. Local snapshots are written in parts so that a large
 * snapshot does not delay votes and entries; a snapshot takes effect with its last batch. The store
 * also records a fingerprint of its file, so that a copied file, which may be stale, can be
 * detected.
 */
import { type LogIndex, QuorateError, type Written } from "@quorate/core";
import type { Entry, HardState, Snapshot } from "@quorate/raft";
import type { StoredIdentity, StoredPromises } from "../io/store-identity.ts";
import type { EngineStored, PersistEffect, StoredDistrust } from "../io/engine-io.ts";

export type RecordChange =
  | { readonly put: string; readonly value: Uint8Array }
  | { readonly remove: string };

/** Durable records with checksums. */
export interface RecordStore {
  /** @throws QuorateError QUORATE_STORE_CORRUPT if the record's checksum is wrong. */
  get(key: string): Uint8Array | null;
  /** Returns the records whose key begins with `prefix`, in order. Throws like `get`. */
  range(prefix: string): Iterable<[key: string, value: Uint8Array]>;
  /** True if there is room to write `bytes` more bytes. */
  hasRoom(bytes: number): boolean;
  /** Writes one atomic batch. Batches are applied in call order. */
  write(batch: readonly RecordChange[], written: Written): void;
}

export interface LogStoreOptions {
  readonly records: RecordStore;
  readonly codec: {
    readonly encodeEntry: (entry: Entry) => Uint8Array;
    readonly decodeEntry: (record: Uint8Array) => Entry;
    readonly encodeHardState: (state: HardState) => Uint8Array;
    readonly decodeHardState: (record: Uint8Array) => HardState;
    readonly encodeText: (text: string) => Uint8Array;
    readonly decodeText: (record: Uint8Array) => string;
  };
  /** Returns a fingerprint that distinguishes the store's file from a copy, or null if unknown. */
  readonly place: () => string | null;
  readonly newStoreId: () => string;
  /** Appended to error messages about corruption. */
  readonly advice: string;
}

/** The description of the stored snapshot, kept as JSON under the key SNAPSHOT. */
interface SnapshotHead {
  readonly index: LogIndex;
  readonly term: number;
  readonly parts: number;
}

const HARD_STATE = "raft/hard-state";
const IDENTITY = "raft/identity";
const PROMISES = "raft/promises";
const DISTRUSTED = "two-node/distrusted";
const LED_TERM = "two-node/led-term";
const PLACE = "raft/place";
const LOG_PREFIX = "raft/log/";
const SNAPSHOT = "raft/snapshot";
const PARTS_PREFIX = "raft/snapshot/";
const PART_BYTES = 256 * 1024;
const NO_SNAPSHOT: SnapshotHead = { index: 0, term: 0, parts: 0 };

export class LogStore {
  readonly #options: LogStoreOptions;
  readonly #records: RecordStore;
  /**
   * The log holds the entries `#first` to `#last`. The log is empty if `#first` is greater than
   * `#last`.
   */
  #first = 1;
  #last = 0;
  #head = NO_SNAPSHOT;
  #isClosed = false;
  #isPlaced = false;

  constructor(options: LogStoreOptions) {
    this.#options = options;
    this.#records = options.records;
  }

  /** True if any entry was ever committed. Writes nothing. */
  hasHistory(): boolean {
    return this.#hardState().commit > 0 || this.#records.get(SNAPSHOT) !== null;
  }

  /**
   * Loads the persisted state. A new store gets its identity here.
   * @throws QuorateError QUORATE_STORE_CORRUPT
   */
  load(onLoaded: (failure: unknown, stored: EngineStored) => void): void {
    const written = this.#text(PLACE);
    const found = this.#options.place();
    const isCopy = written !== null && found !== null && written !== found;
    const { identity, changes } = this.#identity(isCopy);
    const isPlaceKnown = written !== null && changes.length === 0;
    this.#isPlaced = isPlaceKnown;
    if (!isPlaceKnown) changes.push(...this.#placeRecord());
    const promises = this.#text(PROMISES);
    const distrusted = this.#text(DISTRUSTED);
    const ledTerm = this.#text(LED_TERM);
    const snapshot = this.#snapshot();
    if (snapshot !== null) this.#head = headOf(snapshot);
    changes.push(...this.#strayParts());
    const entries = this.#entries();
    const stored: EngineStored = {
      identity,
      hardState: this.#hardState(),
      entries,
      ...(snapshot === null ? {} : { snapshot }),
      ...(promises === null ? {} : { promises: JSON.parse(promises) as StoredPromises }),
      ...(distrusted === null ? {} : { distrusted: JSON.parse(distrusted) as StoredDistrust }),
      ...(ledTerm === null ? {} : { ledTerm: Number(ledTerm) }),
      isCopy,
    };
    if (changes.length === 0) return onLoaded(null, stored);
    this.#records.write(changes, (failure) => onLoaded(failure, stored));
  }

  save(change: Omit<PersistEffect, "kind">, written: Written): void {
    const { hardState, install, append, forget, identity, promises, distrusted, ledTerm } = change;
    const { encodeEntry, encodeHardState } = this.#options.codec;
    const batch: RecordChange[] = [];
    if (install !== null) {
      batch.push(...removed(this.#first, this.#last), ...removedParts(this.#head));
      batch.push(...partsOf(install), this.#headRecord(headOf(install)));
      this.#head = headOf(install);
      this.#first = install.index + 1;
      this.#last = install.index;
    }
    const end = append.at(-1)?.index ?? this.#last;
    batch.push(...removed(end + 1, this.#last));
    for (const entry of append) batch.push({ put: keyOf(entry.index), value: encodeEntry(entry) });
    this.#last = end;
    if (forget !== null) {
      batch.push(...removed(this.#first, forget - 1));
      this.#first = Math.max(this.#first, forget);
    }
    if (hardState !== null) batch.push({ put: HARD_STATE, value: encodeHardState(hardState) });
    if (identity !== null) batch.push(this.#json(IDENTITY, identity));
    if (distrusted !== undefined) batch.push(this.#json(DISTRUSTED, distrusted));
    if (ledTerm !== undefined) batch.push(this.#json(LED_TERM, ledTerm));
    batch.push(this.#json(PROMISES, promises));
    // A copied store keeps its old file fingerprint until the hard state records that the store is
    // stale
    if (!this.#isPlaced || hardState?.doubt !== undefined) batch.push(...this.#placeRecord());
    this.#records.write(batch, written);
  }

  /**
   * Stores a local snapshot. `isStored` is false if the disk is full, a newer snapshot exists, or a
   * leader's snapshot is installed meanwhile.
   */
  keep(snapshot: Snapshot, onKept: (failure: unknown, isStored: boolean) => void): void {
    const next = headOf(snapshot);
    const before = this.#head;
    const isNewer = next.index > before.index;
    if (!isNewer || this.#isClosed || !this.#records.hasRoom(snapshot.data.byteLength))
      return onKept(null, false);
    const parts = partsOf(snapshot);
    const writeOn = (failure: unknown): void => {
      if (failure !== null) return onKept(failure, false);
      // Even an older snapshot from a leader wins, because it repairs the state that this one holds
      if (this.#isClosed || this.#head !== before) return onKept(null, false);
      const part = parts.shift();
      if (part !== undefined) return this.#records.write([part], writeOn);
      this.#head = next;
      const batch = [this.#headRecord(next), ...removedParts(before)];
      this.#records.write(batch, (refused) => onKept(refused, refused === null));
    };
    writeOn(null);
  }

  /** Abandons any snapshot that is being written. */
  close(): void {
    this.#isClosed = true;
  }

  #hardState(): HardState {
    const stored = this.#records.get(HARD_STATE);
    if (stored === null) return { term: 0, votedFor: null, commit: 0 };
    return this.#options.codec.decodeHardState(stored);
  }

  /**
   * Loads or creates the store's identity. A copied store that belongs to no cluster gets a new id,
   * since several machines may be cloned from one image.
   */
  #identity(isCopy: boolean): { identity: StoredIdentity; changes: RecordChange[] } {
    const stored = this.#text(IDENTITY);
    const known = stored === null ? null : (JSON.parse(stored) as StoredIdentity);
    if (known !== null && (known.clusterUuid !== null || !isCopy))
      return { identity: known, changes: [] };
    const storeId = this.#options.newStoreId();
    const identity: StoredIdentity = { storeId, clusterUuid: null, roster: null };
    return { identity, changes: [this.#json(IDENTITY, identity), { remove: PLACE }] };
  }

  /** @throws QuorateError QUORATE_STORE_CORRUPT */
  #entries(): readonly Entry[] {
    const { decodeEntry } = this.#options.codec;
    const entries = [...this.#records.range(LOG_PREFIX)].map(([, record]) => decodeEntry(record));
    const start = this.#head.index + 1;
    this.#first = entries[0]?.index ?? start;
    const gap = entries.findIndex(({ index }, at) => index !== this.#first + at);
    if (this.#first > start) throw this.#lacksEntry(start);
    if (gap >= 0) throw this.#lacksEntry(this.#first + gap);
    this.#last = this.#first + entries.length - 1;
    if (this.#last < this.#hardState().commit) throw this.#lacksEntry(this.#last + 1);
    return entries;
  }

  #lacksEntry(index: LogIndex): QuorateError {
    return this.#damage(`the Raft log is missing entry ${index}`, index);
  }

  #damage(what: string, index: LogIndex): QuorateError {
    const message = `${what}. ${this.#options.advice}`;
    return new QuorateError("QUORATE_STORE_CORRUPT", message, { details: { index } });
  }

  #snapshot(): Snapshot | null {
    const stored = this.#text(SNAPSHOT);
    if (stored === null) return null;
    const { index, term, parts } = JSON.parse(stored) as SnapshotHead;
    const found = Array.from({ length: parts }, (_, part) => {
      const value = this.#records.get(partKey(index, part));
      if (value !== null) return value;
      throw this.#damage(
        `the snapshot at entry ${index} is missing part ${part + 1} of ${parts}`,
        index,
      );
    });
    return { index, term, data: joined(found) };
  }

  /** Returns removals for the parts of a snapshot whose write was interrupted. */
  #strayParts(): RecordChange[] {
    const ours = `${PARTS_PREFIX}${padded(this.#head.index)}/`;
    const keys = [...this.#records.range(PARTS_PREFIX)].map(([key]) => key);
    return keys.filter((key) => !key.startsWith(ours)).map((key) => ({ remove: key }));
  }

  /**
   * Returns the record that stores the file's fingerprint, or nothing if the file is too new to
   * have a fingerprint.
   */
  #placeRecord(): RecordChange[] {
    const found = this.#options.place();
    if (found === null) return [];
    this.#isPlaced = true;
    return [{ put: PLACE, value: this.#options.codec.encodeText(found) }];
  }

  #headRecord(head: SnapshotHead): RecordChange {
    return this.#json(SNAPSHOT, head);
  }

  #json(
    key: string,
    value: StoredIdentity | StoredPromises | StoredDistrust | SnapshotHead | number,
  ): RecordChange {
    return { put: key, value: this.#options.codec.encodeText(JSON.stringify(value)) };
  }

  #text(key: string): string | null {
    const stored = this.#records.get(key);
    return stored === null ? null : this.#options.codec.decodeText(stored);
  }
}

function headOf({ index, term, data }: Snapshot): SnapshotHead {
  return { index, term, parts: Math.ceil(data.byteLength / PART_BYTES) };
}

function partsOf({ index, data }: Snapshot): RecordChange[] {
  const parts: RecordChange[] = [];
  for (let at = 0; at < data.byteLength; at += PART_BYTES) {
    const value = data.subarray(at, at + PART_BYTES);
    parts.push({ put: partKey(index, at / PART_BYTES), value });
  }
  return parts;
}

export function joined(parts: readonly Uint8Array[]): Uint8Array {
  const all = new Uint8Array(parts.reduce((sum, part) => sum + part.byteLength, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.byteLength;
  }
  return all;
}

function removed(from: LogIndex, to: LogIndex): RecordChange[] {
  const length = Math.max(0, to - from + 1);
  return Array.from({ length }, (_, at) => ({ remove: keyOf(from + at) }));
}

function removedParts({ index, parts }: SnapshotHead): RecordChange[] {
  return Array.from({ length: parts }, (_, part) => ({ remove: partKey(index, part) }));
}

/** Returns the record key of a log entry. The index is zero-padded, so that keys sort by index. */
function keyOf(index: LogIndex): string {
  return `${LOG_PREFIX}${padded(index)}`;
}

function partKey(index: LogIndex, part: number): string {
  return `${PARTS_PREFIX}${padded(index)}/${String(part).padStart(6, "0")}`;
}

function padded(index: LogIndex): string {
  return String(index).padStart(16, "0");
}
