/** Reads the retained events page by page. */
import type { ClusterEvent, EventSeverity, NodeName, ResourceId } from "@quorate/core";
import { unaryCall } from "@quorate/runtime/rpc";
import {
  type EventServiceClient,
  clusterEventFromProto,
  eventSeverityToProto,
} from "@quorate/wire";
import type { CallLimits } from "./call-limits.ts";
import type { EventPosition } from "./follow-events.ts";

/** An event must meet every condition that is present. */
export interface ListEventsRequest {
  /** Patterns in which `*` matches any text, such as `fencing.*`. */
  readonly types?: readonly string[];
  readonly node?: NodeName;
  /** A group or clone also matches the events of its members. */
  readonly resource?: ResourceId;
  /** The `incident` of any of the incident's events. */
  readonly incident?: string;
  readonly severityMin?: EventSeverity;
  readonly sinceMs?: number;
  readonly untilMs?: number;
  /** Defaults to 100, and is at most 1,000. */
  readonly limit?: number;
  /** `nextPage` of the previous result. */
  readonly page?: EventPosition;
}

export interface EventPage {
  /** Newest first. */
  readonly events: readonly ClusterEvent[];
  /** Null on the last page. */
  readonly nextPage: EventPosition | null;
}

export async function listEvents(
  client: EventServiceClient,
  limits: CallLimits,
  { types = [], limit = 0, page, severityMin, ...filter }: ListEventsRequest,
): Promise<EventPage> {
  const request = {
    ...filter,
    types,
    limit,
    page,
    severityMin: severityMin && eventSeverityToProto(severityMin),
  };
  const { events, nextPage } = await unaryCall(client, "listEvents", request, limits.change);
  return { events: events.map(clusterEventFromProto), nextPage: nextPage ?? null };
}
