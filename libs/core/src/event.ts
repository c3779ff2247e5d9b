/**
 * Cluster events for users and programs. They are derived from committed log entries, except for
 * direct alarms (decision "Events").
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
export const EVENT_SEVERITIES = ["info", "warning", "error", "critical"] as const;
export type EventSeverity = (typeof EVENT_SEVERITIES)[number];

export interface ClusterEvent {
  /** Index of the log entry that produced the event, or 0 for a direct alarm. */
  readonly index: LogIndex;
  /** Position among the events of one entry, from 0. */
  readonly ordinal: number;
  /**
   * Id assigned when the cluster was bootstrapped. It keeps event ids unique if a cluster is
   * recreated under the same name. Absent if the cluster was created before 0.3.0.
   */
  readonly founding?: string;
  /**
   * The position (`<index>.<ordinal>`) of the first event of the incident, such as a failover, that
   * this event belongs to.
   */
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
  /** A human-readable sentence. */
  readonly message: string;
  /** Machine-readable details of the event. The values are short and never contain secrets. */
  readonly data: Readonly<Record<string, string>>;
  /**
   * Set if this event is a request to redeliver an earlier event. Holds that earlier event, which
   * the recipient receives in place of the request.
   */
  readonly original?: ClusterEvent;
}

type EventPosition = Pick<ClusterEvent, "index" | "ordinal">;

/** Returns `<index>.<ordinal>-<bootstrap id>`, which is unique and the same on every delivery. */
export function eventId(event: EventPosition & Pick<ClusterEvent, "founding">): string {
  const position = eventPosition(event);
  return event.founding === undefined ? position : `${position}-${event.founding}`;
}

/** Returns the id of the first event of this event's incident, or null if there is no incident. */
export function incidentId({ incident, founding }: ClusterEvent): string | null {
  if (incident === undefined) return null;
  return founding === undefined ? incident : `${incident}-${founding}`;
}

/** Returns the event's position in the log, which is unique within one cluster. */
export function eventPosition({ index, ordinal }: EventPosition): string {
  return `${index}.${ordinal}`;
}

/** Compares events by their position in the log. */
export function compareEvents(a: EventPosition, b: EventPosition): number {
  return a.index - b.index || a.ordinal - b.ordinal;
}
