/**
 * Assigns each resource to a node (or to no node), one resource at a time (see
 * docs/scheduler-rules/2-assignment.md B). In a colocation, the primary (`with-rsc`) is assigned
 * before the dependent. The order matches Pacemaker's, because later choices depend on earlier
 * choices.
 */
import { addThisWith, addWithThis } from "../constraints/colocation.ts";
import type { Cluster } from "../model/cluster.ts";
import { isAvailable } from "../model/node.ts";
import type { Node, Resource } from "../model/working-types.ts";
import { currentNode, displayId } from "../model/resource.ts";
import { rank } from "../model/role.ts";
import { INFINITY, scoreFactor } from "../model/score.ts";
import { ban } from "../read/resources.ts";
import { assignBundle } from "./assign-bundle.ts";
import { assignClone } from "./assign-clone.ts";
import {
  applyPrimary,
  hasInfluence,
  hasUsableNode,
  mergePreferences,
  noteDifference,
  sortNodes,
} from "./colocation-scores.ts";
import { explainChoice } from "./explain-choice.ts";
import { sortByPlacement } from "./placement-order.ts";
import { connectionsFirst, mayBeChosen, applyConnectionAssignment } from "./remote-assignment.ts";
import { finalizeAssignment } from "./finalize-assignment.ts";
import { banFullNodes } from "./utilization.ts";

export function assignAll(cluster: Cluster): void {
  for (const resource of connectionsFirst(cluster, sortByPlacement(cluster))) {
    assign(
      cluster,
      resource,
      resource.remoteNode === null ? null : (resource.partialMigration?.target ?? null),
    );
  }
}

/**
 * Assigns a resource and returns its node, or null. An already assigned resource keeps its node.
 */
export function assign(cluster: Cluster, resource: Resource, preferred: Node | null): Node | null {
  switch (resource.kind) {
    case "primitive":
      return assignPrimitive(cluster, resource, preferred);
    case "group":
      return assignGroup(cluster, resource, preferred);
    case "clone":
      return assignClone(cluster, resource, assign);
    case "bundle":
      return assignBundle(cluster, resource, assign);
  }
}

function assignPrimitive(
  cluster: Cluster,
  resource: Resource,
  preferred: Node | null,
): Node | null {
  const { parent } = resource;
  if (parent !== null && !parent.assigning && parent.provisional)
    assign(cluster, parent, preferred);
  if (!resource.provisional) return resource.assigned;
  if (resource.assigning) return null;
  resource.assigning = true;
  followPrimaries(cluster, resource);
  considerDependents(cluster, resource);
  if (resource.nextRole === "Stopped") {
    for (const node of cluster.nodes) {
      resource.scores.add(node.index, -INFINITY, node.baseScore);
      resource.terms.push({ node: node.index, term: ban("target-role", "it must be stopped") });
    }
  } else if (
    rank(resource.nextRole) > rank(resource.role) &&
    !cluster.haveQuorum &&
    cluster.options.noQuorumPolicy === "freeze"
  ) {
    resource.nextRole = resource.role;
  }
  if (cluster.options.fencingEnabled && !cluster.haveFenceDevice) resource.managed = false;
  // An unmanaged resource stays on its current node, even if a colocation has just cancelled the
  // resource's assignment.
  if (resource.provisional || !resource.managed) choose(cluster, resource, preferred);
  applyConnectionAssignment(resource);
  resource.assigning = false;
  return resource.assigned;
}

/**
 * Assigns the resource's colocation primaries (the `with-rsc` resources), then adjusts the
 * resource's node scores according to where the primaries were placed.
 */
function followPrimaries(cluster: Cluster, resource: Resource): void {
  for (const colocation of resource.thisWith.slice()) {
    const revocable =
      colocation.dependentRole === "Promoted" ||
      (colocation.score < 0 && colocation.score > -INFINITY);
    const saved = revocable
      ? { scores: resource.scores.copy(), terms: resource.terms.length }
      : null;
    assign(cluster, colocation.primary, null);
    applyPrimary(cluster, resource, colocation.primary, colocation);
    if (saved !== null && !hasUsableNode(cluster, resource.scores)) {
      resource.scores = saved.scores;
      resource.terms.length = saved.terms;
    }
  }
}

