/** Makes events; where they stand in the log is filled in when the entry is applied. */
import type {
  ClusterEvent,
  EventFacts,
  EventType,
  NodeName,
  ResourceId,
  WallMs,
} from "@quorate/core";

/** An event before it has its place in the log. */
export type EventDraft = Omit<ClusterEvent, "index" | "ordinal">;

interface About {
  readonly node?: NodeName;
  readonly resource?: ResourceId;
}

/** With the facts that the catalogue has for the type. */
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

/** Type and facts of an event that the cluster raises as others do: with an entry of its own. */
export function ownAlarm<T extends EventType>(
  type: T,
  data: EventFacts<T>,
): { readonly type: T; readonly data: Readonly<Record<string, string>> } {
  return { type, data: { ...data } };
}
