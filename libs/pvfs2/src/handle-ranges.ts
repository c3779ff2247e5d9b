/**
 * Divides the handle space equally among the servers, metadata ranges first and then data ranges,
 * as OrangeFS's pvfs2-genconfig does.
 */
export interface HandleRanges {
  /** One range per server, such as `3-4611686018427387904`. */
  readonly meta: readonly string[];
  readonly data: readonly string[];
}

const FIRST = 3n;
const LAST = 2n ** 63n - 2n;

export function handleRanges(servers: number): HandleRanges {
  const share = (LAST - FIRST + 1n) / BigInt(2 * servers);
  const ranges = Array.from({ length: 2 * servers }, (_, at) => {
    const first = FIRST + BigInt(at) * share;
    return `${first}-${first + share - 1n}`;
  });
  return { meta: ranges.slice(0, servers), data: ranges.slice(servers) };
}

/** Handles are unsigned 64-bit numbers, so the upper half has room for 127 added servers. */
const HANDLE_MAX = 2n ** 64n - 2n;
const ADDED_SHARE = 2n ** 56n;

/**
 * Returns `count` ranges above all `used` ones, or null if there is no room. A used range cannot
 * shrink to make room, because a server allocates handles from both of its ends.
 */
export function rangesAbove(used: readonly string[], count: number): readonly string[] | null {
  const bounds = used.flatMap((range) => range.split(/[,-]/).map(BigInt));
  const highest = bounds.reduce((most, bound) => (bound > most ? bound : most), 0n);
  const firstOf = (at: number): bigint => (highest / ADDED_SHARE + BigInt(at + 1)) * ADDED_SHARE;
  if (count > 0 && firstOf(count) - 1n > HANDLE_MAX) return null;
  return Array.from({ length: count }, (_, at) => `${firstOf(at)}-${firstOf(at + 1) - 1n}`);
}
