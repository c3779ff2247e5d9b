/**
 * Counts resource starts and failures since this service started. The counts are updated from the
 * outbox at each scrape.
 */
import type { ClusterEvent, WallMs } from "@quorate/core";
import { configuredId } from "@quorate/replica";

export interface ResourceCounts {
  /** Keyed by the resource id in the CIB, which all instances of a clone share. */
  readonly starts: ReadonlyMap<string, number>;
  readonly failures: ReadonlyMap<string, number>;
}

/**
 * Creates a counter of resource starts and failures. Events from before `sinceMs` are ignored,
 * because the count would decrease as old events are dropped, and Prometheus would treat the
 * decrease as a counter reset.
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
