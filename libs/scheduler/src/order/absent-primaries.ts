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

/** A node on which a dependent of the clone would start without an instance of it. */
export interface AbsentPrimary {
  readonly clone: ResourceId;
  readonly node: NodeName;
}

/** Returns those that are not in `known`. Call after the orderings have been propagated. */
export function newAbsentPrimaries(
  { resources }: Cluster,
  known: readonly AbsentPrimary[],
): readonly AbsentPrimary[] {
  return resources
    .filter(({ kind }) => kind === "clone")
    .flatMap((clone) => {
      const needed = new Set(asPrimary(clone).flatMap(nodesOfStarts));
      for (const leaf of leavesOf(clone)) if (willRun(leaf)) needed.delete(leaf.assigned!);
      return [...needed].map(({ name }) => ({ clone: clone.id, node: name }));
    })
    .filter(({ clone, node }) => !known.some((one) => one.clone === clone && one.node === node));
}

export function banAbsentPrimaries(cluster: Cluster, absent: readonly AbsentPrimary[]): void {
  const term = ban("order", "an order keeps it from starting there");
  for (const { clone, node } of absent) {
    const resource = cluster.resources.find(({ id }) => id === clone)!;
    const { index } = cluster.nodes.find(({ name }) => name === node)!;
    addNodeScore(cluster, resource, index, term);
  }
}

/** Returns the nodes on which the dependent is about to take the role that needs the primary. */
function nodesOfStarts(colocation: Colocation): readonly Node[] {
  const { score, attribute, dependent, dependentRole } = colocation;
  if (score < INFINITY || attribute !== "#uname") return [];
  const task = dependentRole === "Promoted" ? "promote" : "start";
  return leavesOf(dependent).flatMap((leaf) =>
    leaf.assigned !== null && isPlanned(leaf, task, leaf.assigned) ? [leaf.assigned] : [],
  );
}

function willRun(leaf: Resource): boolean {
  const node = leaf.assigned;
  if (node === null) return false;
  const stays = leaf.runningOn.includes(node) && !isPlanned(leaf, "stop", node);
  return stays || findAction(leaf, "start", node)?.runnable !== false;
}

function isPlanned(leaf: Resource, task: string, node: Node): boolean {
  const action = findAction(leaf, task, node);
  return action !== null && action.runnable && !action.optional;
}
