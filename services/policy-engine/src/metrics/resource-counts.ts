/**
 * How often resources have started and failed since this service runs: counted from the events that
 * the cluster keeps, whenever somebody asks.
 */
import type { ClusterEvent, WallMs } from "@quorate/core";
import { configuredId } from "@quorate/replica";

export interface ResourceCounts {
  /** By the id in the CIB, which all instances of a clone share. */
  readonly starts: ReadonlyMap<string, number>;
  readonly failures: ReadonlyMap<string, number>;
}

/**
 * Events from before `sinceMs` do not count: how many of them are kept differs from time to time,
 * and Prometheus takes a counter that went down for a new one.
 */
export function createResourceCounter(
  sinceMs: WallMs,
): (outbox: readonly ClusterEvent[]) => ResourceCounts {
  const starts = new Map<string, number>();
  const failures = new Map<string, number>();
  const countsOf = new Map([
    ["resource.started", starts],
    ["resource.failed", failures],
  ]);
  let counted = 0;
  return (outbox) => {
    const firstNew = outbox.findLastIndex(({ index }) => index <= counted) + 1;
    for (const { type, resource, atMs } of outbox.slice(firstNew)) {
      const counts = countsOf.get(type);
      if (counts === undefined || resource === null || atMs < sinceMs) continue;
      const id = configuredId(resource);
      counts.set(id, (counts.get(id) ?? 0) + 1);
    }
    counted = Math.max(counted, outbox.at(-1)?.index ?? 0);
    return { starts, failures };
  };
}
