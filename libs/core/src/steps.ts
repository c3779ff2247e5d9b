/** Long computations that a caller with an event loop can interrupt. */

/** Yields between two slices of the work. A small input needs only one slice. */
export type Steps<T> = Generator<void, T>;

/** The number of resources, or similar items, in one slice. */
export const SLICE_ITEMS = 200;

export function runAtOnce<T>(steps: Steps<T>): T {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

/** Like `Array.from`. A long list also yields after its last item. */
export function* mapInSteps<T, U>(items: Iterable<T>, map: (item: T) => U): Steps<U[]> {
  const mapped: U[] = [];
  for (const item of items) if (mapped.push(map(item)) % SLICE_ITEMS === 0) yield;
  if (mapped.length > SLICE_ITEMS) yield;
  return mapped;
}
