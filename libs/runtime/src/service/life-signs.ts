/**
 * Signs of life between services that are threads of one process. A message for each of them would
 * wake two threads several times a second.
 */
const GIVERS = ["membership", "policyEngine", "executor"] as const;

export type SignGiver = (typeof GIVERS)[number];

export class LifeSigns {
  /** For another thread: what `new LifeSigns(counts)` there gives is heard here. */
  readonly counts: Int32Array<SharedArrayBuffer>;
  readonly #seen = new Map<SignGiver, number>();

  constructor(
    counts: Int32Array<SharedArrayBuffer> = new Int32Array(
      new SharedArrayBuffer(GIVERS.length * Int32Array.BYTES_PER_ELEMENT),
    ),
  ) {
    this.counts = counts;
  }

  give(giver: SignGiver): void {
    Atomics.add(this.counts, GIVERS.indexOf(giver), 1);
  }

  /** Whether there was a sign since this was asked last. */
  heard(giver: SignGiver): boolean {
    const count = Atomics.load(this.counts, GIVERS.indexOf(giver));
    const isNew = count !== (this.#seen.get(giver) ?? 0);
    this.#seen.set(giver, count);
    return isNew;
  }
}
