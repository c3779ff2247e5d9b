/** A position in the outbox, covering one event and all events before it. */
import type { ClusterEvent, LogIndex } from "@quorate/core";

export interface Position {
  readonly index: LogIndex;
  readonly ordinal: number;
}

/** The position before the first event. Log indexes start at 1. */
export const BEGINNING: Position = { index: 0, ordinal: 0 };

/** Negative when `a` comes before `b`. */
export function comparePositions(a: Position, b: Position): number {
  return a.index - b.index || a.ordinal - b.ordinal;
}

/** Parses `INDEX.ORDINAL`. Returns `BEGINNING` for any other text. */
export function positionFrom(place: string): Position {
  const [, index, ordinal] = /^(\d{1,15})\.(\d{1,9})$/.exec(place) ?? [];
  if (index === undefined || ordinal === undefined) return BEGINNING;
  return { index: Number(index), ordinal: Number(ordinal) };
}

export function positionOf(event: ClusterEvent): Position {
  return { index: event.index, ordinal: event.ordinal };
}
