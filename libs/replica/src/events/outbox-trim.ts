/**
 * Trims the outbox (the replicated list of events). The outbox keeps undelivered events up to a
 * limit, and the newest events for later queries. Warnings and errors are kept longer, so that
 * routine events do not push out the last failover. A recipient is notified if events are dropped
 * before delivery.
 */
import { type ClusterEvent, DOCUMENTS_LEVEL, eventId } from "@quorate/core";
import { type EventDraft, draft } from "../state/event-draft.ts";
import { OUTBOX_KEPT_MAX, OUTBOX_KEPT_MIN, type Replica } from "../state/replica.ts";

/** Trimming scans the whole outbox, so it runs only once in this many log entries. */
const TRIM_EVERY_ENTRIES = 50;
/**
 * Undelivered events are dropped in batches of at least this size, so that recipients get few
 * notifications about dropped events.
 */
const DROPPED_MIN = 2_000;

type Cursors = Replica["cursors"];

/**
 * Trims the outbox if that is due. Returns the events that notify recipients about undelivered
 * events that were dropped.
 */
export function trimOutbox(replica: Replica): readonly EventDraft[] {
  const { outbox, cursors, applied, featureLevel } = replica;
  if (outbox.length < 2 * OUTBOX_KEPT_MIN || applied % TRIM_EVERY_ENTRIES !== 0) return [];
  if (featureLevel < DOCUMENTS_LEVEL) {
    trimLikeOldReleases(replica);
    return [];
  }
  const spare = droppableEvents(outbox);
  const last = slowestCursorIndex(cursors);
  const settled = spare.filter(({ index }) => index < last);
  const waitedFor = spare.slice(settled.length);
  const dropped = tooMany(waitedFor, outbox.length - settled.length);
  if (settled.length + dropped.length === 0) return [];
  const gone = new Set([...settled, ...dropped]);
  const kept = outbox.filter((event) => !gone.has(event));
  outbox.splice(0, outbox.length);
  for (const event of kept) outbox.push(event); // the events are too many for `push(...kept)`
  return dropped.length === 0 ? [] : eventsOf(dropped, cursors, kept.at(-1)?.atMs ?? 0);
}

/**
 * Returns the events that may be dropped, oldest first. The newest `OUTBOX_KEPT_MIN` events are
 * kept, and so are up to as many older warnings and errors.
 */
function droppableEvents(outbox: readonly ClusterEvent[]): readonly ClusterEvent[] {
  const past = outbox.slice(0, -OUTBOX_KEPT_MIN);
  const serious = new Set(past.filter(isSerious).slice(-OUTBOX_KEPT_MIN));
  return past.filter((event) => !serious.has(event));
}

/**
 * True if events after the subscriber's position `place` may have been dropped. Dropped events are
 * always older than the oldest retained `info` event. A subscriber at index 0 is new, and has
 * missed nothing.
 */
export function hasGapAfter(
  outbox: readonly ClusterEvent[],
  place: Pick<ClusterEvent, "index" | "ordinal">,
): boolean {
  if (place.index === 0 || outbox.length < OUTBOX_KEPT_MIN) return false;
  const oldest = outbox.slice(0, -OUTBOX_KEPT_MIN).find((event) => !isSerious(event));
  const complete = oldest ?? outbox.at(-OUTBOX_KEPT_MIN)!;
  const isBefore = place.index === complete.index && place.ordinal < complete.ordinal;
  return place.index < complete.index || isBefore;
}

function isSerious({ severity }: ClusterEvent): boolean {
  return severity !== "info";
}

function slowestCursorIndex(cursors: Cursors): number {
  return Math.min(Number.POSITIVE_INFINITY, ...[...cursors.values()].map(({ index }) => index));
}

function tooMany(spare: readonly ClusterEvent[], length: number): readonly ClusterEvent[] {
  if (length <= OUTBOX_KEPT_MAX) return [];
  const [serious, others] = [spare.filter(isSerious), spare.filter((event) => !isSerious(event))];
  return [...others, ...serious].slice(0, length - OUTBOX_KEPT_MAX + DROPPED_MIN);
}

function eventsOf(
  dropped: readonly ClusterEvent[],
  cursors: Cursors,
  atMs: number,
): readonly EventDraft[] {
  return [...cursors].flatMap(([recipient, place]) => {
    const missed = dropped.filter(
      ({ index, ordinal }) =>
        index > place.index || (index === place.index && ordinal > place.ordinal),
    );
    const [first] = missed;
    if (first === undefined) return [];
    const types = [...new Set(missed.map(({ type }) => type))].sort().join(" ");
    const count = String(missed.length);
    const message = `dropped ${count} undelivered events for ${recipient} because its backlog was too long: ${types}`;
    const sink = recipient.split("/")[0] ?? recipient;
    const data = { sink, recipient, count, types, first: eventId(first) };
    return [draft("notifier.events-dropped", "error", atMs, message, { data })];
  });
}

/**
 * Trims the outbox exactly as releases before 0.3.0 do, because replicas of all versions must stay
 * equal.
 */
function trimLikeOldReleases({ outbox, cursors }: Replica): void {
  const last = slowestCursorIndex(cursors);
  const newest = outbox.slice(0, -OUTBOX_KEPT_MIN);
  const removable = newest.findLastIndex(({ index }) => index < last) + 1;
  outbox.splice(0, Math.max(removable, outbox.length - OUTBOX_KEPT_MAX));
}
