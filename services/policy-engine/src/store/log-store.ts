/** Runs the log store of @quorate/policy-engine on lmdb. */
import { randomBytes } from "node:crypto";
import { type EngineStored, LogStore, type PersistEffect } from "@quorate/policy-engine";
import type { Snapshot } from "@quorate/raft";
import { DAMAGED_STORE_ADVICE, type Store } from "@quorate/runtime";
import { decodeEntry, decodeHardState, encodeEntry, encodeHardState } from "@quorate/wire";

/** A promise-based wrapper around `LogStore`. */
export interface OpenLogStore {
  readonly log: LogStore;
  hasHistory(): boolean;
  load(): Promise<EngineStored>;
  save(change: Omit<PersistEffect, "kind">): Promise<void>;
  keep(snapshot: Snapshot): Promise<boolean>;
  /** Resolves when no snapshot is being written. */
  close(): Promise<void>;
}

const codec = {
  encodeEntry,
  decodeEntry,
  encodeHardState,
  decodeHardState,
  encodeText: (text: string) => new TextEncoder().encode(text),
  decodeText: (record: Uint8Array) => new TextDecoder().decode(record),
};

/**
 * Opens the log store. `place` returns a fingerprint of the store's file, used to detect that the
 * file was replaced by a copy.
 */
export function createLogStore(
  store: Store,
  place: () => string | null = () => null,
): OpenLogStore {
  let keeping: Promise<unknown> = Promise.resolve();
  const log = new LogStore({
    records: {
      get: (key) => store.get(key),
      range: (prefix) => store.range(prefix),
      hasRoom: (bytes) => store.hasRoom(bytes),
      write: (batch, written) => void store.write(batch).then(() => written(null), written),
    },
    codec,
    place,
    newStoreId: () => randomBytes(16).toString("hex"),
    advice: DAMAGED_STORE_ADVICE,
  });
  const settled = <T>(begin: (done: (failure: unknown, value: T) => void) => void): Promise<T> =>
    new Promise((resolve, reject) => {
      begin((failure, value) => (failure === null ? resolve(value) : reject(failure)));
    });
  return {
    log,
    hasHistory: () => log.hasHistory(),
    load: () => settled((done) => log.load(done)),
    save: (change) => settled((done) => log.save(change, (failure) => done(failure, undefined))),
    keep(snapshot) {
      const kept = settled<boolean>((done) => log.keep(snapshot, done));
      keeping = kept.catch(() => undefined); // the caller gets the error through `kept`
      return kept;
    },
    async close() {
      log.close();
      await keeping;
    },
  };
}
