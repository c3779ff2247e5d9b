/**
 * Applies colocations to node scores in both directions: the scores of dependents influence where
 * the primary goes, and the primary's assigned node changes the scores of its dependents (see
 * docs/scheduler-rules/2-assignment.md D4 to D10).
 */
import { isInterleaved, partsOf, perNodeMax } from "../model/bundle.ts";
import { compareCapacity } from "../model/capacity.ts";
import type { Cluster } from "../model/cluster.ts";
import { mergeSort } from "../model/merge-sort.ts";
import { compareBytes, isAvailable, isRemote } from "../model/node.ts";
import type { BundleSettings, Colocation, Node, Resource } from "../model/working-types.ts";
import { displayId, leavesOf } from "../model/resource.ts";
import type { ScoreTable } from "../model/score-table.ts";
import { INFINITY, addScores, scoreFactor } from "../model/score.ts";
import type { ScoreTerm } from "../types.ts";
import { inHashOrder } from "./pacemaker-hash-order.ts";
import { applyRoleLocation } from "./role-location-scores.ts";
import { finalizeAssignment } from "./finalize-assignment.ts";

export interface MergeFlags {
  /** If true, the merged scores are discarded when they would leave no usable node. */
  readonly active: boolean;
  /** If true, merging never turns a non-negative score into a negative score. */
  readonly nonnegative: boolean;
  /**
   * If true, merges the scores of the resource's colocation primaries instead of its dependents.
   */
  readonly thisWith: boolean;
}

/** The score that marks a node as unusable because of the node scores of a colocation dependent. */
const UNUSABLE = -100 * INFINITY;

/**
 * Returns the node's value of a colocation's `node-attribute`, in lower case. For `#uname` (the
 * default) and `#id`, the value is the node id. Returns undefined if the node lacks the attribute,
 * so all such nodes compare as equal.
 */
export function colocationValue(node: Node, attribute: string): string | undefined {
  if (attribute !== "#uname" && attribute !== "#id")
    return node.attributes.get(attribute)?.toLowerCase();
  return hasName(node) ? node.id.toLowerCase() : undefined;
}

/**
 * True if the node has a name that colocations can compare. A remote node has a name only once its
 * status entry provides the `#uname` attribute.
 */
function hasName(node: Node): boolean {
  return !isRemote(node) || node.attributes.has("#uname");
}

export function hasUsableNode(cluster: Cluster, table: ScoreTable): boolean {
  for (const index of table.listed()) {
    const node = cluster.nodeByIndex[index];
    if (node !== undefined && isAvailable(node) && table.get(index) >= 0) return true;
  }
  return false;
}

/**
 * Returns `table` plus the node preferences of `resource` and, transitively, of the resources
 * colocated with it. Does not modify `table`.
 */
export function mergePreferences(
  cluster: Cluster,
  resource: Resource,
  table: ScoreTable,
  {
    attribute,
    factor,
    flags,
  }: { readonly attribute: string; readonly factor: number; readonly flags: MergeFlags },
): ScoreTable {
  if (resource.merging || !cluster.preferenceBudget.enter()) return table;
  resource.merging = true;
  try {
    let work = table.copy();
    const first = resource.kind === "group" ? resource.children[0] : undefined;
    if (first !== undefined)
      work = mergePreferences(cluster, first, work, { attribute, factor, flags });
    else addPreferences(cluster, resource, work, { attribute, factor, flags });
    if (hasUsableNode(cluster, work))
      work = mergeFurther(cluster, resource, work, { factor, flags });
    else if (flags.active) return table;
    if (flags.nonnegative)
      for (const index of work.listed()) if (work.get(index) === UNUSABLE) work.set(index, 1);
    return work;
  } finally {
    resource.merging = false;
    cluster.preferenceBudget.leave();
  }
}

interface MergeOptions {
  readonly factor: number;
  readonly flags: MergeFlags;
}

/**
 * Merges the node scores of the next resources in a colocation chain into `table`. Each
 * colocation's weight (`factor`) applies on its own instead of being multiplied along the chain.
 * Roles are ignored.
 */
