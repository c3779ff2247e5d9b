/** Builds events. An event's log position is filled in when the log entry is applied. */
import type {
  ClusterEvent,
  EventFacts,
  EventType,
  NodeName,
  ResourceId,
  WallMs,
} from "@quorate/core";

/** An event without its log position. */
export type EventDraft = Omit<ClusterEvent, "index" | "ordinal">;

interface About {
  readonly node?: NodeName;
  readonly resource?: ResourceId;
}

/** Creates an event whose `data` is type-checked against the event catalogue. */
export function draft<T extends EventType>(
  type: T,
  severity: EventDraft["severity"],
  atMs: WallMs,
  message: string,
  { node, resource, data }: About & { readonly data: EventFacts<T> },
): EventDraft {
  const about = { node: node ?? null, resource: resource ?? null };
  return { type, severity, atMs, message, ...about, data: { ...data } };
}

/**
 * Returns the `type` and `data` of an `alarm` command, type-checked against the event catalogue.
 */
export function ownAlarm<T extends EventType>(
  type: T,
  data: EventFacts<T>,
): { readonly type: T; readonly data: Readonly<Record<string, string>> } {
  return { type, data: { ...data } };
}
