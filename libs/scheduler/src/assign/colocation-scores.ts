/**
 * Applies a colocation to the node scores of its dependent, once the primary has a node (see
 * libs/scheduler/rules/2-assignment.md D4 to D6).
 */
import {
  insideOrSelf,
  isInterleaved,
  partsOf,
  perNodeMax,
  runsInBundle,
  targetsHost,
} from "../model/bundle.ts";
import { compareCapacity } from "../model/capacity.ts";
import type { Cluster } from "../model/cluster.ts";
import { applies } from "../model/deliberate-rules.ts";
import { insertionSort } from "../model/insertion-sort.ts";
import { mergeSort } from "../model/merge-sort.ts";
import { compareBytes, isAvailable, isRemote } from "../model/node.ts";
import type { BundleSettings, Colocation, Node, Resource } from "../model/working-types.ts";
import { displayId, leavesOf, topOf } from "../model/resource.ts";
import type { ScoreTable } from "../model/score-table.ts";
import { INFINITY } from "../model/score.ts";
import type { Role, ScoreTerm } from "../types.ts";
import { inHashOrder } from "./pacemaker-hash-order.ts";
import { applyRoleLocation } from "./role-location-scores.ts";
import { finalizeAssignment } from "./finalize-assignment.ts";

/**
 * Returns the node's value of a colocation's `node-attribute` as `resource` sees it, in lower case.
 * For `#uname` (the default) and `#id`, the value is the node id. Returns undefined if the node
 * lacks the attribute, so all such nodes compare as equal.
 */
export function colocationValue(
  resource: Resource,
  given: Node | null,
  attribute: string,
): string | undefined {
  const node = given !== null && seesHost(resource, given) ? hostOf(given) : given;
  if (node === null) return undefined;
  if (attribute !== "#uname" && attribute !== "#id")
    return node.attributes.get(attribute)?.toLowerCase();
  return hasName(node) ? node.id.toLowerCase() : undefined;
}

/**
 * True if the guest node's host stands for it. Nothing else can run inside a bundle's container, so
 * to be with the resource inside means to be on the container's host.
 */
export function seesHost(resource: Resource, node: Node): boolean {
  if (node.kind !== "guest") return false;
  const isInside = runsInBundle(resource) || resource.parent?.bundle?.inner === resource;
  return (node.inBundle && isInside) || targetsHost(resource);
}

function hostOf(guest: Node): Node | null {
  return guest.connection?.container?.assigned ?? null;
}

/**
 * True if the node has a name that colocations can compare. A remote node has a name only once its
 * status entry provides the `#uname` attribute.
 */
export function hasName(node: Node): boolean {
  return !isRemote(node) || node.attributes.has("#uname");
}

export function hasUsableNode(cluster: Cluster, table: ScoreTable): boolean {
  return firstUsableNode(cluster, table) !== null;
}

export function firstUsableNode(cluster: Cluster, table: ScoreTable): Node | null {
  for (const index of table.listed()) {
    if (table.get(index) < 0) continue;
    const node = cluster.nodeByIndex[index];
    if (node !== undefined && isAvailable(node)) return node;
  }
  return null;
}

/**
 * Adjusts the node scores of a colocation's dependent according to the node that the primary was
 * assigned to.
 */
export function applyPrimary(
  cluster: Cluster,
  dependent: Resource,
  primary: Resource,
  colocation: Colocation,
): void {
  if (primary.kind === "group") applyGroupPrimary(cluster, dependent, primary, colocation);
  else if (primary.kind === "clone") applyClonePrimary(cluster, dependent, primary, colocation);
  else if (primary.kind === "bundle") applyBundlePrimary(cluster, dependent, primary, colocation);
  else applyLeafPrimary(cluster, dependent, primary, colocation);
}

function applyGroupPrimary(
  cluster: Cluster,
  dependent: Resource,
  group: Resource,
  colocation: Colocation,
): void {
  if (group.provisional) return;
  if (group.group?.colocated === true) {
    const usual = colocation.score >= INFINITY ? group.children.at(-1) : group.children[0];
    const member = amendedPart(cluster, dependent, group) ?? usual;
    if (member !== undefined) applyPrimary(cluster, dependent, member, colocation);
    return;
  }
  if (colocation.score >= INFINITY) return;
  for (const member of group.children) applyPrimary(cluster, dependent, member, colocation);
}

/** Returns the member on the node that a `beside-part` amendment of the dependent names. */
function amendedPart(cluster: Cluster, dependent: Resource, group: Resource): Resource | undefined {
  return group.children.find(
    ({ managed, assigned }) =>
      !managed &&
      assigned !== null &&
      leavesOf(topOf(dependent)).some(
        (leaf) => cluster.amended.of(assigned.name, displayId(leaf)).isBesidePart === true,
      ),
  );
}

