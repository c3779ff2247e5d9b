/** Selects events for `quorate events` and for the ListEvents call. */
import { type ClusterEvent, EVENT_SEVERITIES, type EventSeverity } from "@quorate/core";
import { matchesPattern } from "./routing.ts";

/** An event must meet every condition that is present. */
export interface EventQuery {
  /** Type patterns, in which `*` matches any text. An empty list matches all types. */
  readonly types?: readonly string[];
  readonly node?: string | null | undefined;
  /** A group or clone also matches the events of its members. */
  readonly resource?: string | null | undefined;
  /** An incident's id, with or without the cluster's suffix. */
  readonly incident?: string | null | undefined;
  readonly severityMin?: EventSeverity | null | undefined;
  readonly sinceMs?: number | null | undefined;
  readonly untilMs?: number | null | undefined;
}

export function matchesQuery(event: ClusterEvent, query: EventQuery): boolean {
  const { types = [], node, resource, incident, severityMin, sinceMs, untilMs } = query;
  if (event.atMs < (sinceMs ?? 0) || event.atMs > (untilMs ?? Infinity)) return false;
  if (node && event.node?.toLowerCase() !== node.toLowerCase()) return false;
  if (resource && event.resource !== resource && event.group !== resource) return false;
  if (incident && event.incident !== incident.split("-")[0]) return false;
  const rank = EVENT_SEVERITIES.indexOf(event.severity);
  if (rank < EVENT_SEVERITIES.indexOf(severityMin ?? "info")) return false;
  const type = event.type.toLowerCase();
  return types.length === 0 || types.some((pattern) => matchesPattern(pattern.toLowerCase(), type));
}
