/** Says where resources are active, from the operation history alone. */
import { type Cib, attribute } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { historyOf, isActive, nodeState } from "@quorate/replica";

/** Maps each primitive that is active on one of `nodes` to those on which it is. */
export function activeResources(
  cib: Cib,
  nodes: readonly NodeName[],
): ReadonlyMap<ResourceId, readonly NodeName[]> {
  const found = new Map<ResourceId, NodeName[]>();
  for (const node of nodes) {
    const state = nodeState(cib, node);
    for (const history of state === null ? [] : historyOf(state).filter(isActive)) {
      // An instance of a unique clone counts as its primitive
      const id = (attribute(history, "id") ?? "").replace(/:\d+$/, "");
      found.set(id, [...(found.get(id) ?? []), node]);
    }
  }
  return found;
}

/** Returns the ids of the histories that show an active copy on the node. */
export function activeOn(cib: Cib, node: NodeName): readonly ResourceId[] {
  const state = nodeState(cib, node);
  const active = state === null ? [] : historyOf(state).filter(isActive);
  return active.map(({ attributes }) => attributes["id"] ?? "");
}