function applyLeafPrimary(
  cluster: Cluster,
  dependent: Resource,
  primary: Resource,
  colocation: Colocation,
): void {
  if (primary.provisional || !dependent.provisional || !roleApplies(dependent, primary, colocation))
    return;
  const { attribute, score } = colocation;
  if (score <= -INFINITY && cluster.absentFrom.get(primary) === primary.assigned) return;
  const place =
    primary.assigned === null
      ? null
      : { value: colocationValue(primary, primary.assigned, attribute) };
  const before = dependent.scores.copy();
  for (const index of dependent.scores.listed()) {
    const node = cluster.nodeByIndex[index];
    if (node === undefined || before.get(index) === -INFINITY) continue;
    if (place === null) {
      if (score > 0) dependent.scores.add(index, -score, 0);
    } else if (colocationValue(dependent, node, attribute) === place.value) {
      if (score < INFINITY) dependent.scores.add(index, score, 0);
    } else if (score >= INFINITY) {
      dependent.scores.add(index, -INFINITY, 0);
    }
  }
  if (Math.abs(score) < INFINITY && !hasUsableNode(cluster, dependent.scores))
    dependent.scores = before;
  else
    noteDifference(
      dependent,
      before,
      { id: colocation.id, text: placeText(primary, score) },
      score < 0,
    );
}

function placeText(primary: Resource, score: number): string {
  const id = displayId(primary);
  const place =
    primary.assigned === null
      ? `${id}, which is stopped`
      : `${id}, which is assigned to ${primary.assigned.name}`;
  return score < 0
    ? `must not run with ${place}`
    : `${score >= INFINITY ? "must" : "should"} run with ${place}`;
}

/** True if both resources will have the roles that the colocation names. */
export function roleApplies(
  dependent: Resource,
  primary: Resource,
  { dependentRole, primaryRole }: Colocation,
): boolean {
  return willHaveRole(dependent, dependentRole) && willHaveRole(primary, primaryRole);
}

/** True if `role` is Unknown or the next role. A bundle's container has that of its resource. */
export function willHaveRole(resource: Resource, role: Role): boolean {
  return role === "Unknown" || role === insideOrSelf(resource).nextRole;
}

function applyClonePrimary(
  cluster: Cluster,
  dependent: Resource,
  clone: Resource,
  colocation: Colocation,
): void {
  if (clone.provisional || !dependent.provisional) return;
  if (clone.clone?.promotable === true && colocation.primaryRole !== "Unknown") {
    const before = dependent.scores.copy();
    applyRoleLocation(cluster, dependent, clone, colocation, {
      valueOf: (resource, node) => colocationValue(resource, node, colocation.attribute),
      placeOf: (instance) => assignedNodes(instance)[0],
    });
    noteDifference(dependent, before, {
      id: colocation.id,
      text: `follows the ${colocation.primaryRole.toLowerCase()} instance of ${clone.id}`,
    });
    return;
  }
  if (isPairedWith(clone, colocation)) applyInterleaved(cluster, dependent, clone, colocation);
  else if (colocation.score >= INFINITY) restrictToInstances(cluster, dependent, clone, colocation);
  else
    for (const instance of clone.children) applyPrimary(cluster, dependent, instance, colocation);
}

/**
 * Applies a colocation whose primary is a bundle. The instances of a dependent clone or bundle are
 * always paired with the primary's replicas, regardless of the interleave setting.
 */
function applyBundlePrimary(
  cluster: Cluster,
  dependent: Resource,
  bundle: Resource,
  colocation: Colocation,
): void {
  if (bundle.provisional || !dependent.provisional) return;
  if (colocation.dependent.kind === "clone" || colocation.dependent.kind === "bundle")
    applyInterleaved(cluster, dependent, bundle, colocation);
  else if (colocation.score >= INFINITY)
    restrictToInstances(cluster, dependent, bundle, colocation);
  else
    for (const container of partsOf(bundle))
      applyPrimary(cluster, dependent, container, colocation);
}

/**
 * True if each instance of the dependent clone or bundle is paired with one instance of `clone`.
 * Pacemaker also pairs the instances of an anti-colocation. Each then avoids only one
 * instance of `clone`, and may change its node at every decision.
 */
export function isPairedWith(clone: Resource, { dependent, score }: Colocation): boolean {
  if (score < 0 && applies("interleaved-apart")) return false;
  return isInterleaved(dependent) && perNodeMax(dependent) === perNodeMax(clone);
}

/** Colocates an instance of an interleaved clone with the primary clone's instance on its node. */
function applyInterleaved(
  cluster: Cluster,
  dependent: Resource,
  clone: Resource,
  colocation: Colocation,
): void {
  const instance =
    dependent.assigned !== null
      ? instanceOn(clone, dependent.assigned)
      : firstPair(cluster, dependent, clone);
  if (instance !== null) {
    applyPrimary(cluster, dependent, instance, colocation);
  } else if (colocation.score >= INFINITY) {
    finalizeAssignment(dependent, null, `there is no instance of ${clone.id} to pair it with`);
  }
}

