/**
 * Lets the node scores of colocation dependents influence where their primary goes (see
 * libs/scheduler/rules/2-assignment.md D9, D10).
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
  firstUsableNode,
  hasName,
  noteDifference,
  seesHost,
} from "./colocation-scores.ts";
import { unpinnedScores } from "./unpinned-scores.ts";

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

/**
 * The state of one merge while it follows the colocations. Every instance of a clone walks over all
 * resources that depend on the clone, so a step visits few nodes and copies no table.
 */
interface Walk extends Pick<Merge, "target" | "flags"> {
  readonly cluster: Cluster;
  /** The scores so far. Each step changes them in place. */
  readonly work: ScoreTable;
  /** True if every unavailable node in `work` already has -INFINITY, which no step changes. */
  readonly bansUnavailable: boolean;
  /** The node that the last step found usable. It usually still is after the next step. */
  usable: Node | null;
  /** True behind a colocation with a promotable clone that does not demand its primary. */
  acceptsReplica: boolean;
  /**
   * The nodes with score 0 from which an earlier resource of the chain is banned. Pacemaker lets the
   * later ones attract a promotion to them, but only until it is there, and so switches for ever.
   */
  readonly excluded: number[];
}

/** A linked list of the scores that one step replaced, so that the step can be undone. */
interface Change {
  readonly node: number;
  readonly was: number;
  readonly previous: Change | null;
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
  const walk = startWalk(cluster, table, merge);
  mergeResource(walk, resource, merge.colocation, merge.factor, merge.flags.active);
  return walk.work;
}

/** Like `mergePreferences`, but leaves out the node preferences of `resource` itself. */
export function mergeFurther(
  cluster: Cluster,
  resource: Resource,
  table: ScoreTable,
  merge: Omit<Merge, "colocation">,
): ScoreTable {
  const walk = startWalk(cluster, table, merge);
  mergeNext(walk, resource, merge.factor);
  return walk.work;
}

function startWalk(
  cluster: Cluster,
  table: ScoreTable,
  { target, flags }: Pick<Merge, "target" | "flags">,
): Walk {
  let bansUnavailable = true;
  for (const index of table.listed()) {
    const node = cluster.nodeByIndex[index];
    if (table.get(index) !== -INFINITY && node !== undefined && !isAvailable(node))
      bansUnavailable = false;
  }
  return {
    cluster,
    target,
    flags,
    bansUnavailable,
    work: table.copy(),
    usable: null,
    acceptsReplica: false,
    excluded: [],
  };
}

function mergeResource(
  walk: Walk,
  resource: Resource,
  colocation: Colocation,
  factor: number,
  active: boolean,
): void {
  const { cluster, work } = walk;
  if (resource.merging || !cluster.preferenceBudget.enter()) return;
  resource.merging = true;
  if (resource.kind === "group") {
    // The first member leads to the other members, and the last one to the group's dependents.
    const first = resource.children[0];
    if (first !== undefined) mergeResource(walk, first, colocation, factor, active);
  } else {
    const excludedBefore = walk.excluded.length;
    const change = addPreferences(walk, resource, colocation, factor);
    if (walk.usable === null || work.get(walk.usable.index) < 0)
      walk.usable = firstUsableNode(cluster, work);
    const isUsable = walk.usable !== null;
    if (isUsable) mergeNext(walk, resource, factor);
    walk.excluded.length = excludedBefore;
    if (!isUsable && active) undo(work, change);
    else if (walk.flags.nonnegative) work.replace(UNUSABLE, 1);
  }
  resource.merging = false;
  cluster.preferenceBudget.leave();
}

function undo(work: ScoreTable, last: Change | null): void {
  for (let change = last; change !== null; change = change.previous)
    work.set(change.node, change.was);
}

/** Merges the node scores of the next resources in a colocation chain. Roles are ignored. */
function mergeNext(walk: Walk, resource: Resource, factor: number): void {
  const { thisWith } = walk.flags;
  const { acceptsReplica } = walk;
  const isPromotable = !thisWith && resource.clone?.promotable === true;
  for (const colocation of thisWith ? asDependent(resource) : asPrimary(resource)) {
    if (!thisWith && !hasInfluence(colocation, colocation.primary)) continue;
    const next = thisWith ? colocation.primary : colocation.dependent;
    const needsPrimary =
      colocation.primaryRole === "Promoted" && Math.abs(colocation.score) >= INFINITY;
    walk.acceptsReplica = acceptsReplica || (isPromotable && !needsPrimary);
    mergeResource(
      walk,
      next,
      colocation,
      scoreFactor(Math.fround(factor * colocation.score)),
      true,
    );
  }
  walk.acceptsReplica = acceptsReplica;
}

