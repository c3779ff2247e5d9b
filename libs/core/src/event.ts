/**
 * What the cluster tells people and programs. Derived from committed log entries only (decision
 * D9).
 */
import type { LogIndex, NodeName, ResourceId, WallMs } from "./ids.ts";

export const EVENT_FAMILIES = [
  "node",
  "quorum",
  "dc",
  "fencing",
  "resource",
  "group",
  "transition",
  "cib",
  "notifier",
] as const;
export type EventFamily = (typeof EVENT_FAMILIES)[number];
export const EVENT_SEVERITIES = ["info", "warning", "error", "critical"] as const;
export type EventSeverity = (typeof EVENT_SEVERITIES)[number];

export interface ClusterEvent {
  /** Log index of the entry it comes from. */
  readonly index: LogIndex;
  /** Position among the events of one entry, from 0. */
  readonly ordinal: number;
  /**
   * Of this cluster: one that is made later under the same name begins at index 1 again, and has
   * another. Absent if the cluster was created before 0.3.0.
   */
  readonly founding?: string;
  /** Place of the event with which began what it belongs to: a failover, for example. */
  readonly incident?: string;
  /**
   * `<family>.<what-happened>`, for example `node.lost`, `fencing.succeeded`,
   * `group.failover-completed`.
   */
  readonly type: string;
  readonly severity: EventSeverity;
  readonly atMs: WallMs;
  readonly node: NodeName | null;
  readonly resource: ResourceId | null;
  /** The group or clone that the resource belongs to, if any. */
  readonly group?: ResourceId;
  /** One sentence for people. */
  readonly message: string;
  /** Machine-readable facts; values are short; never secrets. */
  readonly data: Readonly<Record<string, string>>;
  /** An event of before that one recipient gets again: it is told this one. */
  readonly original?: ClusterEvent;
}

type EventPlace = Pick<ClusterEvent, "index" | "ordinal">;

/** Unique for ever, and the same at each delivery: `<index>.<ordinal>-<founding>`. */
export function eventId(event: EventPlace & Pick<ClusterEvent, "founding">): string {
  const place = eventPlace(event);
  return event.founding === undefined ? place : `${place}-${event.founding}`;
}

/** Id of the event with which began what this one belongs to; null: it stands alone. */
export function incidentId({ incident, founding }: ClusterEvent): string | null {
  if (incident === undefined) return null;
  return founding === undefined ? incident : `${incident}-${founding}`;
}

/** Unique in its cluster. */
export function eventPlace({ index, ordinal }: EventPlace): string {
  return `${index}.${ordinal}`;
}

/** Events in outbox order. */
export function compareEvents(a: ClusterEvent, b: ClusterEvent): number {
  return a.index - b.index || a.ordinal - b.ordinal;
}
