/**
 * Liveness signals between services that are threads of one process, through shared memory. Sending
 * each as a message would wake two threads several times a second.
 */
const GIVERS = ["membership", "policyEngine", "executor"] as const;
const INT32_MAX = 2 ** 31 - 1;

export type SignGiver = (typeof GIVERS)[number];

export class LifeSigns {
  /**
   * Shared with other threads by passing it to the constructor. Holds a counter for each service,
   * followed by each service's disk wait.
   */
  readonly counts: Int32Array<SharedArrayBuffer>;
  readonly #seen = new Map<SignGiver, number>();

  constructor(
    counts: Int32Array<SharedArrayBuffer> = new Int32Array(
      new SharedArrayBuffer(2 * GIVERS.length * Int32Array.BYTES_PER_ELEMENT),
    ),
  ) {
    this.counts = counts;
  }

  give(giver: SignGiver, diskWaitMs: number = 0): void {
    const at = GIVERS.indexOf(giver);
    Atomics.store(this.counts, GIVERS.length + at, Math.min(diskWaitMs, INT32_MAX));
    Atomics.add(this.counts, at, 1);
  }

  /** How long the service had been blocked on its disk at its last signal, or 0. */
  diskWaitMs(giver: SignGiver): number {
    return Atomics.load(this.counts, GIVERS.length + GIVERS.indexOf(giver));
  }

  /** True if the service has signalled since the previous call. */
  heard(giver: SignGiver): boolean {
    const count = Atomics.load(this.counts, GIVERS.indexOf(giver));
    const isNew = count !== (this.#seen.get(giver) ?? 0);
    this.#seen.set(giver, count);
    return isNew;
  }
}
