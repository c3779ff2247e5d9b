/**
 * Lets services that are threads of one process signal through shared memory that they are alive.
 * Sending each signal as a message would wake two threads several times a second.
 */
const SERVICES = ["membership", "policyEngine", "executor"] as const;
const INT32_MAX = 2 ** 31 - 1;

export type SignalSource = (typeof SERVICES)[number];

export class LivenessSignals {
  /**
   * The shared array, which other threads pass to this class's constructor. It holds one signal
   * counter per service, followed by the time that each service has been waiting for its disk.
   */
  readonly counts: Int32Array<SharedArrayBuffer>;
  readonly #seen = new Map<SignalSource, number>();

  constructor(
    counts: Int32Array<SharedArrayBuffer> = new Int32Array(
      new SharedArrayBuffer(2 * SERVICES.length * Int32Array.BYTES_PER_ELEMENT),
    ),
  ) {
    this.counts = counts;
  }

  signal(service: SignalSource, diskWaitMs: number = 0): void {
    const at = SERVICES.indexOf(service);
    Atomics.store(this.counts, SERVICES.length + at, Math.min(diskWaitMs, INT32_MAX));
    Atomics.add(this.counts, at, 1);
  }

  /** How long the service had been blocked on its disk when it last signalled, or 0. */
  diskWaitMs(service: SignalSource): number {
    return Atomics.load(this.counts, SERVICES.length + SERVICES.indexOf(service));
  }

  /** True if the service has signalled since the previous call. */
  hasSignalled(service: SignalSource): boolean {
    const count = Atomics.load(this.counts, SERVICES.indexOf(service));
    const isNew = count !== (this.#seen.get(service) ?? 0);
    this.#seen.set(service, count);
    return isNew;
  }
}
