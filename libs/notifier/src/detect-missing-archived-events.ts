/**
 * Detects events that are missing from the event archive (a JetStream stream) by checking its last
 * event. JetStream acknowledges events before they reach disk, so a power cut on all nodes can lose
 * events that already count as delivered.
 */
import type { ClusterEvent } from "@quorate/core";
import { BEGINNING, type Position, comparePositions, positionOf } from "./outbox-position.ts";
import type { Delivery } from "./sink.ts";

export interface ArchiveEnd {
  /** Sequence number of the last message ever stored, or 0 if there has been none. */
  readonly sequence: number;
  /** Id of the last stored event, or null if the archive is empty. */
  readonly eventId: string | null;
}

export type ArchiveGap =
  /** The archive lacks no earlier event, so the event being delivered can be stored next. */
  | "nothingBefore"
  /** The event being delivered is already in the archive, but the acknowledgement was lost. */
  | "notThis"
  /** The archive lacks all events after this outbox position. */
  | Position;

const EVENT_ID = /^(\d+)\.(\d+)(?:-(\w+))?$/;

export function findArchiveGap(
  end: ArchiveEnd,
  { event, after = BEGINNING }: Delivery,
): ArchiveGap {
  const position = positionFor(end, event);
  if (position === null) return "nothingBefore";
  if (comparePositions(position, after) < 0) return position;
  const isThere = comparePositions(positionOf(event), position) <= 0;
  // An event at or before the archive's delivery cursor was redelivered on request, and is stored
  // again.
  const isInOrder = comparePositions(positionOf(event), after) > 0;
  return isThere && isInOrder ? "notThis" : "nothingBefore";
}

/**
 * Returns the outbox position of the archive's last event. Returns null if that is unknown because
 * the archive was purged, its events expired, or another program wrote to it.
 */
function positionFor(
  { sequence, eventId }: ArchiveEnd,
  { founding }: ClusterEvent,
): Position | null {
  if (eventId === null) return sequence === 0 ? BEGINNING : null;
  const [, index, ordinal, ofCluster] = EVENT_ID.exec(eventId) ?? [];
  if (index === undefined || ordinal === undefined) return null;
  // The last event belongs to an earlier cluster with the same name.
  if (ofCluster !== founding) return BEGINNING;
  return { index: Number(index), ordinal: Number(ordinal) };
}
