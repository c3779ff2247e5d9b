/**
 * An order can keep a resource from starting on the node to which it was assigned. Pacemaker has
 * placed the dependents by then, and so
 *
 * - starts a dependent beside a clone instance that is missing, such as a server without its mount;
 * - restarts, in every transition, a dependent that is ordered after that clone;
 * - leaves an instance promoted although the primary of its promoted role stops.
 *
 * The scheduler instead decides again, with the instance or the promotion banned from that node
 * (see libs/scheduler/rules/3-actions.md U20).
 */
import type { NodeName, ResourceId } from "@quorate/core";
import { findAction } from "../actions/find-or-create-action.ts";
import { asDependent, asPrimary } from "../constraints/effective-colocations.ts";
import { ORDER } from "../model/action.ts";
import type { Cluster } from "../model/cluster.ts";
import { leavesOf, topOf } from "../model/resource.ts";
import { INFINITY } from "../model/score.ts";
import { DISCOVERY } from "../model/score-table.ts";
import type { Colocation, Node, Resource } from "../model/working-types.ts";
import { addNodeScore, ban } from "../read/resources.ts";

/** A role that a clone must not have on a node, because a primary cannot start there. */
export interface AbsentPrimary {
  /** A clone, or one instance. */
  readonly resource: ResourceId;
  readonly node: NodeName;
  /** The primary that the clone's promotion needs; null if the clone is itself the primary. */
  readonly needed: ResourceId | null;
}

/** Returns the absent primaries that `banned` lacks. Call after propagating the orderings. */
export function newAbsentPrimaries(
  cluster: Cluster,
  banned: readonly AbsentPrimary[],
): readonly AbsentPrimary[] {
  const { resources, haveQuorum, options, known } = cluster;
  // While frozen, a resource that the ban stops could not start elsewhere
  if (!haveQuorum && options.noQuorumPolicy === "freeze") return [];
  const isNew = ({ resource, node, needed }: AbsentPrimary): boolean =>
    !banned.some((one) => one.resource === resource && one.node === node && one.needed === needed);
  // A ban of instances may move the primary of a promotion to a node where it can start
  const instances = resources.flatMap(blockedInstances).filter(isNew);
  if (instances.length > 0) return instances;
  return resources.flatMap((one) => blockedPromotions(one, known)).filter(isNew);
}

export function banAbsentPrimaries(cluster: Cluster, absent: readonly AbsentPrimary[]): void {
  for (const { resource: id, node: name, needed } of absent) {
    const resource = cluster.allResources.find((one) => one.id === id)!;
    const node = cluster.nodes.find((one) => one.name === name)!;
    if (needed === null)
      addNodeScore(cluster, resource, node.index, ban("order", "its start there is blocked"));
    else
      cluster.locations.push({
        id: needed,
        resource,
        scores: [{ node, score: -INFINITY }],
        role: "Promoted",
        discovery: DISCOVERY.always,
        text: `the start of ${needed} is blocked`,
      });
  }
}

/**
 * The result must not depend on where the dependents are, or each decision could undo the previous
 * one. It is empty if no instance will run, because all dependents are then blocked anyway.
 */
function blockedInstances(clone: Resource): readonly AbsentPrimary[] {
  if (clone.kind !== "clone") return [];
  const blocked = clone.children.flatMap((instance) => {
    const node = blockedNode(instance);
    return node === null ? [] : [{ instance, node }];
  });
  if (blocked.length === 0 || !leavesOf(clone).some(willRun)) return [];
  const isColocated = asPrimary(clone).some(isMandatoryOnNode);
  if (!isColocated && !hasActiveOrderedDependent(clone)) return [];
  return (
    blocked
      // As in Pacemaker, the stop of an instance restarts the ordered dependents once
      .filter(({ instance, node }) => isColocated || !instance.runningOn.includes(node))
      .map(({ instance, node }) => ({
        // If only the instance were banned, each decision would put another one on the node
        resource: (clone.clone?.nodeMax === 1 ? clone : instance).id,
        node: node.name,
        needed: null,
      }))
  );
}

/** Reads the node from the start, because an interleaved order also removes the assignment. */
function blockedNode(instance: Resource): Node | null {
  const leaves = leavesOf(instance);
  // A ban does not move an instance that has an unmanaged member
  if (leaves.some((leaf) => !leaf.managed || willRun(leaf))) return null;
  const actions = leaves.flatMap((leaf) => leaf.actions);
  return actions.find(({ task, runnable }) => task === "start" && !runnable)?.node ?? null;
}

function hasActiveOrderedDependent(clone: Resource): boolean {
  return (findAction(clone, "running", null)?.outputs ?? []).some(
    ({ next: { resource }, flags }) =>
      (flags & ORDER.impliesThen) !== 0 &&
      resource !== null &&
      topOf(resource) !== clone &&
      resource.runningOn.length > 0,
  );
}

function blockedPromotions(clone: Resource, known: Cluster["known"]): readonly AbsentPrimary[] {
  if (clone.clone?.promotable !== true) return [];
  return asDependent(clone)
    .filter((one) => isMandatoryOnNode(one) && one.dependentRole === "Promoted")
    .flatMap(({ primary }) => {
      const nodes = nodesWithout(primary, known);
      const isAffected = leavesOf(clone).some(
        ({ managed, nextRole, assigned }) =>
          managed && nextRole === "Promoted" && nodes.includes(assigned!),
      );
      // Banning all these nodes at once saves a decision for each
      return isAffected
        ? nodes.map(({ name }) => ({ resource: clone.id, node: name, needed: primary.id }))
        : [];
    });
}

/** Returns the nodes to which the primary is assigned, but on which it is certain not to run. */
function nodesWithout(primary: Resource, known: Cluster["known"]): readonly Node[] {
  if (primary.kind === "bundle") return [];
  // A mandatory colocation with a group needs its last member
  const leaves = (primary.kind === "clone" ? primary.children : [primary]).flatMap((instance) =>
    leavesOf(instance).slice(-1),
  );
  // Until it has been probed, as after a cleanup, the primary may well be running
  const isAbsent = (leaf: Resource, node: Node): boolean => known.has(leaf, node) && !willRun(leaf);
  return [...new Set(leaves.flatMap(({ assigned }) => assigned ?? []))].filter((node) =>
    leaves.every((leaf) => leaf.assigned !== node || isAbsent(leaf, node)),
  );
}

function isMandatoryOnNode({ score, attribute }: Colocation): boolean {
  return score >= INFINITY && attribute === "#uname";
}

function willRun(leaf: Resource): boolean {
  const node = leaf.assigned;
  if (node === null) return false;
  const stop = findAction(leaf, "stop", node);
  const stays = leaf.runningOn.includes(node) && (stop === null || stop.optional || !stop.runnable);
  return stays || findAction(leaf, "start", node)?.runnable !== false;
}