export function mergeFurther(
  cluster: Cluster,
  resource: Resource,
  table: ScoreTable,
  { factor, flags }: MergeOptions,
): ScoreTable {
  const last = resource.kind === "group" ? resource.children.at(-1) : undefined;
  const list = flags.thisWith ? resource.thisWith : (last ?? resource).withThis;
  let work = table;
  for (const colocation of list) {
    if (!flags.thisWith && !hasInfluence(colocation, resource)) continue;
    const next = flags.thisWith ? colocation.primary : colocation.dependent;
    const sign = factor < 0 ? -1 : 1;
    work = mergePreferences(cluster, next, work, {
      attribute: colocation.attribute,
      factor: Math.fround(sign * scoreFactor(colocation.score)),
      flags: { ...flags, active: true },
    });
  }
  return work;
}

function addPreferences(
  cluster: Cluster,
  resource: Resource,
  work: ScoreTable,
  { attribute, factor, flags }: MergeOptions & { readonly attribute: string },
): void {
  const preferenceFor = preferenceFunction(cluster, resource, attribute);
  for (const index of work.listed()) {
    const node = cluster.nodeByIndex[index];
    if (node === undefined) continue;
    const preference = preferenceFor(node);
    const own = work.get(index);
    if ((factor < 0 && preference < 0) || own === UNUSABLE) continue;
    const sum = addScores(weigh(preference, factor), own);
    if (flags.nonnegative && sum < 0 && own > 0) work.set(index, UNUSABLE);
    else if (!(flags.nonnegative && sum < 0 && own === 0)) work.set(index, sum);
  }
}

/**
 * Returns a function that computes the resource's preference for a node. The preference is the
 * resource's best score among the usable nodes that share the node's value of `attribute`. Usually
 * no other node has that value.
 */
function preferenceFunction(
  cluster: Cluster,
  resource: Resource,
  attribute: string,
): (node: Node) => number {
  const { scores } = resource;
  if ((attribute === "#uname" || attribute === "#id") && cluster.nodes.every(hasName))
    return (node) =>
      scores.has(node.index) && isAvailable(node) ? scores.get(node.index) : -INFINITY;
  const bestOf = bestScores(cluster, resource, attribute);
  return (node) => bestOf.get(colocationValue(node, attribute)) ?? -INFINITY;
}

/** Returns the resource's best score on usable nodes, for each value of the attribute. */
function bestScores(
  cluster: Cluster,
  resource: Resource,
  attribute: string,
): Map<string | undefined, number> {
  const best = new Map<string | undefined, number>();
  for (const index of resource.scores.listed()) {
    const node = cluster.nodeByIndex[index];
    if (node === undefined || !isAvailable(node)) continue;
    const value = colocationValue(node, attribute);
    best.set(value, Math.max(best.get(value) ?? -INFINITY, resource.scores.get(index)));
  }
  return best;
}

/**
 * Multiplies a score by a factor, rounding half away from zero. A non-zero score never becomes 0.
 */
function weigh(preference: number, factor: number): number {
  const exact = Math.fround(factor * preference);
  const rounded = exact < 0 ? Math.trunc(exact - 0.5) : Math.trunc(exact + 0.5);
  if (rounded !== 0 || preference === 0) return rounded;
  return factor > 0 ? 1 : -1;
}

/**
 * True if the node scores of the colocation's dependent affect where the primary is placed. With
 * influence=false, the scores have an effect only while the primary is inactive.
 */
export function hasInfluence(colocation: Colocation, primary: Resource): boolean {
  if (
    isConnectionOf(colocation.dependent, primary) &&
    !primary.failed &&
    primary.runningOn.length === 1
  )
    return false;
  return (
    colocation.influence ||
    (primary.runningOn.length === 0 && colocation.primary.runningOn.length === 0)
  );
}

/**
 * True if `dependent` is the connection resource of the bundle container `container`. A healthy
 * container must not move to follow its connection.
 */
function isConnectionOf(dependent: Resource, container: Resource): boolean {
  return dependent.remoteNode?.inBundle === true && dependent.container === container;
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
  if (dependent.kind === "group") {
    applyToGroup(cluster, dependent, primary, colocation);
    return;
  }
  if (primary.kind === "group") applyGroupPrimary(cluster, dependent, primary, colocation);
  else if (primary.kind === "clone") applyClonePrimary(cluster, dependent, primary, colocation);
  else if (primary.kind === "bundle") applyBundlePrimary(cluster, dependent, primary, colocation);
  else applyLeafPrimary(cluster, dependent, primary, colocation);
}

