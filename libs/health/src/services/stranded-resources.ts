/** Finds the resources that a stopped node has left running, and whose maintenance has ended. */
import { type Cluster, type Resource, displayId, wholeOf } from "@quorate/scheduler";
import type { Shortfall } from "./shortfall.ts";

/** Returns one shortfall for each top-level resource and stopped node. */
export function strandedResources({ nodes }: Cluster): ReadonlyMap<Resource, readonly Shortfall[]> {
  const found = new Map<Resource, readonly Shortfall[]>();
  for (const { name: node, stranded } of nodes) {
    for (const [top, leaves] of Map.groupBy(stranded, wholeOf)) {
      const id = leaves.length === 1 ? displayId(leaves[0]!) : top.id;
      const head = { name: "resource-on-stopped-node", resource: top.id, node } as const;
      // The other instances of a clone may serve, and have their own outages
      const outage = top.kind === "clone" || top.orphan ? {} : { needs: [] };
      found.set(top, [...(found.get(top) ?? []), { ...head, id, cause: "", ...outage }]);
    }
  }
  return found;
}
