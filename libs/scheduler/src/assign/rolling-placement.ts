/** The influence of a rolling run on the placement of resources. */
import type { Cluster } from "../model/cluster.ts";
import { isAvailable } from "../model/node.ts";
import { cloneOf, currentNode } from "../model/resource.ts";
import { INFINITY } from "../model/score.ts";
import type { Node, Resource } from "../model/working-types.ts";
import { addNodeScore, ban } from "../read/resources.ts";

/** Adds the moves that the run orders. Like `resource move`, they cannot override a ban. */
export function applyRollingMoves(cluster: Cluster): void {
  for (const { index, rolling } of cluster.nodes) {
    if (rolling === null) continue;
    for (const resource of cluster.resources) {
      if (!rolling.moves.has(resource.id) || topOf(resource) === null) continue;
      const term = { source: "location", id: "rolling-run", score: INFINITY };
      addNodeScore(cluster, resource, index, { ...term, text: "a drill moves it there" });
    }
  }
}

/** Keeps a database's clone off the node on which a database run works on its copy. */
export function applyRollingStops(cluster: Cluster): void {
  for (const { index, stoppedByRun } of cluster.nodes) {
    if (stoppedByRun === null) continue;
    const instance = cluster.allResources.find(({ configId }) => configId === stoppedByRun);
    const clone = instance === undefined ? null : cloneOf(instance);
    if (clone === null) continue;
    const term = ban("database-run", "`quorate database` keeps it stopped there", "database-run");
    addNodeScore(cluster, clone, index, term);
  }
}

export interface RollingChoice {
  readonly node: Node;
  readonly reason: string;
}

/**
 * Breaks a tie between the best nodes so that the run moves the resource as seldom as possible.
 * Scores are not changed, so the configuration always takes precedence. The resource's node from
 * before the run comes first: without stickiness, it would otherwise move again after the run.
 */
export function rollingChoice(resource: Resource, sorted: readonly Node[]): RollingChoice | null {
  const [best] = sorted;
  if (best === undefined || best.rolling === null) return null;
  const top = topOf(resource);
  const score = resource.scores.get(best.index);
  const tied = sorted.filter((one) => isAvailable(one) && resource.scores.get(one.index) === score);
  if (top === null || score < 0 || tied.length < 2) return null;
  const current = currentNode(resource);
  const rules: readonly (readonly [(node: Node) => boolean | undefined, string])[] = [
    [({ rolling }) => rolling?.moves.has(top.id), "a drill moves it there"],
    [(node) => node === current && score >= INFINITY, "it runs there"],
    [({ rolling }) => rolling?.home.has(resource.id), "it ran there before the rolling run"],
    [(node) => node === current, "it runs there, and a rolling run is in progress"],
    [({ rolling }) => rolling?.isDone, "the rolling run has finished that node"],
  ];
  for (const [matches, why] of rules) {
    const node = tied.find(matches);
    if (node !== undefined) return { node, reason: `${node.name} wins among equal nodes: ${why}` };
  }
  return null;
}

/** Returns the top-level resource, or null if that is a clone or bundle. */
function topOf(resource: Resource): Resource | null {
  if (resource.kind === "clone" || resource.kind === "bundle") return null;
  return resource.parent === null ? resource : topOf(resource.parent);
}
