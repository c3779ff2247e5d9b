/**
 * Lets the node scores of colocation dependents influence where their primary goes (see
 * docs/scheduler-rules/2-assignment.md D9, D10).
 */
import { asDependent, asPrimary } from "../constraints/effective-colocations.ts";
import { withGroupLocations } from "../constraints/location.ts";
import type { Cluster } from "../model/cluster.ts";
import { isAvailable } from "../model/node.ts";
import { displayId } from "../model/resource.ts";
import type { ScoreTable } from "../model/score-table.ts";
import { INFINITY, addScores, scoreFactor } from "../model/score.ts";
import type { Colocation, Node, Resource } from "../model/working-types.ts";
import {
  colocationValue,
  hasName,
  hasUsableNode,
  noteDifference,
  seesHost,
} from "./colocation-scores.ts";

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

interface Merge {
  /** The resource whose node scores are being computed. */
  readonly target: Resource;
  /** The colocation that leads to the merged resource. */
  readonly colocation: Colocation;
  /** The weight of the merged scores: the product of the weights along the colocation chain. */
  readonly factor: number;
  readonly flags: MergeFlags;
}

/** The score that marks a node as unusable because of the node scores of a colocation dependent. */
const UNUSABLE = -100 * INFINITY;

/** Adds the node scores of the colocation's dependent to those of `target`. */
export function considerDependent(
  cluster: Cluster,
  target: Resource,
  colocation: Colocation,
): void {
  if (!hasInfluence(colocation, colocation.primary)) return;
  const before = target.scores;
  target.scores = mergePreferences(cluster, colocation.dependent, before, {
    target,
    colocation,
    factor: scoreFactor(colocation.score),
    flags: { active: true, nonnegative: target.kind === "clone", thisWith: false },
  });
  const primary = primaryText(target, colocation);
  const id = displayId(colocation.dependent);
  noteDifference(target, before, {
    id: colocation.id,
    text:
      colocation.score < 0
        ? `makes way for ${id}, which avoids ${primary}`
        : `follows the preferences of ${id}, which is colocated with ${primary}`,
  });
}

function primaryText(target: Resource, { primary }: Colocation): string {
  if (target.choosesRoles) return "the promoted instance";
  return primary.kind === "primitive" && primary !== target ? displayId(primary) : "it";
}

/**
 * Returns `table` plus the node preferences of `resource` and, transitively, of the resources
 * colocated with it. Does not modify `table`.
 */
export function mergePreferences(
  cluster: Cluster,
  resource: Resource,
  table: ScoreTable,
  merge: Merge,
): ScoreTable {
  if (resource.merging || !cluster.preferenceBudget.enter()) return table;
  resource.merging = true;
  try {
    if (resource.kind === "group") {
      // The first member leads to the other members, and the last one to the group's dependents.
      const [first] = resource.children;
      return first === undefined ? table : mergePreferences(cluster, first, table, merge);
    }
    let work = table.copy();
    addPreferences(cluster, resource, work, merge);
    if (hasUsableNode(cluster, work)) work = mergeFurther(cluster, resource, work, merge);
    else if (merge.flags.active) return table;
    if (merge.flags.nonnegative)
      for (const index of work.listed()) if (work.get(index) === UNUSABLE) work.set(index, 1);
    return work;
  } finally {
    resource.merging = false;
    cluster.preferenceBudget.leave();
  }
}

/** Merges the node scores of the next resources in a colocation chain. Roles are ignored. */
export function mergeFurther(
  cluster: Cluster,
  resource: Resource,
  table: ScoreTable,
  { target, factor, flags }: Omit<Merge, "colocation">,
): ScoreTable {
  let work = table;
  for (const colocation of flags.thisWith ? asDependent(resource) : asPrimary(resource)) {
    if (!flags.thisWith && !hasInfluence(colocation, colocation.primary)) continue;
    const next = flags.thisWith ? colocation.primary : colocation.dependent;
    work = mergePreferences(cluster, next, work, {
      target,
      colocation,
      factor: scoreFactor(Math.fround(factor * colocation.score)),
      flags: flags.active ? flags : { ...flags, active: true },
    });
  }
  return work;
}

