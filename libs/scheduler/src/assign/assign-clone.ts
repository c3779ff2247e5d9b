/**
 * Assigns the instances of a clone to nodes (see docs/scheduler-rules/2-assignment.md E3 to E9).
 */
import { addThisWith, addWithThis } from "../constraints/colocation.ts";
import type { Cluster } from "../model/cluster.ts";
import { isAvailable } from "../model/node.ts";
import type { Colocation, Node, Resource } from "../model/working-types.ts";
import type { ScoreTable } from "../model/score-table.ts";
import { INFINITY, scoreFactor } from "../model/score.ts";
import { addNodeScore, ban } from "../read/resources.ts";
import { hasInfluence, mergePreferences } from "./colocation-scores.ts";
import { instanceNode, sortInstances } from "./instance-order.ts";
import { addPromotionScores } from "./promotion-scores.ts";
import { chooseRoles } from "./promotion.ts";
import { undoAssignment } from "./finalize-assignment.ts";

/**
 * Assigns one resource. Passed as a callback because resource and clone assignment call each other.
 */
export type Assign = (cluster: Cluster, resource: Resource, preferred: Node | null) => Node | null;

interface Distribution {
  readonly assign: Assign;
  readonly clone: Resource;
  readonly max: number;
  readonly perNode: number;
  /**
   * True if there are fewer instances than usable nodes. Otherwise every node gets an instance, so
   * optional (finite, positive) colocations cannot affect the placement.
   */
  readonly selective: boolean;
  /** Number of instances assigned to each node so far, by `Node.index`. */
  readonly counters: Map<number, number>;
  assigned: number;
}

export function assignClone(cluster: Cluster, clone: Resource, assign: Assign): null {
  if (!clone.provisional || clone.assigning || clone.clone === null) return null;
  clone.assigning = true;
  if (clone.clone.promotable) addPromotionScores(cluster, clone);
  for (const colocation of clone.thisWith) assign(cluster, colocation.primary, null);
  for (const colocation of clone.withThis) {
    if (!hasInfluence(colocation, clone)) continue;
    clone.scores = mergePreferences(cluster, colocation.dependent, clone.scores, {
      attribute: colocation.attribute,
      factor: scoreFactor(colocation.score),
      flags: { active: true, nonnegative: true, thisWith: false },
    });
  }
  clone.children = sortInstances(cluster, clone, clone.children);
  distribute(cluster, clone, {
    instances: clone.children,
    max: clone.clone.max,
    perNode: clone.clone.nodeMax,
    assign,
  });
  if (clone.clone.promotable) chooseRoles(cluster, clone);
  clone.provisional = false;
  clone.assigning = false;
  return null;
}

/**
 * Distributes clone instances or bundle containers over the nodes. The `clone` parameter is the
 * clone or bundle that they belong to.
 */
export function distribute(
  cluster: Cluster,
  clone: Resource,
  {
    instances,
    max,
    perNode,
    assign,
  }: Pick<Distribution, "max" | "perNode" | "assign"> & { readonly instances: readonly Resource[] },
): void {
  const available = clone.scores.listed().filter((index) => usable(cluster, index)).length;
  const optimal = available === 0 ? max : Math.max(1, Math.floor(max / available));
  const plan: Distribution = {
    assign,
    clone,
    max,
    perNode,
    selective: max < available,
    counters: new Map(),
    assigned: 0,
  };
  for (const instance of instances) {
    if (plan.assigned >= max) break;
    keepInPlace(cluster, plan, instance, optimal);
  }
  for (const instance of instances) {
    if (!instance.provisional) continue;
    if (plan.assigned >= max) {
      for (const node of cluster.nodes)
        addNodeScore(
          cluster,
          instance,
          node.index,
          ban("clone", "the clone already has clone-max instances", "clone-max"),
        );
    } else if (tryInstance(cluster, plan, instance, null)) {
      plan.assigned++;
    }
  }
}

function usable(cluster: Cluster, index: number): boolean {
  const node = cluster.nodeByIndex[index];
  return node !== undefined && isAvailable(node);
}

/**
 * First pass: keeps a running instance on its node, unless the node already has its fair share of
 * the instances.
 */
