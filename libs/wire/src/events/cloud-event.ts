/**
 * Converts events to CloudEvents 1.0 JSON (structured mode), as sent to webhooks and on
 * `quorate.<cluster>.events.>`. Source: CloudEvents specification 1.0.2, "Required" and "Optional
 * attributes"; JSON event format 1.0.2.
 */
import { eventId, incidentId, type ClusterEvent, type EventSeverity } from "@quorate/core";

export interface CloudEvent {
  readonly specversion: "1.0";
  /** The event's unique id, which receivers can use to drop duplicates. */
  readonly id: string;
  /** `/quorate/<cluster>`, with the name percent-encoded. */
  readonly source: string;
  /** `org.quorate.<family>.<what-happened>`. */
  readonly type: string;
  /** RFC 3339 in UTC with milliseconds. */
  readonly time: string;
  /** `<node>/<resource>`, `<node>` or `<resource>`. Absent for a cluster-wide event. */
  readonly subject?: string;
  /** The id of the first event of the incident, such as a failover, that this event belongs to. */
  readonly correlationid?: string;
  readonly datacontenttype: "application/json";
  readonly data: {
    readonly severity: EventSeverity;
    readonly message: string;
    readonly node: string | null;
    readonly resource: string | null;
    /** The group or clone that the resource belongs to, if any. */
    readonly group?: string;
    readonly facts: Readonly<Record<string, string>>;
  };
}

/** The latest time that a JavaScript Date can represent. */
const LAST_MOMENT_MS = 8.64e15;

/** `cluster` is the configured name of the cluster. */
export function eventToCloudEvent(event: ClusterEvent, cluster: string): CloudEvent {
  const subject = [event.node, event.resource]
    .filter((part) => part !== null && part !== "")
    .join("/");
  const incident = incidentId(event);
  return {
    specversion: "1.0",
    id: eventId(event),
    source: `/quorate/${encodeURIComponent(cluster)}`,
    type: `org.quorate.${event.type}`,
    time: new Date(Math.min(event.atMs, LAST_MOMENT_MS)).toISOString(),
    ...(subject === "" ? {} : { subject }),
    ...(incident === null ? {} : { correlationid: incident }),
    datacontenttype: "application/json",
    data: {
      severity: event.severity,
      message: event.message,
      node: event.node,
      resource: event.resource,
      ...(event.group === undefined ? {} : { group: event.group }),
      facts: event.data,
    },
  };
}