function addPreferences(cluster: Cluster, source: Resource, work: ScoreTable, merge: Merge): void {
  const { colocation, factor, flags } = merge;
  const preferenceFor = preferenceFunction(cluster, source, merge);
  const isCornered = factor < 0 && isAllowedOnOne(colocation.dependent);
  for (const index of work.listed()) {
    const node = cluster.nodeByIndex[index];
    if (node === undefined) continue;
    const preference = preferenceFor(node);
    const own = work.get(index);
    if (own === UNUSABLE) continue;
    // A node does not attract the primary just because an anti-colocated resource avoids it. The
    // exception is a resource that has only one node left, unless the primary is too sticky.
    const attracts = isCornered && colocation.primary.settings.stickiness < -preference;
    if (factor < 0 && preference < 0 && !attracts) continue;
    const sum = addScores(weigh(preference, factor), own);
    if (flags.nonnegative && sum < 0 && own > 0) work.set(index, UNUSABLE);
    else if (!(flags.nonnegative && sum < 0 && own === 0)) work.set(index, sum);
  }
}

function isAllowedOnOne({ scores }: Resource): boolean {
  return scores.listed().filter((index) => scores.get(index) >= 0).length === 1;
}

/**
 * Returns a function that computes the resource's preference for a node. The preference is the
 * resource's best score among the usable nodes that share the node's value of the colocation's
 * attribute. Usually no other node has that value.
 */
function preferenceFunction(
  cluster: Cluster,
  source: Resource,
  { target, colocation }: Merge,
): (node: Node) => number {
  const { attribute } = colocation;
  const scores = isNamedLaterMember(source, colocation)
    ? withGroupLocations(cluster, source)
    : source.scores;
  const isItself = (node: Node): boolean =>
    node.kind === "member" || (hasName(node) && !seesHost(source, node) && !seesHost(target, node));
  if ((attribute === "#uname" || attribute === "#id") && cluster.nodes.every(isItself))
    return (node) =>
      scores.has(node.index) && isAvailable(node) ? scores.get(node.index) : -INFINITY;
  const best = new Map<string | undefined, number>();
  for (const index of scores.listed()) {
    const node = cluster.nodeByIndex[index];
    if (node === undefined || !isAvailable(node)) continue;
    const value = colocationValue(source, node, attribute);
    best.set(value, Math.max(best.get(value) ?? -INFINITY, scores.get(index)));
  }
  return (node) => best.get(colocationValue(target, node, attribute)) ?? -INFINITY;
}

/** True if a constraint names a group member that lacks the group's location scores. */
function isNamedLaterMember(resource: Resource, { dependent, explicit }: Colocation): boolean {
  const { parent } = resource;
  return (
    explicit &&
    resource === dependent &&
    parent?.kind === "group" &&
    parent.children[0] !== resource
  );
}

/**
 * Multiplies a score by a factor, rounding half away from zero. A non-zero score never becomes 0.
 */
function weigh(preference: number, factor: number): number {
  const exact = Math.fround(factor * preference);
  const rounded = exact < 0 ? Math.trunc(exact - 0.5) : Math.trunc(exact + 0.5);
  return rounded !== 0 || preference === 0 ? rounded : Math.sign(factor);
}

/**
 * True if the node scores of the colocation's dependent affect where the primary is placed. With
 * influence=false, the scores have an effect only while the primary is inactive. A healthy
 * container of a bundle never moves to follow its connection.
 */
export function hasInfluence({ dependent, influence }: Colocation, primary: Resource): boolean {
  if (dependent.remoteNode?.inBundle === true && !primary.failed && primary.runningOn.length === 1)
    return false;
  return influence || primary.runningOn.length === 0;
}
