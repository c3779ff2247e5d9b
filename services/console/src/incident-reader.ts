/** Collects the events of incidents from a node. */
import type { ClusterEvent, QuorateClient } from "@quorate/client";
import { QuorateError, compareEvents, eventPosition, isQuorateError } from "@quorate/core";
import { eventsOf } from "./event-reader.ts";
import { INCIDENT_TYPES, incidentEvents, withLongIncidents } from "./model/incident-events.ts";
import { type IncidentSummary, summarize } from "./model/incident.ts";
import { withQuorumOutages } from "./model/quorum-outages.ts";
import type { Incident } from "./model/responses.ts";
import { OPERATION_TYPES, timelineOf } from "./model/timeline.ts";

type Reader = Pick<QuorateClient, "listEvents" | "why">;

const EXPLAINED_MAX = 5;

/** Returns the retained incidents, newest first. */
export async function listIncidents(client: Reader): Promise<readonly IncidentSummary[]> {
  const all = await readAll(client);
  return [...new Set(all.flatMap(({ incident }) => incident ?? []))].toReversed().flatMap((id) => {
    const events = incidentEvents(id, all);
    return events.length === 0 ? [] : summarize(id, events);
  });
}

export async function readIncident(client: Reader, asked: string): Promise<Incident> {
  const all = await readAll(client);
  // An alert about a late fencing attempt names that attempt, which belongs to the earlier loss
  const id = all.find((event) => eventPosition(event) === asked)?.incident ?? asked;
  const events = incidentEvents(id, all);
  if (events.length === 0) {
    const message = `there is no incident ${id}, or its events are no longer retained`;
    throw new QuorateError("QUORATE_NOT_FOUND", message);
  }
  const summary = summarize(id, events);
  const explained = await Promise.all(
    summary.resources.slice(0, EXPLAINED_MAX).map((name) => explain(client, name, events.at(-1)!)),
  );
  return { summary, events, timeline: timelineOf(events), explanations: explained.flat() };
}

/** `why` describes a resource's latest decision, so it is left out if that came after `last`. */
async function explain(
  client: Reader,
  resource: string,
  last: ClusterEvent,
): Promise<Incident["explanations"]> {
  const { events } = await client.listEvents({ resource, types: OPERATION_TYPES, limit: 1 });
  if (events.length === 0 || compareEvents(events[0]!, last) > 0) return [];
  try {
    return [{ resource, lines: (await client.why({ resource })).lines }];
  } catch (error) {
    if (isQuorateError(error) && error.code === "QUORATE_NOT_FOUND") return []; // it was deleted
    throw error;
  }
}

/** Returns the events that can belong to an incident, oldest first. */
async function readAll(client: Reader): Promise<readonly ClusterEvent[]> {
  const all = await Array.fromAsync(eventsOf(client, { types: INCIDENT_TYPES }));
  return withQuorumOutages(withLongIncidents(all.toReversed()));
}
