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