/**
 * Adds the node scores of the resource's colocation dependents to the resource's own node scores.
 */
function considerDependents(cluster: Cluster, resource: Resource): void {
  for (const colocation of resource.withThis) {
    if (!hasInfluence(colocation, resource)) continue;
    const before = resource.scores;
    resource.scores = mergePreferences(cluster, colocation.dependent, before, {
      attribute: colocation.attribute,
      factor: scoreFactor(colocation.score),
      flags: { active: true, nonnegative: false, thisWith: false },
    });
    noteDifference(resource, before, {
      id: colocation.id,
      text: `follows the preferences of ${displayId(colocation.dependent)}, which is colocated with it`,
    });
  }
}

function choose(cluster: Cluster, resource: Resource, preferred: Node | null): void {
  if (!resource.managed) {
    resource.nextRole = resource.role;
    const node = currentNode(resource);
    finalizeAssignment(
      resource,
      node,
      node === null ? "it is not managed and does not run" : `it runs there and is not managed`,
    );
    return;
  }
  if (cluster.options.stopAllResources) {
    finalizeAssignment(resource, null, "all resources are disabled (stop-all-resources=true)");
    return;
  }
  const roomiest = cluster.options.placement === "default" ? null : banFullNodes(cluster, resource);
  const sorted = sortNodes(cluster, resource.scores, currentNode(resource));
  resource.ranking = sorted;
  const best = pick(resource, sorted, preferred ?? roomiest);
  const usable = best !== null && mayBeChosen(resource, best, isAvailable(best));
  const chosen = usable ? best : null;
  const isRoomiest = preferred === null && roomiest !== null && chosen === roomiest;
  finalizeAssignment(
    resource,
    chosen,
    explainChoice(cluster, resource, { sorted, chosen, roomiest: isRoomiest }),
  );
}

/**
 * Picks the node for a resource. Among the nodes with the highest score, it takes `preferred`
 * first, then the resource's current node, and otherwise the first in `sorted`.
 */
function pick(resource: Resource, sorted: readonly Node[], preferred: Node | null): Node | null {
  const best = sorted[0] ?? null;
  if (best === null) return null;
  const score = (node: Node): number => resource.scores.get(node.index);
  if (
    preferred !== null &&
    resource.scores.has(preferred.index) &&
    score(preferred) >= score(best) &&
    score(preferred) >= 0 &&
    isAvailable(preferred)
  )
    return preferred;
  const current = currentNode(resource);
  const movable = resource.parent?.clone?.unique === true || current === null;
  if (
    movable ||
    score(best) <= 0 ||
    !isAvailable(best) ||
    !isAvailable(current) ||
    current.baseScore < 0
  )
    return best;
  return sorted.find((node) => node === current && score(node) === score(best)) ?? best;
}

/**
 * Assigns a group's members in order. The group's colocations are moved to the first and the last
 * member.
 */
function assignGroup(cluster: Cluster, group: Resource, preferred: Node | null): Node | null {
  if (!group.provisional) return group.assigned;
  if (group.assigning) return null;
  group.assigning = true;
  const first = group.children[0],
    last = group.children.at(-1);
  if (first !== undefined && last !== undefined) {
    for (const colocation of group.thisWith) {
      addThisWith(first, colocation);
      if (colocation.score >= INFINITY) addBehindUnmanaged(group, colocation);
    }
    for (const colocation of group.withThis) addWithThis(last, colocation);
    group.thisWith.length = 0;
    group.withThis.length = 0;
  }
  for (const member of group.children) {
    const node = assign(cluster, member, preferred);
    if (group.group?.colocated === true) group.assigned ??= node;
  }
  group.nextRole = first?.nextRole ?? group.nextRole;
  group.provisional = false;
  group.assigning = false;
  return group.assigned;
}

/**
 * Adds the group's colocation directly to each member that comes after an unmanaged member. The
 * colocation normally passes from member to member, but an unmanaged member breaks that chain.
 */
function addBehindUnmanaged(group: Resource, colocation: Resource["thisWith"][number]): void {
  const unmanaged = group.children.findIndex((member) => !member.managed);
  if (unmanaged === -1) return;
  for (const member of group.children.slice(unmanaged + 1)) addThisWith(member, colocation);
}
