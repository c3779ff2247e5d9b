/**
 * Assigns the instances of a clone to nodes (see libs/scheduler/rules/2-assignment.md E3 to E9).
 */
import { asDependent, asPrimary } from "../constraints/effective-colocations.ts";
import type { Cluster } from "../model/cluster.ts";
import { applies } from "../model/deliberate-rules.ts";
import { isAvailable } from "../model/node.ts";
import type { Node, Resource } from "../model/working-types.ts";
import type { ScoreTable } from "../model/score-table.ts";
import { addNodeScore, ban } from "../read/resources.ts";
import { considerDependent } from "./dependent-preferences.ts";
import { instanceNode, sortInstances } from "./instance-order.ts";
import { addPromotionScores } from "./promotion-scores.ts";
import { chooseRoles } from "./promotion.ts";
import { undoAssignment } from "./finalize-assignment.ts";

/**
 * Assigns one resource. Passed as a callback because resource and clone assignment call each other.
 */
export type Assign = (
  cluster: Cluster,
  resource: Resource,
  preferred: Node | null,
  tentative?: boolean,
) => Node | null;

interface Distribution {
  readonly assign: Assign;
  readonly clone: Resource;
  readonly max: number;
  readonly perNode: number;
  /** Number of instances assigned to each node so far, by `Node.index`. */
  readonly counters: Map<number, number>;
  /** Places on each node that are kept free for other instances while one tries to stay. */
  readonly reserved: Map<number, number>;
  assigned: number;
}

export function assignClone(cluster: Cluster, clone: Resource, assign: Assign): null {
  if (!clone.provisional || clone.assigning || clone.clone === null) return null;
  clone.assigning = true;
  if (clone.clone.promotable) addPromotionScores(cluster, clone);
  for (const { primary } of asDependent(clone)) assign(cluster, primary, null);
  for (const colocation of asPrimary(clone)) considerDependent(cluster, clone, colocation);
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
    counters: new Map(),
    reserved: new Map(),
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
    } else if (!instance.assigning) {
      limitNodes(cluster, plan, instance);
      count(plan, assign(cluster, instance, null));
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
  if (!instance.scores.has(node.index) || instance.scores.get(node.index) < 0) return;
  if (!instance.assigning && staysOn(cluster, plan, instance, node)) count(plan, node);
  plan.reserved.clear();
}

/**
 * Assigns the instance to its current node if that node gets an instance at all. A better node is
 * left to another instance, as long as there is one. Returns false, with the instance unassigned,
 * if all remaining instances are needed on better nodes.
 */
function staysOn(cluster: Cluster, plan: Distribution, instance: Resource, current: Node): boolean {
  for (let left = plan.max - plan.assigned; left > 0;) {
    const saved = saveTables(instance);
    limitNodes(cluster, plan, instance);
    const node = plan.assign(cluster, instance, current, true);
    if (node === current) return true;
    const better = nodesBefore(cluster, instance, current);
    // As in Pacemaker, the members of a group get no second attempt if there was no node at all.
    // They keep the scores that explain this. Unlike in Pacemaker, a reserved node still counts:
    // if every instance left it to another one, the clone would run nowhere.
    if (node === null && (plan.reserved.size === 0 || !applies("cloned-group"))) {
      restoreTables(saved.slice(0, 1));
      instance.provisional = true;
      return false;
    }
    restoreTables(saved);
    undoAssignment(instance);
    if (node === null) return false;
    for (const { index } of better.length > 0 ? better : [node]) {
      plan.reserved.set(index, (plan.reserved.get(index) ?? 0) + 1);
      left--;
    }
  }
  return false;
}

/**
 * Returns the nodes that outranked `current` in the instance's last attempt, so that one more
 * attempt is enough for all of them. Returns none if a further attempt could rank the nodes
 * differently: when capacity counts, or when `current` was unusable.
 */
function nodesBefore(cluster: Cluster, instance: Resource, current: Node): readonly Node[] {
  const { scores, ranking } = instance.children[0] ?? instance;
  const own = scores.get(current.index);
  if (cluster.options.placement !== "default" || own < 0) return [];
  return ranking?.filter((node) => isAvailable(node) && scores.get(node.index) > own) ?? [];
}

function count(plan: Distribution, node: Node | null): void {
  if (node === null) return;
  plan.assigned++;
  plan.counters.set(node.index, (plan.counters.get(node.index) ?? 0) + 1);
}

function limitNodes(cluster: Cluster, plan: Distribution, instance: Resource): void {
  for (const index of instance.scores.listed()) {
    const reason = limitReason(cluster, plan, instance, index);
    if (reason !== null) addNodeScore(cluster, instance, index, ban("clone", reason));
  }
}

function limitReason(
  cluster: Cluster,
  { clone, counters, reserved, perNode }: Distribution,
  instance: Resource,
  index: number,
): string | null {
  if (!usable(cluster, index)) return "the node is unavailable";
  if (instance.orphan) return "this instance exceeds clone-max";
  if (!clone.scores.has(index)) return `${clone.id} is not allowed there`;
  if (clone.scores.get(index) < 0)
    return `${clone.id} must not run there${whyAgainst(clone, index)}`;
  const there = counters.get(index) ?? 0;
  if (there + (reserved.get(index) ?? 0) < perNode) return null;
  if (there < perNode) return "the node is left to another instance";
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