function firstPair(cluster: Cluster, dependent: Resource, clone: Resource): Resource | null {
  for (const node of sortNodes(cluster, dependent.scores, null)) {
    const instance = instanceOn(clone, node);
    if (instance !== null) return instance;
  }
  return null;
}

export function instanceOn(clone: Resource, node: Node): Resource | null {
  return (
    partsOf(clone).find(
      (instance) => !isBlocked(instance) && singleAssignedNode(instance) === node,
    ) ?? null
  );
}

function isBlocked(resource: Resource): boolean {
  return resource.blocked || resource.children.some(isBlocked);
}

/** Returns the distinct nodes that the resource's primitives are assigned to, in member order. */
export function assignedNodes(resource: Resource): readonly Node[] {
  if (resource.kind === "primitive") return resource.assigned === null ? [] : [resource.assigned];
  const places: Node[] = [];
  for (const { assigned } of leavesOf(resource))
    if (assigned !== null && !places.includes(assigned)) places.push(assigned);
  return places;
}

/**
 * Returns the resource's assigned node. Returns null if the resource is assigned to no node or to
 * several nodes.
 */
export function singleAssignedNode(resource: Resource): Node | null {
  if (resource.kind === "primitive") return resource.assigned;
  if (resource.kind !== "group") {
    const [place, other] = assignedNodes(resource);
    return place === undefined || other !== undefined ? null : place;
  }
  // Avoid allocating a list, because this function runs for every ordering that involves a group.
  let place: Node | null = null;
  for (const { assigned } of resource.children) {
    if (assigned === null || assigned === place) continue;
    if (place !== null) return null;
    place = assigned;
  }
  return place;
}

export function restrictToInstances(
  cluster: Cluster,
  dependent: Resource,
  clone: Resource,
  colocation: Colocation,
): void {
  const able = clone.bundle === null ? clone.children : partsInRole(clone.bundle, colocation);
  const allowed = cluster.nodeByIndex.map(() => false);
  for (const instance of able) {
    const node = singleAssignedNode(instance);
    if (node !== null && !isBlocked(instance)) allowed[node.index] = true;
  }
  const before = dependent.scores.copy();
  for (const index of before.listed()) if (!allowed[index]) dependent.scores.set(index, -INFINITY);
  noteDifference(dependent, before, {
    id: colocation.id,
    text: `must run with an instance of ${clone.id}`,
  });
}

/**
 * Returns the bundle's containers. If the colocation's primary role is Promoted, returns only the
 * containers whose inner resource will be promoted.
 */
function partsInRole({ replicas }: BundleSettings, { primaryRole }: Colocation): Resource[] {
  return replicas
    .filter(({ inside }) => primaryRole !== "Promoted" || inside?.nextRole === "Promoted")
    .map(({ container }) => container);
}

/** Records how a colocation changed the scores, so that they can be explained later. */
export function noteDifference(
  resource: Resource,
  before: ScoreTable,
  { id, text }: { readonly id: string; readonly text: string },
  isAntiColocation = false,
): void {
  let term: ScoreTerm | undefined;
  for (const node of resource.scores.listed()) {
    const was = before.get(node),
      is = resource.scores.get(node);
    if (was === is) continue;
    const score = Math.abs(is) >= INFINITY ? is : is - was;
    // Reuse the `term` object to save allocations, because the score difference is usually the same
    // for all nodes.
    if (term?.score !== score) term = { source: "colocation", id, score, text };
    resource.terms.push({ node, term, isAntiColocation });
  }
}

/**
 * Sorts nodes best first: by score, free capacity, resource count, current node, then name (see
 * libs/scheduler/rules/2-assignment.md B3).
 */
export function sortNodes(cluster: Cluster, table: ScoreTable, current: Node | null): Node[] {
  const { placement } = cluster.options;
  const nodes = cluster.nodes.filter((node) => table.has(node.index));
  const scores = cluster.nodeByIndex.map((node) =>
    isAvailable(node) ? table.get(node.index) : -INFINITY,
  );
  const compare = (a: Node, b: Node): number => {
    if (scores[a.index] !== scores[b.index]) return scores[b.index]! - scores[a.index]!;
    const room = placement === "balanced" ? compareCapacity(a.free, b.free) : 0;
    if (room !== 0) return room;
    // The `minimal` strategy fills one node after another, ignoring load and current location.
    if (placement !== "minimal") {
      if (a.assignedCount !== b.assignedCount) return a.assignedCount - b.assignedCount;
      if (a === current || b === current) return a === b ? 0 : a === current ? -1 : 1;
    }
    return compareBytes(a.name, b.name);
  };
  // The capacity comparison is not transitive, so for `balanced` the initial order matters.
  return placement === "balanced"
    ? mergeSort(inHashOrder(nodes).toReversed(), compare)
    : insertionSort(nodes, compare);
}
