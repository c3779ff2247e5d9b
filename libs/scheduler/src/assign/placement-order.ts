/**
 * The order in which top-level resources are assigned (see libs/scheduler/rules/2-assignment.md
 * B9).
 */
import { compareCapacity } from "../model/capacity.ts";
import type { Cluster } from "../model/cluster.ts";
import { mergeSort } from "../model/merge-sort.ts";
import { compareBytes, isAvailable } from "../model/node.ts";
import type { Node, Resource } from "../model/working-types.ts";
import { currentNode } from "../model/resource.ts";
import type { ScoreTable } from "../model/score-table.ts";
import { INFINITY } from "../model/score.ts";
import { hasUsableNode } from "./colocation-scores.ts";
import { mergeFurther } from "./dependent-preferences.ts";

/**
 * Sorts the resources for assignment. With placement-strategy=default, the configured order is
 * kept. The other strategies sort by priority, then by score on the current node, then by scores on
 * the best nodes.
 *
 * Sorts `cluster.resources` in place because later phases need the same order. For example, the
 * creation order of actions decides where an ordering cycle is broken (see
 * libs/scheduler/rules/3-actions.md U22).
 */
export function sortByPlacement(cluster: Cluster): readonly Resource[] {
  if (cluster.options.placement === "default") return cluster.resources;
  const room = (a: Node, b: Node): number =>
    cluster.options.placement === "balanced" ? compareCapacity(a.free, b.free) : 0;
  const nodes = mergeSort(
    cluster.nodes,
    (a, b) => nodeScore(b) - nodeScore(a) || room(a, b) || compareBytes(a.name, b.name),
  );
  const preferences = new Map(
    cluster.resources.map((resource) => [resource, totalPreferences(cluster, resource)]),
  );
  const sorted = mergeSort(cluster.resources, (a, b) =>
    compareByPreferences(a, b, { preferences, nodes }),
  );
  cluster.resources.splice(0, sorted.length, ...sorted);
  return cluster.resources;
}

function nodeScore(node: Node): number {
  return isAvailable(node) ? node.baseScore : -INFINITY;
}

interface Ranking {
  readonly preferences: ReadonlyMap<Resource, ScoreTable>;
  readonly nodes: readonly Node[];
}

function compareByPreferences(a: Resource, b: Resource, { preferences, nodes }: Ranking): number {
  const score = (resource: Resource, node: Node | null): number => {
    const table = preferences.get(resource);
    return node === null || table === undefined || !table.has(node.index)
      ? -INFINITY
      : table.get(node.index);
  };
  const place = (resource: Resource): Node | null =>
    resource.kind === "primitive" ? currentNode(resource) : (resource.runningOn[0] ?? null);
  const difference =
    b.settings.priority - a.settings.priority || score(b, place(b)) - score(a, place(a));
  if (difference !== 0) return difference;
  for (const node of nodes) {
    const here = score(b, node) - score(a, node);
    if (here !== 0) return here;
  }
  return 0;
}

/**
 * Returns the resource's node scores merged with the scores of its colocation primaries. For a
 * group, the merge starts from the scores of the last member.
 */
function totalPreferences(cluster: Cluster, resource: Resource): ScoreTable {
  const last = resource.kind === "group" ? resource.children.at(-1) : undefined;
  resource.merging = true;
  let total = last === undefined ? resource.scores : totalPreferences(cluster, last);
  if (last === undefined && hasUsableNode(cluster, total))
    total = mergeFurther(cluster, resource, total, {
      target: resource,
      factor: 1,
      flags: { active: false, nonnegative: false, thisWith: true },
    });
  resource.merging = false;
  return total;
}
