/**
 * Lets services that are threads of one process signal through shared memory that they are alive.
 * Sending each signal as a message would wake two threads several times a second.
 */
const SERVICES = ["membership", "policyEngine", "executor"] as const;
const INT32_MAX = 2 ** 31 - 1;

export type SignalSource = (typeof SERVICES)[number];

/** The values that each service has in the shared array. */
const FIELDS = ["count", "diskWaitMs", "isIdle", "atMs"] as const;

export class LivenessSignals {
  /** The shared array, which other threads pass to this class's constructor. */
  readonly counts: Int32Array<SharedArrayBuffer>;
  readonly #seen = new Map<SignalSource, number>();

  constructor(
    counts: Int32Array<SharedArrayBuffer> = new Int32Array(
      new SharedArrayBuffer(FIELDS.length * SERVICES.length * Int32Array.BYTES_PER_ELEMENT),
    ),
  ) {
    this.counts = counts;
  }

  signal(service: SignalSource, diskWaitMs: number = 0, isIdle: boolean = false): void {
    Atomics.store(this.counts, indexOf(service, "diskWaitMs"), Math.min(diskWaitMs, INT32_MAX));
    Atomics.store(this.counts, indexOf(service, "isIdle"), Number(isIdle));
    Atomics.store(this.counts, indexOf(service, "atMs"), wrappingNowMs());
    Atomics.add(this.counts, indexOf(service, "count"), 1);
  }

  /** How long the service had been blocked on its disk when it last signalled, or 0. */
  diskWaitMs(service: SignalSource): number {
    return Atomics.load(this.counts, indexOf(service, "diskWaitMs"));
  }

  /** True if the service allowed idle mode when it last signalled. */
  isIdle(service: SignalSource): boolean {
    return Atomics.load(this.counts, indexOf(service, "isIdle")) === 1;
  }

  /** The time since the service last signalled. Meaningless before its first signal. */
  ageMs(service: SignalSource): number {
    return (wrappingNowMs() - Atomics.load(this.counts, indexOf(service, "atMs"))) | 0;
  }

  /** True if the service has signalled since the previous call. */
  hasSignalled(service: SignalSource): boolean {
    const count = Atomics.load(this.counts, indexOf(service, "count"));
    const isNew = count !== (this.#seen.get(service) ?? 0);
    this.#seen.set(service, count);
    return isNew;
  }
}

function indexOf(service: SignalSource, field: (typeof FIELDS)[number]): number {
  return FIELDS.indexOf(field) * SERVICES.length + SERVICES.indexOf(service);
}

/** Returns the low 32 bits of a monotonic clock that all threads share. */
function wrappingNowMs(): number {
  const [seconds, nanoseconds] = process.hrtime();
  return (seconds * 1_000 + nanoseconds / 1e6) | 0;
}
