/**
 * Shares SSH host keys between this node's gateway and the cluster. It copies the replicated
 * document to the file that the gateway reads, and adds the gateway's newer records to the
 * document. A node therefore knows the key of a device that it has never contacted.
 */
import { type MonotonicMs, type Written, reasonOf } from "@quorate/core";
import {
  HOST_KEYS_DOCUMENT,
  type HostKey,
  fenceDevices,
  formatHostKeys,
  hostKeyAddress,
  newestHostKey,
  parseHostKeys,
} from "@quorate/fencing-gateway";
import type { StoredDocument } from "@quorate/replica";
import { clusterHostKeys } from "../fence-state/changed-host-keys.ts";
import type { TaskContext } from "./task-context.ts";

export interface HostKeyPorts {
  /** Passes the gateway's own records, or "" if it has none. */
  readSeen(onRead: (failure: unknown, text: string) => void): void;
  writeCopy(text: string, written: Written): void;
}

const POLL_MS = 1_000;
const RETRY_MS = 10_000;

export class HostKeySync {
  readonly #context: TaskContext;
  readonly #files: HostKeyPorts;
  /** The version of the document that the gateway's file has. */
  #version = 0;
  #copyAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #pollAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;

  constructor(context: TaskContext, files: HostKeyPorts) {
    this.#context = context;
    this.#files = files;
  }

  tick(): void {
    const { engine, timers } = this.#context;
    const nowMs = timers.nowMs();
    const document = engine.replica.documents.get(HOST_KEYS_DOCUMENT);
    if (document !== undefined && document.version !== this.#version && nowMs >= this.#copyAtMs)
      this.#copy(document);
    if (nowMs >= this.#pollAtMs && engine.connectedQuorum) this.#poll();
  }

  #copy({ version, text }: StoredDocument): void {
    this.#copyAtMs = Number.POSITIVE_INFINITY;
    this.#files.writeCopy(text, (failure) => {
      if (failure === null) this.#version = version;
      this.#copyAtMs = this.#nextMs(0, failure === null ? null : reasonOf(failure));
    });
  }

  #poll(): void {
    const { cib } = this.#context.engine.replica;
    const addresses = fenceDevices(cib.root).flatMap((device) => hostKeyAddress(device) ?? []);
    const finish = (why: string | null): void => void (this.#pollAtMs = this.#nextMs(POLL_MS, why));
    if (addresses.length === 0) return finish(null);
    this.#pollAtMs = Number.POSITIVE_INFINITY;
    this.#files.readSeen((failure, text) => {
      if (failure === null) this.#publish(new Set(addresses), text, finish);
      else finish(reasonOf(failure));
    });
  }

  #publish(addresses: Iterable<string>, text: string, finish: (why: string | null) => void): void {
    const { engine, node: by, submit, timers } = this.#context;
    const [seen, keys] = [parseHostKeys(text), new Map(clusterHostKeys(engine.replica))];
    const changes: string[] = [];
    for (const address of addresses) {
      const newest = newestHostKey(keys.get(address), seen.get(address));
      if (newest === undefined || newest === keys.get(address)) continue;
      keys.set(address, newest);
      changes.push(`${address}: ${describe(newest)}`);
    }
    if (changes.length === 0) return finish(null);
    const expected = engine.replica.documents.get(HOST_KEYS_DOCUMENT)?.version ?? 0;
    const change = { name: HOST_KEYS_DOCUMENT, expected, text: formatHostKeys(keys) };
    const about = { atMs: timers.wallMs(), by, changes: changes.join("; ") };
    // After another node's change, the next poll decides again
    submit({ kind: "document", ...change, ...about }, (error) =>
      finish(error === null || error.code === "QUORATE_CIB_STALE" ? null : error.message),
    );
  }

  /** `why` is the reason of a failure, or null. */
  #nextMs(pauseMs: number, why: string | null): MonotonicMs {
    const { log, timers } = this.#context;
    if (why !== null) log.warn({ why }, "cannot share the SSH host keys; retrying");
    return timers.nowMs() + (why === null ? pauseMs : RETRY_MS);
  }
}

function describe({ trusted, offered }: HostKey): string {
  return offered === trusted ? `has the key ${trusted}` : `offers ${offered} instead of ${trusted}`;
}
