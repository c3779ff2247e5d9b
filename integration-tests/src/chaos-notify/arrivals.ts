/** Compares what a recipient got with what happened. Pure. */

export interface SentEvent {
  readonly id: string;
  readonly resource: string | null;
  /** Wall clock, when it happened. */
  readonly atMs: number;
}

export interface Arrival {
  readonly id: string;
  /** Wall clock, when the recipient accepted it. */
  readonly atMs: number;
}

export interface Finding {
  /** Different ones that arrived. */
  readonly events: number;
  /** Arrivals of what was there already. */
  readonly duplicates: number;
  /** From the event until the recipient had it; 0: nothing came. */
  readonly slowestMs: number;
  /** Ids of what must not be, each list in the order of the events. */
  readonly missing: readonly string[];
  /** Came before an earlier event of the same resource. */
  readonly early: readonly string[];
  /** Nothing of that id has happened. */
  readonly unknown: readonly string[];
}

/**
 * Both in their order. A recipient that gets an event again knows it by its id, so only the first
 * counts.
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
  /** Of all events so far, the place of the one that came last, by resource. */
  const latest = new Map<string | null, number>();
  return got.flatMap(({ id, resource }) => {
    const place = places.get(id)!;
    const before = latest.get(resource) ?? -1;
    latest.set(resource, Math.max(before, place));
    return place < before ? [id] : [];
  });
}
