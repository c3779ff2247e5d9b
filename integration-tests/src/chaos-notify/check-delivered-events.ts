/** Compares the events that a recipient received with the events that were raised. Pure. */

export interface SentEvent {
  readonly id: string;
  readonly resource: string | null;
  /** The wall-clock time of the event. */
  readonly atMs: number;
}

export interface Arrival {
  readonly id: string;
  /** The wall-clock time at which the recipient accepted the event. */
  readonly atMs: number;
}

export interface Finding {
  /** The number of distinct events that arrived. */
  readonly events: number;
  /** The number of repeated deliveries. */
  readonly duplicates: number;
  /** The longest delivery latency, or 0 if nothing arrived. */
  readonly slowestMs: number;
  /** The ids of events that never arrived, in event order. */
  readonly missing: readonly string[];
  /** The ids of events that arrived before an earlier event of the same resource. */
  readonly early: readonly string[];
  /** The ids that the recipient received although no such event was raised. */
  readonly unknown: readonly string[];
}

/**
 * Compares the arrivals with the sent events. Both lists must be in chronological order. Only the
 * first arrival of an event counts, because recipients deduplicate by id.
 */
export function checkArrivals(sent: readonly SentEvent[], arrivals: readonly Arrival[]): Finding {
  const firsts = new Map<string, number>();
  for (const [place, { id }] of arrivals.entries()) if (!firsts.has(id)) firsts.set(id, place);
  const known = new Set(sent.map(({ id }) => id));
  const got = sent.filter(({ id }) => firsts.has(id));
  const delays = got.map(({ id, atMs }) => arrivals[firsts.get(id)!]!.atMs - atMs);
  return {
    events: got.length,
    duplicates: arrivals.length - firsts.size,
    slowestMs: delays.reduce((most, delay) => Math.max(most, delay), 0),
    missing: sent.filter(({ id }) => !firsts.has(id)).map(({ id }) => id),
    early: earlyOf(got, firsts),
    unknown: [...firsts.keys()].filter((id) => !known.has(id)),
  };
}

function earlyOf(got: readonly SentEvent[], places: ReadonlyMap<string, number>): string[] {
  /**
   * For each resource, the highest position in the arrival order among the events checked so far.
   */
  const latest = new Map<string | null, number>();
  return got.flatMap(({ id, resource }) => {
    const place = places.get(id)!;
    const before = latest.get(resource) ?? -1;
    latest.set(resource, Math.max(before, place));
    return place < before ? [id] : [];
  });
}
