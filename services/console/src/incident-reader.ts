/** Collects the events of incidents from a node. */
import type { ClusterEvent, ListEventsRequest, QuorateClient } from "@quorate/client";
import { QuorateError, compareEvents, isQuorateError } from "@quorate/core";
import {
  type IncidentSummary,
  SUMMARY_TYPES,
  incidentEvents,
  summarize,
} from "./model/incident.ts";
import type { Incident } from "./model/responses.ts";
import { OPERATION_TYPES, timelineOf } from "./model/timeline.ts";

type Reader = Pick<QuorateClient, "listEvents" | "why">;

const PAGE_SIZE = 1_000;
/** The cluster normally retains 4,000 events, and up to 20,000 more for a failing recipient. */
const PAGES_MAX = 25;
const EXPLAINED_MAX = 5;
/** Events of one incident may come from nodes whose clocks differ. */
const SKEW_MS = 60_000;
/** The cluster closes an incident after this time. */
const INCIDENT_MS = 3_600_000;

/** Returns the retained incidents, newest first. */
export async function listIncidents(client: Reader): Promise<readonly IncidentSummary[]> {
  const events = await readAll(client, { types: SUMMARY_TYPES });
  return [...Map.groupBy(events, ({ incident }) => incident)]
    .flatMap(([id, own]) => (id === undefined ? [] : summarize(id, own)))
    .toReversed();
}

export async function readIncident(client: Reader, id: string): Promise<Incident> {
  const [first] = await readAll(client, { incident: id, types: SUMMARY_TYPES });
  if (first === undefined) {
    const message = `there is no incident ${id}, or its events are no longer retained`;
    throw new QuorateError("QUORATE_NOT_FOUND", message);
  }
  // A suspicion precedes its incident by up to the longest announced pause, which is also an hour
  const reachMs = INCIDENT_MS + SKEW_MS;
  const nearby = await readAll(client, {
    types: ["node.*", "dc.elected", "fencing.*", "resource.*", "group.*", "transition.completed"],
    sinceMs: first.atMs - reachMs,
    untilMs: first.atMs + reachMs,
  });
  const events = incidentEvents(id, nearby);
  const summary = summarize(
    id,
    events.filter(({ incident }) => incident === id),
  );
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

/** Returns the matching events, oldest first. */
async function readAll(client: Reader, filter: ListEventsRequest): Promise<ClusterEvent[]> {
  const all: ClusterEvent[] = [];
  let request = { ...filter, limit: PAGE_SIZE };
  for (let pages = 0; pages < PAGES_MAX; pages += 1) {
    const { events, nextPage } = await client.listEvents(request);
    all.push(...events);
    if (nextPage === null) break;
    request = { ...request, page: nextPage };
  }
  return all.toReversed();
}
