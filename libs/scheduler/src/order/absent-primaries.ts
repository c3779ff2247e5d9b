/**
 * An order can keep one instance of a clone from starting. By then the resources that must be
 * colocated with the clone are assigned, and Pacemaker starts them on that node without it, such as
 * a server without its file system. The scheduler instead decides again, with the clone banned from
 * that node (see libs/scheduler/rules/3-actions.md U20).
 */
import type { NodeName, ResourceId } from "@quorate/core";
import { findAction } from "../actions/find-or-create-action.ts";
import { asPrimary } from "../constraints/effective-colocations.ts";
import type { Cluster } from "../model/cluster.ts";
import { leavesOf } from "../model/resource.ts";
import { INFINITY } from "../model/score.ts";
import type { Colocation, Node, Resource } from "../model/working-types.ts";
import { addNodeScore, ban } from "../read/resources.ts";

/** A node to which an instance of the clone was assigned, but on which it cannot start. */
export interface AbsentPrimary {
  readonly clone: ResourceId;
  readonly node: NodeName;
}

/** Returns the absent primaries that `known` lacks. Call after propagating the orderings. */
export function newAbsentPrimaries(
  { resources, haveQuorum, options }: Cluster,
  known: readonly AbsentPrimary[],
): readonly AbsentPrimary[] {
  // While frozen, a resource that the ban stops could not start elsewhere
  if (!haveQuorum && options.noQuorumPolicy === "freeze") return [];
  // With several instances on a node, the ban could move a blocked one beside a running dependent
  return resources
    .filter((one) => one.clone?.nodeMax === 1 && asPrimary(one).some(isMandatoryOnNode))
    .flatMap((clone) => blockedNodes(clone).map(({ name }) => ({ clone: clone.id, node: name })))
    .filter(({ clone, node }) => !known.some((one) => one.clone === clone && one.node === node));
}

export function banAbsentPrimaries(cluster: Cluster, absent: readonly AbsentPrimary[]): void {
  const term = ban("order", "its start there is blocked");
  for (const { clone, node } of absent) {
    const resource = cluster.resources.find(({ id }) => id === clone)!;
    const { index } = cluster.nodes.find(({ name }) => name === node)!;
    addNodeScore(cluster, resource, index, term);
  }
}

function isMandatoryOnNode({ score, attribute }: Colocation): boolean {
  return score >= INFINITY && attribute === "#uname";
}

/**
 * The result must not depend on where the dependents are, or each decision could undo the previous
 * one. It is empty if no instance will run, because `blockColocated` then blocks all dependents.
 */
function blockedNodes(clone: Resource): readonly Node[] {
  const served = new Set(
    leavesOf(clone)
      .filter(willRun)
      .map(({ assigned }) => assigned),
  );
  if (served.size === 0) return [];
  // A ban does not move an instance that has an unmanaged member
  const instances = clone.children
    .map(leavesOf)
    .filter((one) => one.every(({ managed }) => managed));
  const starts = instances
    .flat()
    .flatMap(({ actions }) => actions.filter(({ task }) => task === "start"));
  const nodes = starts.flatMap(({ runnable, node }) => (runnable || node === null ? [] : [node]));
  return [...new Set(nodes)].filter((node) => !served.has(node));
}

function willRun(leaf: Resource): boolean {
  const node = leaf.assigned;
  if (node === null) return false;
  const stop = findAction(leaf, "stop", node);
  const stays = leaf.runningOn.includes(node) && (stop === null || stop.optional || !stop.runnable);
  return stays || findAction(leaf, "start", node)?.runnable !== false;
}
