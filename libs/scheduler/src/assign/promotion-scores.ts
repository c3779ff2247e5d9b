/**
 * Reads the promotion scores of clone instances from node attributes (see
 * libs/scheduler/rules/2-assignment.md E11, E16).
 */
import { attributesFor } from "../model/bundle.ts";
import type { Cluster } from "../model/cluster.ts";
import { isAvailable } from "../model/node.ts";
import type { Node, PromotionState, Resource } from "../model/working-types.ts";
import { leavesOf } from "../model/resource.ts";
import { parseScore } from "@quorate/cib";

/**
 * Adds positive promotion scores to each instance's node scores and priority. This runs before
 * assignment, so that instances prefer the nodes where they can be promoted, and promotable
 * instances are assigned first.
 */
export function addPromotionScores(cluster: Cluster, clone: Resource): void {
  for (const instance of clone.children) {
    const promotion = unranked(instance);
    instance.promotion = promotion;
    for (const index of instance.scores.listed()) {
      const node = cluster.nodeByIndex[index];
      if (node === undefined || !isAvailable(node)) continue;
      const score = promotionScore(cluster, clone, instance, node);
      if (score === null || score <= 0) continue;
      instance.scores.add(index, score, node.baseScore);
      instance.terms.push({
        node: index,
        term: {
          source: "promotion",
          id: attributeName(instance),
          score,
          text: `its promotion score there is ${score}`,
        },
      });
      promotion.priority = Math.max(promotion.priority, score);
    }
  }
}

export function unranked(instance: Resource): PromotionState {
  return { priority: instance.settings.priority, index: 0, colocated: 0, terms: [], choice: null };
}

/**
 * Returns the instance's promotion score on a node, or null if no promotion attribute applies to
 * the instance. A group's score is the plain sum of its members' scores, with no special handling
 * of INFINITY.
 */
export function promotionScore(
  cluster: Cluster,
  clone: Resource,
  instance: Resource,
  node: Node,
): number | null {
  let sum: number | null = null;
  for (const leaf of leavesOf(instance)) {
    const score = leafScore(cluster, clone, leaf, node);
    if (score !== null) sum = (sum ?? 0) + score;
  }
  return sum;
}

function leafScore(cluster: Cluster, clone: Resource, leaf: Resource, node: Node): number | null {
  if (
    !concerns(cluster, clone, leaf, node) ||
    !leaf.scores.has(node.index) ||
    leaf.scores.get(node.index) < 0
  )
    return null;
  const attributes = attributesFor(leaf, node, leaf.provisional ? "current" : "assigned");
  const value =
    attributes.get(`master-${leaf.historyName ?? leaf.id}`) ??
    (leaf.unique ? undefined : attributes.get(`master-${leaf.configId}`));
  return value === undefined ? null : parseScore(value);
}

/** Returns the name of the promotion attribute, for display. */
export function attributeName(instance: Resource): string {
  return leavesOf(instance)
    .map((leaf) => `master-${leaf.unique ? leaf.id : leaf.configId}`)
    .join(" ");
}

/**
 * True if the node's promotion score attribute applies to the instance `leaf`. The instances of an
 * anonymous clone share one attribute, which applies to the instance that is active on the node.
 */
function concerns(cluster: Cluster, clone: Resource, leaf: Resource, node: Node): boolean {
  if (!leaf.unique) {
    const alike = leavesOf(clone).filter((other) => other.configId === leaf.configId);
    const active = alike.find((other) => other.runningOn.includes(node));
    if (
      active === leaf ||
      (active === undefined && alike.some((other) => cluster.known.has(other, node)))
    )
      return true;
  }
  if (leaf.runningOn.length === 0 && !cluster.known.isAnywhere(leaf)) return true;
  return cluster.known.has(leaf, node) || leaf.runningOn.includes(node);
}
