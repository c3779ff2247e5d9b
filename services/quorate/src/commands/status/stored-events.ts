/** Reads the events that the cluster still stores. */
import { callOrFallback } from "@quorate/cli";
import type { ClusterEvent, ListEventsRequest, QuorateClient } from "@quorate/client";
import { matchesQuery } from "@quorate/notifier";

const PAGE_SIZE = 1_000;

/** Returns the matching events, oldest first. */
export function storedEvents(
  client: QuorateClient,
  filter: ListEventsRequest,
): Promise<readonly ClusterEvent[]> {
  return callOrFallback(
    () => listAll(client, filter),
    () => filterStream(client, filter),
  );
}

async function listAll(client: QuorateClient, filter: ListEventsRequest): Promise<ClusterEvent[]> {
  const all: ClusterEvent[] = [];
  for (let request = { ...filter, limit: PAGE_SIZE }; ;) {
    const { events, nextPage } = await client.listEvents(request);
    all.push(...events);
    if (nextPage === null) return all.toReversed();
    request = { ...request, page: nextPage };
  }
}

/** Reads the events from the stream, which nodes of every version have. */
export async function filterStream(
  client: QuorateClient,
  filter: ListEventsRequest,
): Promise<ClusterEvent[]> {
  const all: ClusterEvent[] = [];
  let failure: Error | null = null;
  await client.followEvents({
    live: false,
    onEvent(event) {
      if (matchesQuery(event, filter)) all.push(event);
    },
    onError(error, willRetry) {
      if (!willRetry) failure = error;
    },
  }).ended;
  if (failure !== null) throw failure as Error;
  return all;
}
