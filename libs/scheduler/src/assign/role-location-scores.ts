/**
 * Applies a colocation with a clone's role to the dependent's node scores (see
 * libs/scheduler/rules/2-assignment.md E15).
 */
import type { Cluster } from "../model/cluster.ts";
import type { Colocation, Node, Resource } from "../model/working-types.ts";
import { leavesOf, mayChange } from "../model/resource.ts";
import { INFINITY, addScores } from "../model/score.ts";
import { pullLimit } from "./unpinned-scores.ts";

export interface RoleLookup {
  /** Returns the node's value of the colocation attribute. */
  readonly valueOf: (resource: Resource, node: Node) => string | undefined;
  readonly placeOf: (instance: Resource) => Node | undefined;
}

/**
 * Updates the node scores of `dependent`, which is not assigned yet. A mandatory colocation between
 * two Promoted roles is skipped here, because such a colocation affects only the later choice of
 * roles.
 */
export function applyRoleLocation(
  cluster: Cluster,
  dependent: Resource,
  clone: Resource,
  colocation: Colocation,
  { valueOf, placeOf }: RoleLookup,
): void {
  const { score, primaryRole, dependentRole } = colocation;
  const mandatory = score >= INFINITY;
  if (mandatory && dependentRole === "Promoted" && primaryRole === "Promoted") return;
  const reached = new Map<number, number>();
  for (const instance of clone.children) {
    const place = placeOf(instance);
    if (place === undefined || instance.nextRole !== primaryRole) continue;
    if (mandatory) {
      // Only the instance's own node gets the score, not other nodes with the same attribute value.
      if (dependent.scores.has(place.index))
        reached.set(
          place.index,
          addScores(reached.get(place.index) ?? 0, scoreOnNode(instance, place)),
        );
      continue;
    }
    for (const index of dependent.scores.listed()) {
      const node = cluster.nodeByIndex[index];
      if (node !== undefined && valueOf(dependent, node) === valueOf(clone, place))
        reached.set(index, addScores(reached.get(index) ?? 0, score));
    }
  }
  const most = mandatory ? pullLimit(dependent, clone, reached) : INFINITY;
  for (const index of dependent.scores.listed()) {
    const pull = reached.get(index);
    if (pull !== undefined) dependent.scores.add(index, Math.min(pull, most), 0);
    else if (mandatory) dependent.scores.set(index, -INFINITY);
  }
}

/**
 * Returns the instance's score on its assigned node. For a group, returns the score of the first
 * member on that node. For an unmanaged resource, returns the node's base score.
 */
function scoreOnNode(instance: Resource, place: Node): number {
  const leaf = leavesOf(instance).find((one) => one.assigned === place) ?? instance;
  if (!mayChange(leaf)) return place.baseScore;
  return leaf.scores.has(place.index) ? leaf.scores.get(place.index) : 0;
}
