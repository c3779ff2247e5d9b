/**
 * What a copy of all events lacks, by where it ends. Pure. JetStream acknowledges events that are
 * not on its disks yet: after a power cut of all nodes some are missing that the cursor has passed.
 */
import type { ClusterEvent } from "@quorate/core";
import { BEGINNING, type Position, comparePositions, positionOf } from "./position.ts";
import type { Delivery } from "./sink.ts";

export interface CopyEnd {
  /** Of the last message that it ever got; 0: it never got one. */
  readonly sequence: number;
  /** Id of its last event; null: it has none now. */
  readonly eventId: string | null;
}

export type CopyLacks =
  /** This event is next. */
  | "nothingBefore"
  /** It is there already, and was acknowledged to nobody. */
  | "notThis"
  /** All that follows this place. */
  | Position;

const EVENT_ID = /^(\d+)\.(\d+)(?:-(\w+))?$/;

export function copyLacks(end: CopyEnd, { event, after = BEGINNING }: Delivery): CopyLacks {
  const place = placeOf(end, event);
  if (place === null) return "nothingBefore";
  if (comparePositions(place, after) < 0) return place;
  const isThere = comparePositions(positionOf(event), place) <= 0;
  // What is behind the others on purpose is delivered again
  const isInOrder = comparePositions(positionOf(event), after) > 0;
  return isThere && isInOrder ? "notThis" : "nothingBefore";
}

/** Null: it does not say. It was emptied, its events were too old, or others write into it. */
function placeOf({ sequence, eventId }: CopyEnd, { founding }: ClusterEvent): Position | null {
  if (eventId === null) return sequence === 0 ? BEGINNING : null;
  const [, index, ordinal, ofCluster] = EVENT_ID.exec(eventId) ?? [];
  if (index === undefined || ordinal === undefined) return null;
  // A cluster of the same name was there before
  if (ofCluster !== founding) return BEGINNING;
  return { index: Number(index), ordinal: Number(ordinal) };
}
