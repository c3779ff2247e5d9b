import { setImmediate as nextTurn } from "node:timers/promises";

const SLICE_ITEMS = 200;

/** Like `Array.from`, but a long list leaves turns to the policy loop, also after its last item. */
export async function mapInSlices<T, U>(items: Iterable<T>, map: (item: T) => U): Promise<U[]> {
  const mapped: U[] = [];
  for (const item of items) if (mapped.push(map(item)) % SLICE_ITEMS === 0) await nextTurn();
  if (mapped.length > SLICE_ITEMS) await nextTurn();
  return mapped;
}