/** Adds the weighted preferences of `source`, and returns the last of the changes. */
function addPreferences(
  walk: Walk,
  source: Resource,
  colocation: Colocation,
  factor: number,
): Change | null {
  const { cluster, flags, work } = walk;
  const given = mayPin(walk, factor) ? source.scores : unpinnedScores(source);
  const scores = isNamedLaterMember(source, colocation)
    ? withGroupLocations(cluster, source, given)
    : given;
  const shared = mayShareValues(walk, source, colocation)
    ? sharedPreference(walk, source, scores, colocation)
    : null;
  const isCornered = factor < 0 && isAllowedOnOne(colocation.dependent);
  let change: Change | null = null;
  for (const index of shared === null ? nodesAffected(walk, scores) : work.listed()) {
    const own = work.get(index);
    const node = cluster.nodeByIndex[index];
    if (own === UNUSABLE || own === -INFINITY || !work.has(index) || node === undefined) continue;
    const preference = shared === null ? ownPreference(scores, node) : shared(node);
    if (preference === 0) continue;
    // A node does not attract the primary just because an anti-colocated resource avoids it. The
    // exception is a resource that has only one node left, unless the primary is too sticky.
    const attracts = isCornered && colocation.primary.settings.stickiness < -preference;
    if (factor < 0 && preference < 0 && !attracts) continue;
    const sum = addScores(weigh(preference, factor), own);
    if (walk.excluded.includes(index)) continue;
    if (flags.nonnegative && sum < 0 && own === 0) {
      if (sum === -INFINITY && node.isRecordedByQuorate && walk.target.clone?.promotable === true)
        walk.excluded.push(index);
      continue;
    }
    work.set(index, flags.nonnegative && sum < 0 && own > 0 ? UNUSABLE : sum);
    change = { node: index, was: own, previous: change };
  }
  return change;
}

/**
 * A promotable clone's own scores rank its instances for promotion. An unmanaged dependent may
 * dictate that ranking only through mandatory colocations with the promoted role, which are those
 * that the clone considers while it chooses roles. The same holds for a resource that the
 * primary follows.
 */
function mayPin({ target, acceptsReplica }: Walk, factor: number): boolean {
  if (acceptsReplica) return false;
  return target.clone?.promotable !== true || (target.choosesRoles && Math.abs(factor) >= 1);
}

/**
 * Returns a list that includes every node whose score can change by `ownPreference`. A score of 0
 * changes nothing, unless the node is unavailable or missing from `scores`.
 */
function nodesAffected(
  { cluster, work, bansUnavailable }: Walk,
  scores: ScoreTable,
): readonly number[] {
  const listsAll = scores.listed().length === cluster.nodeByIndex.length;
  return bansUnavailable && listsAll && work.listed().length > 1 ? scores.notZero() : work.listed();
}

function isAllowedOnOne({ scores }: Resource): boolean {
  let allowed = 0;
  for (const index of scores.listed()) if (scores.get(index) >= 0 && ++allowed > 1) return false;
  return allowed === 1;
}

function ownPreference(scores: ScoreTable, node: Node): number {
  return scores.has(node.index) && isAvailable(node) ? scores.get(node.index) : -INFINITY;
}

/** False in the usual case, in which each node has its own value of the colocation's attribute. */
function mayShareValues(
  { cluster, target }: Walk,
  source: Resource,
  { attribute }: Colocation,
): boolean {
  if (attribute !== "#uname" && attribute !== "#id") return true;
  for (const node of cluster.remoteNodes)
    if (!hasName(node) || seesHost(source, node) || seesHost(target, node)) return true;
  return false;
}

/**
 * Returns a function that computes the preference of `source` for a node: the best of its `scores`
 * among the usable nodes that share the node's value of the colocation's attribute.
 */
function sharedPreference(
  { cluster, target }: Walk,
  source: Resource,
  scores: ScoreTable,
  { attribute }: Colocation,
): (node: Node) => number {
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