function applyToGroup(
  cluster: Cluster,
  group: Resource,
  primary: Resource,
  colocation: Colocation,
): void {
  if (group.group?.colocated === false) return;
  const first = group.children[0];
  if (first !== undefined) applyPrimary(cluster, first, primary, colocation);
}

function applyGroupPrimary(
  cluster: Cluster,
  dependent: Resource,
  group: Resource,
  colocation: Colocation,
): void {
  if (group.group?.colocated === true) {
    const member = colocation.score >= INFINITY ? group.children.at(-1) : group.children[0];
    if (member !== undefined) applyPrimary(cluster, dependent, member, colocation);
    return;
  }
  if (colocation.score >= INFINITY) return;
  for (const member of group.children) applyPrimary(cluster, dependent, member, colocation);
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
  const place =
    primary.assigned === null ? null : { value: colocationValue(primary.assigned, attribute) };
  const before = dependent.scores.copy();
  for (const index of dependent.scores.listed()) {
    const node = cluster.nodeByIndex[index];
    if (node === undefined) continue;
    if (place === null) {
      if (score > 0) dependent.scores.add(index, -score, 0);
    } else if (colocationValue(node, attribute) === place.value) {
      if (score < INFINITY) dependent.scores.add(index, score, 0);
    } else if (score >= INFINITY) {
      dependent.scores.add(index, -INFINITY, 0);
    }
  }
  if (Math.abs(score) < INFINITY && !hasUsableNode(cluster, dependent.scores))
    dependent.scores = before;
  else noteDifference(dependent, before, { id: colocation.id, text: placeText(primary, score) });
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

/**
 * True if both resources have the roles that the colocation requires. As in Pacemaker, the test is
 * inverted for negative scores (see docs/scheduler-rules/2-assignment.md D6).
 */
export function roleApplies(
  dependent: Resource,
  primary: Resource,
  { score, dependentRole, primaryRole }: Colocation,
): boolean {
  if (score > 0)
    return (
      (dependentRole === "Unknown" || dependentRole === dependent.nextRole) &&
      (primaryRole === "Unknown" || primaryRole === primary.nextRole)
    );
  if (score < 0)
    return (
      (dependentRole === "Unknown" || dependentRole !== dependent.nextRole) &&
      (primaryRole === "Unknown" || primaryRole !== primary.nextRole)
    );
  return true;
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
      valueOf: (node) => colocationValue(node, colocation.attribute),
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
 */
export function isPairedWith(clone: Resource, { dependent }: Colocation): boolean {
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
  const allowed = new Set(able.filter((instance) => !isBlocked(instance)).map(singleAssignedNode));
  const before = dependent.scores.copy();
  for (const node of cluster.nodes) {
    if (dependent.scores.has(node.index) && !allowed.has(node))
      dependent.scores.set(node.index, -INFINITY);
  }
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
): void {
  let term: ScoreTerm = { source: "colocation", id, score: 0, text };
  for (const node of resource.scores.listed()) {
    const was = before.get(node),
      is = resource.scores.get(node);
    if (was === is) continue;
    const score = Math.abs(is) >= INFINITY ? is : is - was;
    // Reuse the `term` object to save allocations, because the score difference is usually the same
    // for all nodes.
    if (term.score !== score) term = { ...term, score };
    resource.terms.push({ node, term });
  }
}

/**
 * Sorts nodes best first: by score, free capacity, resource count, current node, then name (see
 * docs/scheduler-rules/2-assignment.md B3).
 */
export function sortNodes(cluster: Cluster, table: ScoreTable, current: Node | null): Node[] {
  const { placement } = cluster.options;
  const nodes = cluster.nodes.filter((node) => table.has(node.index)),
    scores: number[] = [];
  for (const { index } of cluster.nodeByIndex) scores.push(table.get(index));
  for (const node of nodes) if (!isAvailable(node)) scores[node.index] = -INFINITY;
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
    : nodes.sort(compare);
}
