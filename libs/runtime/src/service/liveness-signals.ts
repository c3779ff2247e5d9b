/**
 * Lets the services of a node signal that they are alive, without waking each other. Each service
 * overwrites its own record, which one other service polls. Threads keep the records in shared
 * memory, and processes in liveness-files.ts. Source: docs/internals/choices.md.
 */
import type { PolledSignal, ServiceState } from "@quorate/core";

export const SIGNAL_SOURCES = ["membership", "policyEngine", "executor"] as const;
export type SignalSource = (typeof SIGNAL_SOURCES)[number];

/** Services of different versions share this layout. Another layout needs other file names. */
const FIELD = { count: 0, diskWaitMs: 1, isIdle: 2, atMs: 3, checksum: 4 } as const;
const FIELDS = FIELD.checksum + 1;
export const RECORD_BYTES: number = FIELDS * Int32Array.BYTES_PER_ELEMENT;

/** Neither `read` nor `write` is atomic. Both return false if they fail, and never throw. */
export interface SignalRecords {
  /** Equal for two services only if they share both the records and the monotonic clock. */
  readonly id: string;
  read(service: SignalSource, into: Int32Array): boolean;
  write(service: SignalSource, record: Int32Array): boolean;
  close(): void;
}

export type SignalMemory = Int32Array<SharedArrayBuffer>;

const INT32_MAX = 2 ** 31 - 1;
/** A read that overlaps a write fails the checksum, and is repeated. */
const READS_MAX = 3;
const WORKING: ServiceState = { diskWaitMs: 0, isIdle: false };

export class LivenessSignals {
  readonly #records: SignalRecords;
  readonly #record = new Int32Array(FIELDS);
  /** The checksum of each service's last polled record. */
  readonly #seen = new Map<SignalSource, number>();
  #count = 0;

  constructor(records: SignalRecords) {
    this.#records = records;
  }

  get id(): string {
    return this.#records.id;
  }

  /** Returns false if the signal was not written. The caller must then send it as a message. */
  signal(service: SignalSource, { diskWaitMs, isIdle }: ServiceState = WORKING): boolean {
    const record = this.#record;
    this.#count += 1;
    record[FIELD.count] = this.#count;
    record[FIELD.diskWaitMs] = Math.min(diskWaitMs, INT32_MAX);
    record[FIELD.isIdle] = Number(isIdle);
    record[FIELD.atMs] = wrappingNowMs();
    record[FIELD.checksum] = checksumOf(record);
    return this.#records.write(service, record);
  }

  /** Returns the service's signal if it is intact, and new since the previous call. */
  poll(service: SignalSource): PolledSignal | null {
    const record = this.#read(service);
    if (record === null || record[FIELD.checksum] === this.#seen.get(service)) return null;
    this.#seen.set(service, record[FIELD.checksum]!);
    return {
      diskWaitMs: record[FIELD.diskWaitMs]!,
      isIdle: record[FIELD.isIdle] === 1,
      ageMs: Math.max(0, (wrappingNowMs() - record[FIELD.atMs]!) | 0),
    };
  }

  close(): void {
    this.#records.close();
  }

  #read(service: SignalSource): Int32Array | null {
    const record = this.#record;
    for (let reads = 0; reads < READS_MAX && this.#records.read(service, record); reads++)
      if (record[FIELD.checksum] === checksumOf(record)) return record;
    return null;
  }
}

/** Returns the memory for the signals of services that are threads of one process. */
export function createSignalMemory(): SignalMemory {
  return new Int32Array(new SharedArrayBuffer(SIGNAL_SOURCES.length * RECORD_BYTES));
}

export function signalsInMemory(memory: SignalMemory): LivenessSignals {
  return new LivenessSignals({
    id: "memory",
    read(service, into) {
      const start = SIGNAL_SOURCES.indexOf(service) * FIELDS;
      for (let at = 0; at < FIELDS; at++) into[at] = Atomics.load(memory, start + at);
      return true;
    },
    write(service, record) {
      const start = SIGNAL_SOURCES.indexOf(service) * FIELDS;
      for (let at = 0; at < FIELDS; at++) Atomics.store(memory, start + at, record[at]!);
      return true;
    },
    close() {},
  });
}

/** FNV-1a over words, with a shift that carries high bits down. A record of zeros is invalid. */
function checksumOf(record: Int32Array): number {
  let sum = 0x811c9dc5 | 0;
  for (let at = 0; at < FIELD.checksum; at++) {
    sum = Math.imul(sum ^ record[at]!, 0x01000193);
    sum ^= sum >>> 15;
  }
  return sum;
}

/** Returns the low 32 bits of the kernel's monotonic clock. */
function wrappingNowMs(): number {
  const [seconds, nanoseconds] = process.hrtime();
  return (seconds * 1_000 + nanoseconds / 1e6) | 0;
}
