/** Pairs the instances of interleaved clones (see libs/scheduler/rules/3-actions.md O14, O15). */
import { assignedNodes, sortNodes } from "../assign/colocation-scores.ts";
import { hasParts, isInterleaved, partsOf } from "../model/bundle.ts";
import type { Cluster } from "../model/cluster.ts";
import type { Node, PlannedAction, Resource } from "../model/working-types.ts";
import { leavesOf } from "../model/resource.ts";

export function interleaves(first: PlannedAction, next: PlannedAction): boolean {
  if (
    first.resource === null ||
    next.resource === null ||
    !hasParts(first.resource) ||
    !hasParts(next.resource) ||
    first.resource === next.resource
  )
    return false;
  const goingDown = next.task === "stop" || next.task === "demote";
  return isInterleaved(goingDown ? first.resource : next.resource);
}

/**
 * Returns the instance of `clone` that is on the same node as `instance`. If `instance` is not on
 * exactly one node, searches the nodes that `instance` is allowed on, best first.
 */
export function findPair(
  cluster: Cluster,
  clone: Resource,
  instance: Resource,
  current: boolean,
): Resource | null {
  const places = placesOf(instance, current);
  const [only] = places;
  if (only !== undefined && places.length === 1) return matching(clone, only, current);
  for (const node of sortNodes(cluster, instance.scores, null)) {
    const found = matching(clone, node, current);
    if (found !== null) return found;
  }
  return null;
}

function matching(clone: Resource, node: Node, current: boolean): Resource | null {
  const parts = current
    ? (clone.partRunningOn ??= partsByNode(clone, true))
    : (clone.partOn ??= partsByNode(clone, false));
  return parts.get(node) ?? null;
}

/**
 * Maps each node to the first instance on it. Skips instances that are blocked or span several
 * nodes.
 */
function partsByNode(clone: Resource, current: boolean): ReadonlyMap<Node, Resource> {
  const parts = new Map<Node, Resource>();
  for (const part of partsOf(clone)) {
    const [place, more] = placesOf(part, current);
    if (place !== undefined && more === undefined && !parts.has(place) && !isBlocked(part))
      parts.set(place, part);
  }
  return parts;
}

function placesOf(resource: Resource, current: boolean): readonly Node[] {
  return current
    ? [...new Set(leavesOf(resource).flatMap((leaf) => leaf.runningOn))]
    : assignedNodes(resource);
}

function isBlocked(resource: Resource): boolean {
  return resource.blocked || resource.children.some(isBlocked);
}
