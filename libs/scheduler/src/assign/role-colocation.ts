/**
 * Applies role colocations to the promotion priority of an assigned instance (see
 * libs/scheduler/rules/2-assignment.md E14).
 */
import { partsOf } from "../model/bundle.ts";
import type { Cluster } from "../model/cluster.ts";
import type { Colocation, Resource } from "../model/working-types.ts";
import { promotionOf } from "../model/resource.ts";
import { rank } from "../model/role.ts";
import { INFINITY, addScores } from "../model/score.ts";
import {
  assignedNodes,
  colocationValue,
  instanceOn,
  isPairedWith,
  restrictToInstances,
  willHaveRole,
} from "./colocation-scores.ts";
import { loseNode } from "./finalize-assignment.ts";

/** Applies one colocation to an instance of a promotable clone. */
export function colocateRole(cluster: Cluster, instance: Resource, colocation: Colocation): void {
  for (const dependent of followersOf(instance, colocation))
    applyRoleColocation(cluster, dependent, colocation.primary, colocation);
}

/** A group follows with its first member, or with all members if they may run apart. */
function followersOf(instance: Resource, { score }: Colocation): readonly Resource[] {
  if (instance.group === null) return [instance];
  if (instance.group.colocated) return instance.children.slice(0, 1);
  return score >= INFINITY ? [] : instance.children;
}

/** `dependent` is a primitive, and `primary` is the colocation's primary or one of its members. */
function applyRoleColocation(
  cluster: Cluster,
  dependent: Resource,
  primary: Resource,
  colocation: Colocation,
): void {
  switch (primary.kind) {
    case "primitive":
      compareWithLeaf(dependent, primary, colocation);
      return;
    case "group":
      compareWithGroup(cluster, dependent, primary, colocation);
      return;
    case "clone":
      if (primary.provisional) return;
      if (
        primary.clone?.promotable === true &&
        colocation.primaryRole !== "Unknown" &&
        colocation.dependentRole === "Promoted"
      )
        compareWithRole(dependent, primary, colocation);
      else compareWithClone(cluster, dependent, primary, colocation);
      return;
    case "bundle":
      compareWithClone(cluster, dependent, primary, colocation);
  }
}

function compareWithLeaf(dependent: Resource, primary: Resource, colocation: Colocation): void {
  const [place] = assignedNodes(dependent);
  const { score, attribute, dependentRole, primaryRole } = colocation;
  if (place === undefined || primary.provisional || rank(dependentRole) < rank("Unpromoted"))
    return;
  if (primary.assigned !== null && !willHaveRole(primary, primaryRole)) return;
  const wanted = colocationValue(primary, primary.assigned, attribute);
  if (colocationValue(dependent, place, attribute) !== wanted) {
    if (score >= INFINITY && dependentRole === "Promoted")
      adjust(dependent, colocation, -INFINITY, `${primary.id} does not run on that node`);
    return;
  }
  adjust(
    dependent,
    colocation,
    dependentRole === "Unpromoted" ? -score : score,
    `${primary.id} runs on that node`,
  );
}

function compareWithGroup(
  cluster: Cluster,
  dependent: Resource,
  group: Resource,
  colocation: Colocation,
): void {
  if (group.provisional) return;
  if (group.group?.colocated === true) {
    const member = colocation.score >= INFINITY ? group.children.at(-1) : group.children[0];
    if (member !== undefined) applyRoleColocation(cluster, dependent, member, colocation);
  } else if (colocation.score < INFINITY) {
    for (const member of group.children)
      applyRoleColocation(cluster, dependent, member, colocation);
  }
}

/**
 * Applies a colocation whose primary is a specific role of another clone. The colocation is
 * satisfied if that clone has an instance in that role on the dependent's node, or on a node with
 * the same value of the colocation's node attribute.
 */
function compareWithRole(dependent: Resource, clone: Resource, colocation: Colocation): void {
  const { score, primaryRole, attribute } = colocation;
  const [place] = assignedNodes(dependent);
  if (place === undefined) return;
  const isByNode = attribute === "#uname" || attribute === "#id";
  const wanted = colocationValue(dependent, place, attribute);
  const there = clone.children.some(
    (instance) =>
      instance.nextRole === primaryRole &&
      assignedNodes(instance).some((node) =>
        isByNode ? node === place : colocationValue(instance, node, attribute) === wanted,
      ),
  );
  const where = isByNode ? "that node" : `a node with the same ${attribute}`;
  const role = `${primaryRole.toLowerCase()} on ${where}`;
  if (there) adjust(dependent, colocation, score, `${clone.id} is ${role}`);
  else if (score >= INFINITY)
    adjust(dependent, colocation, -INFINITY, `${clone.id} is not ${role}`);
}

/**
 * Applies a colocation whose primary is another clone in any role. If the colocation is mandatory
 * and that clone has no matching instance, `dependent` is assigned to no node.
 */
function compareWithClone(
  cluster: Cluster,
  dependent: Resource,
  clone: Resource,
  colocation: Colocation,
): void {
  if (clone.provisional) return;
  if (clone.kind === "bundle" || isPairedWith(clone, colocation)) {
    const [place] = assignedNodes(dependent);
    const host =
      clone.kind === "bundle" && place?.inBundle === true
        ? place.connection?.container?.assigned
        : place;
    const instance = host == null ? null : instanceOn(clone, host);
    if (instance !== null) applyRoleColocation(cluster, dependent, instance, colocation);
    else if (colocation.score >= INFINITY)
      loseNode(dependent, `there is no instance of ${clone.id} to pair it with`);
  } else if (colocation.score >= INFINITY) {
    restrictToInstances(cluster, dependent, clone, colocation);
  } else {
    for (const instance of partsOf(clone))
      applyRoleColocation(cluster, dependent, instance, colocation);
  }
}

function adjust(dependent: Resource, { id }: Colocation, score: number, text: string): void {
  const promotion = promotionOf(dependent);
  if (promotion === null) return;
  promotion.priority = addScores(promotion.priority, score);
  promotion.colocated = addScores(promotion.colocated, score);
  promotion.terms.push({ source: "colocation", id, score, text });
}
