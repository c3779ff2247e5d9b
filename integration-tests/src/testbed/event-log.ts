/**
 * Merges the event streams of all nodes into one log, and checks that all nodes report the same
 * events.
 */
import { type ClusterEvent, compareEvents, eventId } from "@quorate/core";
import type { EventPosition, QuorateClient } from "@quorate/client";

export interface EventFilter {
  readonly type?: string;
  readonly node?: string;
  /** A resource name, or a prefix followed by `*`. */
  readonly resource?: string;
  readonly after?: EventPosition;
}

export interface EventLog {
  /** Returns the position of the end of the log, for use as a filter's `after`. */
  mark(): EventPosition;
  /** Returns the matching events, in the order in which they were committed. */
  find(filter: EventFilter): ClusterEvent[];
  /** Lists events that differ between nodes, and streams that failed. Must stay empty. */
  problems(): readonly string[];
  close(): void;
}

/**
 * The cluster whose events are collected. Only the names of its machines are used, so any kind of
 * test machine works.
 */
export interface EventSource {
  readonly machines: ReadonlyMap<string, unknown>;
  client(node: string): QuorateClient;
}

export function followCluster(cluster: EventSource): EventLog {
  const known = new Map<string, ClusterEvent>();
  const problems: string[] = [];
  const streams = [...cluster.machines.keys()].map((node) =>
    cluster.client(node).followEvents({
      live: true,
      onEvent(event) {
        const id = eventId(event);
        const before = known.get(id);
        if (before === undefined) known.set(id, event);
        else if (JSON.stringify(before) !== JSON.stringify(event))
          problems.push(
            `event ${id} is ${JSON.stringify(before)}, but on ${node} ${JSON.stringify(event)}`,
          );
      },
      onError(error, willRetry) {
        if (!willRetry) problems.push(`the event stream of ${node} ended: ${error.message}`);
      },
    }),
  );
  const sorted = (): ClusterEvent[] => [...known.values()].sort(compareEvents);
  return {
    mark() {
      const last = sorted().at(-1);
      return { index: last?.index ?? 0, ordinal: last?.ordinal ?? 0 };
    },
    find: (filter) => sorted().filter((event) => fits(event, filter)),
    problems: () => problems,
    close: () => {
      for (const stream of streams) stream.close();
    },
  };
}

function fits(event: ClusterEvent, { type, node, resource, after }: EventFilter): boolean {
  if (
    after !== undefined &&
    (event.index < after.index || (event.index === after.index && event.ordinal <= after.ordinal))
  )
    return false;
  if (type !== undefined && event.type !== type) return false;
  if (node !== undefined && event.node !== node) return false;
  if (resource === undefined) return true;
  return resource.endsWith("*")
    ? (event.resource ?? "").startsWith(resource.slice(0, -1))
    : event.resource === resource;
}
