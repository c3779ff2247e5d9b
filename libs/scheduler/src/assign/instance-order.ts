/**
 * The order in which clone instances are assigned (see libs/scheduler/rules/2-assignment.md E4,
 * E5).
 */
import { asDependent, asPrimary } from "../constraints/effective-colocations.ts";
import type { Cluster } from "../model/cluster.ts";
import { mergeSort } from "../model/merge-sort.ts";
import { isAvailable } from "../model/node.ts";
import type { Node, Resource } from "../model/working-types.ts";
import { currentNode } from "../model/resource.ts";
import { ScoreTable } from "../model/score-table.ts";
import { INFINITY, scoreFactor } from "../model/score.ts";
import { hasInfluence, mergePreferences } from "./dependent-preferences.ts";

/**
 * Returns the instance's current node. For a cloned group, returns the first node on which the
 * group was found active.
 */
export function instanceNode(instance: Resource): Node | null {
  return instance.kind === "primitive" ? currentNode(instance) : (instance.runningOn[0] ?? null);
}

/**
 * Sorts instances for assignment. Uses our own merge sort, because the comparison is not always
 * transitive and the result must be deterministic.
 */
export function sortInstances(
  cluster: Cluster,
  clone: Resource,
  instances: readonly Resource[],
): Resource[] {
  return mergeSort(instances, instanceComparison(cluster, clone));
}

/** Returns the comparison for one sort. It is valid only while no score changes. */
export function instanceComparison(
  cluster: Cluster,
  clone: Resource,
): (a: Resource, b: Resource) => number {
  const known = new Map<Resource, number>();
  const scoreOf = (instance: Resource, place: Node): number => {
    const score = known.get(instance) ?? colocationScore(cluster, instance, place);
    known.set(instance, score);
    return score;
  };
  return (a, b) => compareInstances(clone, a, b, scoreOf);
}

function compareInstances(
  clone: Resource,
  a: Resource,
  b: Resource,
  scoreOf: (instance: Resource, place: Node) => number,
): number {
  if (a.runningOn.length > 0 && b.runningOn.length > 0 && a.runningOn.length !== b.runningOn.length)
    return a.runningOn.length - b.runningOn.length;
  const placeA = allowedNode(a),
    placeB = allowedNode(b);
  if (a.runningOn.length > 0 || b.runningOn.length > 0) {
    const barred =
      Number(placeA === null && a.runningOn.length > 0) -
      Number(placeB === null && b.runningOn.length > 0);
    if (barred !== 0) return barred;
  }
  const priority = priorityOf(b) - priorityOf(a);
  if (priority !== 0) return priority;
  if (placeA === null && placeB === null) return 0;
  if (placeA === null) return 1;
  if (placeB === null) return -1;
  const usable = Number(isAvailable(placeB)) - Number(isAvailable(placeA));
  if (usable !== 0) return usable;
  const listedA = clone.scores.has(placeA.index),
    listedB = clone.scores.has(placeB.index);
  if (!listedA && !listedB) return 0;
  if (listedA !== listedB) return listedA ? -1 : 1;
  const failed = Number(anyFailed(a)) - Number(anyFailed(b));
  if (failed !== 0) return failed;
  const preference = scoreOf(b, placeB) - scoreOf(a, placeA);
  return preference !== 0 ? preference : numberOf(a) - numberOf(b);
}

function priorityOf(instance: Resource): number {
  return instance.promotion?.priority ?? instance.settings.priority;
}

/**
 * Returns the instance number. For a bundle container, the number is the suffix of the container's
 * id.
 */
function numberOf(instance: Resource): number {
  return (
    instance.instance ?? Number.parseInt(instance.id.slice(instance.id.lastIndexOf("-") + 1), 10)
  );
}

/**
 * Returns the instance's current node. Returns null if the instance is inactive or is not allowed
 * on that node.
 */
function allowedNode(instance: Resource): Node | null {
  const place = instanceNode(instance);
  return place !== null && instance.scores.has(place.index) && instance.scores.get(place.index) >= 0
    ? place
    : null;
}

function anyFailed(resource: Resource): boolean {
  return resource.failed || resource.children.some(anyFailed);
}

/** Returns the score that the clone's colocations give to the instance's node. */
function colocationScore(cluster: Cluster, instance: Resource, place: Node): number {
  let table = new ScoreTable();
  table.set(place.index, place.baseScore);
  for (const colocation of asDependent(instance)) {
    table = mergePreferences(cluster, colocation.primary, table, {
      target: instance,
      colocation,
      factor: scoreFactor(colocation.score),
      flags: { active: false, nonnegative: false, thisWith: false },
    });
  }
  for (const colocation of asPrimary(instance)) {
    if (!hasInfluence(colocation, instance)) continue;
    table = mergePreferences(cluster, colocation.dependent, table, {
      target: instance,
      colocation,
      factor: scoreFactor(colocation.score),
      flags: { active: false, nonnegative: true, thisWith: false },
    });
  }
  return Math.max(-INFINITY, table.get(place.index));
}
