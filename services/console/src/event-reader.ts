/** Reads a node's events page by page. */
import type { ClusterEvent, EventPage, ListEventsRequest, QuorateClient } from "@quorate/client";
import { hasWords } from "./model/event-text.ts";

type Reader = Pick<QuorateClient, "listEvents">;

const PAGE_SIZE = 1_000;
/** The cluster normally retains 4,000 events, and up to 20,000 more for a failing recipient. */
const PAGES_MAX = 25;
const MATCHES_MAX = 100;

/** Yields the retained events that match the request, newest first. */
export async function* eventsOf(
  client: Reader,
  filter: ListEventsRequest,
): AsyncGenerator<ClusterEvent> {
  let request: ListEventsRequest = { ...filter, limit: PAGE_SIZE };
  for (let pages = 0; pages < PAGES_MAX; pages += 1) {
    const { events, nextPage } = await client.listEvents(request);
    yield* events;
    if (nextPage === null) return;
    request = { ...request, page: nextPage };
  }
}

export async function searchEvents(
  client: Reader,
  filter: ListEventsRequest,
  words: string,
): Promise<EventPage> {
  const events: ClusterEvent[] = [];
  for await (const event of eventsOf(client, filter)) {
    if (!hasWords(event, words)) continue;
    if (events.length < MATCHES_MAX) events.push(event);
    else
      return { events, nextPage: { index: events.at(-1)!.index, ordinal: events.at(-1)!.ordinal } };
  }
  return { events, nextPage: null };
}