function keepInPlace(
  cluster: Cluster,
  plan: Distribution,
  instance: Resource,
  optimal: number,
): void {
  const node = instanceNode(instance);
  if (node === null || !instance.provisional || instance.failed) return;
  if (!isAvailable(node) || node.baseScore < 0) return;
  if (plan.clone.scores.has(node.index) && (plan.counters.get(node.index) ?? 0) >= optimal) return;
  if (tryInstance(cluster, plan, instance, node)) plan.assigned++;
}

/**
 * Tries to assign a clone instance to a node, and returns true on success. If the instance ends up
 * on a node other than `preferred`, returns false, and also undoes the assignment if the instance
 * is a primitive.
 */
function tryInstance(
  cluster: Cluster,
  plan: Distribution,
  instance: Resource,
  preferred: Node | null,
): boolean {
  addCloneColocations(plan, instance);
  if (
    preferred !== null &&
    (!instance.scores.has(preferred.index) || instance.scores.get(preferred.index) < 0)
  )
    return false;
  limitNodes(cluster, plan, instance);
  const saved = saveTables(instance);
  const node = plan.assign(cluster, instance, preferred);
  if (preferred !== null && node !== null && node !== preferred) {
    if (instance.kind === "primitive") {
      restoreTables(saved);
      undoAssignment(instance);
    }
    return false;
  }
  if (node === null) return false;
  plan.counters.set(node.index, (plan.counters.get(node.index) ?? 0) + 1);
  return true;
}

/**
 * Copies the clone's colocations to an instance. Colocations with a finite positive score are
 * copied only if the clone has fewer instances than usable nodes, because otherwise they cannot
 * affect the placement.
 */
function addCloneColocations(plan: Distribution, instance: Resource): void {
  for (const colocation of plan.clone.thisWith) {
    if (plan.selective || colocation.score < 0 || colocation.score >= INFINITY)
      append(instance, colocation, "thisWith");
  }
  for (const colocation of plan.clone.withThis) {
    if (hasInfluence(colocation, instance) && (plan.selective || colocation.score < 0))
      append(instance, colocation, "withThis");
  }
}

/**
 * Adds a copy of the colocation to the instance. As in Pacemaker, a second attempt to assign the
 * instance adds another copy, so the colocation then counts twice.
 */
function append(instance: Resource, colocation: Colocation, list: "thisWith" | "withThis"): void {
  if (list === "thisWith") addThisWith(instance, { ...colocation });
  else addWithThis(instance, { ...colocation });
}

function limitNodes(cluster: Cluster, plan: Distribution, instance: Resource): void {
  for (const index of instance.scores.listed()) {
    const reason = limitReason(cluster, plan, instance, index);
    if (reason !== null) addNodeScore(cluster, instance, index, ban("clone", reason));
  }
}

function limitReason(
  cluster: Cluster,
  { clone, counters, perNode }: Distribution,
  instance: Resource,
  index: number,
): string | null {
  if (!usable(cluster, index)) return "the node is unavailable";
  if (instance.orphan) return "this instance exceeds clone-max";
  if (!clone.scores.has(index)) return `${clone.id} is not allowed there`;
  if (clone.scores.get(index) < 0)
    return `${clone.id} must not run there${whyAgainst(clone, index)}`;
  if ((counters.get(index) ?? 0) < perNode) return null;
  // Anonymous instances never share a node.
  if (!instance.unique) return "an instance is there already";
  return `${perNode === 1 ? "an instance is" : `${perNode} instances are`} there already (clone-node-max is ${perNode})`;
}

/**
 * Describes the clone's most negative score contribution on a node, as a message suffix that starts
 * with ": ". Returns "" if no contribution is negative.
 */
function whyAgainst(clone: Resource, index: number): string {
  const against = clone.terms.flatMap(({ node, term }) =>
    node === index && term.score < 0 ? [term] : [],
  );
  const worst = against.toSorted((a, b) => a.score - b.score)[0];
  return worst === undefined ? "" : `: ${worst.text}`;
}

function saveTables(
  resource: Resource,
): { readonly resource: Resource; readonly scores: ScoreTable; readonly terms: number }[] {
  return [
    { resource, scores: resource.scores.copy(), terms: resource.terms.length },
    ...resource.children.flatMap(saveTables),
  ];
}

function restoreTables(saved: ReturnType<typeof saveTables>): void {
  for (const { resource, scores, terms } of saved) {
    resource.scores = scores;
    resource.terms.length = terms;
  }
}
