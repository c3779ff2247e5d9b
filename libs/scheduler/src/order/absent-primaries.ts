/**
 * An order can keep a resource from starting on the node to which it was assigned. Pacemaker has
 * placed the dependents by then, and so
 *
 * - starts a dependent beside a clone instance that is missing, such as a server without its mount;
 * - keeps a resource down that must avoid such an instance, although the node is free;
 * - restarts, at every decision, a dependent that is ordered after that clone;
 * - leaves an instance promoted although the primary of its promoted role stops.
 *
 * The scheduler instead decides again, with a correction for each such primary (see
 * libs/scheduler/rules/3-actions.md U20).
 */
import type { NodeName, ResourceId } from "@quorate/core";
import { findAction } from "../actions/find-or-create-action.ts";
import { loseNode } from "../assign/finalize-assignment.ts";
import { promotionScore } from "../assign/promotion-scores.ts";
import { asDependent, asPrimary } from "../constraints/effective-colocations.ts";
import { ORDER } from "../model/action.ts";
import type { Cluster } from "../model/cluster.ts";
import { applies } from "../model/deliberate-rules.ts";
import { leavesOf, mayChange, topOf } from "../model/resource.ts";
import { DISCOVERY } from "../model/score-table.ts";
import { INFINITY } from "../model/score.ts";
import type { Colocation, Node, Resource } from "../model/working-types.ts";
import { addNodeScore, ban } from "../read/resources.ts";

/** A primary that cannot start on a node. */
export interface AbsentPrimary {
  /** `free-node` unassigns the instance, and lets the resources that must avoid it use its node. */
  readonly correction: "ban-clone" | "ban-promotion" | "unassign-instance" | "free-node";
  /** The clone or instance to which the correction applies. */
  readonly resource: ResourceId;
  readonly node: NodeName;
  readonly primary: ResourceId;
}

/** Returns the absent primaries that `corrected` lacks. Call after propagating the orderings. */
export function newAbsentPrimaries(
  cluster: Cluster,
  corrected: readonly AbsentPrimary[],
): readonly AbsentPrimary[] {
  const { resources, haveQuorum, options } = cluster;
  // While frozen, a resource that a ban stops could not start elsewhere
  if (!haveQuorum && options.noQuorumPolicy === "freeze") return [];
  const keys = new Set(corrected.map(keyOf));
  const isNew = (primary: AbsentPrimary): boolean => !keys.has(keyOf(primary));
  // The ban of a clone may move the primary of a promotion to a node where it can start
  const instances = resources.flatMap(blockedInstances).filter(isNew);
  if (instances.length > 0) return instances;
  return resources
    .flatMap((resource) => [
      ...blockedPromotions(cluster, resource),
      ...unpairedPromotions(cluster, resource),
    ])
    .filter(isNew);
}

/** Call before the assignment. */
export function banAbsentPrimaries(cluster: Cluster, absent: readonly AbsentPrimary[]): void {
  for (const { correction, resource: id, node: name, primary } of absent) {
    if (correction === "unassign-instance") continue;
    const node = cluster.nodes.find((candidate) => candidate.name === name)!;
    if (correction === "free-node") {
      for (const leaf of leavesOf(instanceOf(cluster, { resource: id, primary })))
        cluster.absentFrom.set(leaf, node);
      continue;
    }
    const resource = cluster.resources.find((candidate) => candidate.id === id)!;
    if (correction === "ban-clone")
      addNodeScore(cluster, resource, node.index, ban("order", "its start there is blocked"));
    else
      cluster.locations.push({
        id: primary,
        resource,
        scores: [{ node, score: -INFINITY }],
        role: "Promoted",
        discovery: DISCOVERY.always,
        text: `${primary} cannot run there`,
      });
  }
}

/** Call after the assignment, so that nothing else moves. */
export function unassignAbsentPrimaries(cluster: Cluster, absent: readonly AbsentPrimary[]): void {
  for (const { correction, resource: id, node, primary } of absent) {
    if (correction !== "unassign-instance" && correction !== "free-node") continue;
    const instance = instanceOf(cluster, { resource: id, primary });
    if (leavesOf(instance).some(({ assigned }) => assigned?.name === node))
      loseNode(instance, `its start on ${node} is blocked`);
  }
}

function instanceOf(
  { resources }: Cluster,
  { resource, primary }: Pick<AbsentPrimary, "resource" | "primary">,
): Resource {
  const clone = resources.find((candidate) => candidate.id === primary)!;
  return [...clone.children, ...leavesOf(clone)].find((candidate) => candidate.id === resource)!;
}

function keyOf({ correction, resource, node }: AbsentPrimary): string {
  return `${correction} ${resource} ${node}`;
}

/**
 * A ban must not depend on where the dependents are, or each decision could undo the previous one.
 * If no instance will run, the dependents are usually blocked without a correction.
 */
function blockedInstances(clone: Resource): readonly AbsentPrimary[] {
  if (clone.kind !== "clone" || !applies("blocked-instance")) return [];
  const blocked = clone.children.flatMap((instance) => {
    const node = blockedNode(instance);
    return node === null ? [] : [{ instance, node }];
  });
  const members = blockedMembers(clone);
  if (blocked.length + members.length === 0) return [];
  const running = leavesOf(clone).filter(willRun);
  const served = new Set(running.map(({ assigned }) => assigned));
  if (served.size === 0) {
    const nodes = blocked.map(({ node }) => node);
    const about = { correction: "ban-clone", resource: clone.id, primary: clone.id } as const;
    return hasPartnersElsewhere(clone, nodes) || hasUnblockedDependent(clone)
      ? nodes.map(({ name }) => ({ ...about, node: name }))
      : [];
  }
  // The resource that the promoted role follows would be drawn to a node that the clone prefers
  const followed = asDependent(clone).filter(({ dependentRole }) => dependentRole === "Promoted");
  const isColocated = asPrimary(clone).some(isMandatoryOnNode);
  const isOrdered = hasActiveOrderedDependent(clone);
  const corrections = blocked.flatMap(({ instance, node }): readonly AbsentPrimary[] => {
    const about = { node: node.name, primary: clone.id };
    const attracts = followed.some(isMandatoryOnNode) && !mayHidePrimary(clone, node);
    if ((isColocated || attracts) && !served.has(node))
      return [{ correction: "ban-clone", resource: clone.id, ...about }];
    const found: AbsentPrimary[] = [];
    // Otherwise the promotion would go to, or stay with, an instance that cannot run
    if (!served.has(node) && winsPromotion(instance) && !mayHidePrimary(clone, node))
      found.push({ correction: "ban-promotion", resource: clone.id, ...about });
    // As in Pacemaker, the stop of an instance restarts the ordered dependents once
    if (instance.runningOn.includes(node)) return found;
    if (keepsDependentDown(clone))
      found.push({ correction: "free-node", resource: instance.id, ...about });
    else if (isOrdered)
      found.push({ correction: "unassign-instance", resource: instance.id, ...about });
    return found;
  });
  return isOrdered ? [...corrections, ...members] : corrections;
}

/** A cloned group's blocked members neither stop a colocated dependent, nor block its start. */
function hasUnblockedDependent(clone: Resource): boolean {
  if (clone.children[0]?.kind !== "group") return false;
  return asPrimary(clone)
    .filter(
      (colocation) => isMandatoryOnNode(colocation) && colocation.dependentRole !== "Promoted",
    )
    .flatMap(({ dependent }) => leavesOf(dependent))
    .some((leaf) => mayChange(leaf) && willRun(leaf));
}

/** An order does not place an interleaved clone, so `clone-max` may put it where it cannot start. */
function hasPartnersElsewhere(clone: Resource, tried: readonly Node[]): boolean {
  if (clone.clone?.interleave !== true || tried.length < clone.clone.max) return false;
  const [first = [], ...others] = (findAction(clone, "start", null)?.inputs ?? [])
    .filter(({ flags }) => (flags & (ORDER.runnableLeft | ORDER.asymmetrical)) !== 0)
    .flatMap(({ first: { resource, task, notification } }) => {
      if (resource?.kind !== "clone" || resource === clone) return [];
      const needsPrimary = (notification?.operation ?? task) === "promoted";
      const partners = leavesOf(resource).filter(
        (leaf) => willRun(leaf) && (!needsPrimary || leaf.nextRole === "Promoted"),
      );
      return [partners.map(({ assigned }) => assigned!)];
    });
  const suitable = first.filter((node) => others.every((nodes) => nodes.includes(node)));
  return suitable.length > 0 && !suitable.some((node) => tried.includes(node));
}

/** Reads the actions, because an interleaved order also resets the next role. */
function winsPromotion(instance: Resource): boolean {
  return leavesOf(instance).some(
    ({ actions, role }) => role === "Promoted" || actions.some(({ task }) => task === "promote"),
  );
}

/** Until its probe has ended, as after a cleanup, the node may well run the only primary. */
function mayHidePrimary(clone: Resource, node: Node): boolean {
  const leaves = leavesOf(clone);
  return (
    leaves.every(({ role }) => role !== "Promoted") &&
    leaves
      .flatMap(({ actions }) => actions)
      .some(
        (action) => action.task === "monitor" && action.intervalMs === 0 && action.node === node,
      )
  );
}

/** Returns the blocked members of the cloned groups that an unmanaged member keeps in place. */
function blockedMembers(clone: Resource): readonly AbsentPrimary[] {
  return clone.children
    .map(leavesOf)
    .filter((leaves) => leaves.some((leaf) => !mayChange(leaf)))
    .flat()
    .flatMap((leaf): readonly AbsentPrimary[] => {
      const node = leaf.runningOn.length === 0 ? blockedNode(leaf) : null;
      if (node === null) return [];
      return [
        { correction: "unassign-instance", resource: leaf.id, node: node.name, primary: clone.id },
      ];
    });
}

/** Reads the node from the start, because an interleaved order also removes the assignment. */
function blockedNode(instance: Resource): Node | null {
  const leaves = leavesOf(instance);
  // A ban does not move an instance that has an unmanaged member
  if (leaves.some((leaf) => !mayChange(leaf) || willRun(leaf))) return null;
  const actions = leaves.flatMap((leaf) => leaf.actions);
  return actions.find(({ task, runnable }) => task === "start" && !runnable)?.node ?? null;
}

/** With `notify`, the dependents wait for the notification that follows. */
function hasActiveOrderedDependent(clone: Resource): boolean {
  const ends = clone.actions.filter((action) =>
    ["running", "promoted"].includes(action.notification?.operation ?? action.task),
  );
  return ends
    .flatMap(({ outputs }) => outputs)
    .some(
      ({ next: { resource }, flags }) =>
        (flags & ORDER.impliesThen) !== 0 &&
        resource !== null &&
        topOf(resource) !== clone &&
        resource.runningOn.length > 0,
    );
}

function blockedPromotions(cluster: Cluster, clone: Resource): readonly AbsentPrimary[] {
  if (clone.clone?.promotable !== true || !applies("blocked-instance")) return [];
  const leaves = leavesOf(clone);
  const all = [...new Set(leaves.flatMap(({ assigned }) => assigned ?? []))];
  const promoted = leaves
    .filter(mayChange)
    .flatMap(({ nextRole, assigned }) => (nextRole === "Promoted" ? (assigned ?? []) : []));
  const current = leaves.flatMap(({ role, runningOn }) => (role === "Promoted" ? runningOn : []));
  return asDependent(clone)
    .filter(
      (colocation) => isMandatoryOnNode(colocation) && colocation.dependentRole === "Promoted",
    )
    .flatMap(({ primary }) => {
      // Work on an unmanaged primary demotes nothing, but no new promotion may rely on it
      const isUnmanaged = leavesOf(primary).every((leaf) => !mayChange(leaf));
      const lacksPrimary = (node: Node): boolean =>
        !(isUnmanaged && current.includes(node)) && isAbsent(cluster, primary, node);
      const about = {
        correction: "ban-promotion",
        resource: clone.id,
        primary: primary.id,
      } as const;
      // Banning all such nodes at once saves a decision for each
      const nodes = promoted.some(lacksPrimary) ? all.filter(lacksPrimary) : [];
      return nodes.map(({ name }) => ({ ...about, node: name }));
    });
}

/** An interleaved instance would wait for ever for a partner whose primary is on another node. */
function unpairedPromotions(cluster: Cluster, clone: Resource): readonly AbsentPrimary[] {
  if (clone.clone?.promotable !== true) return [];
  const isChosen = (instance: Resource): boolean =>
    leavesOf(instance).some(({ nextRole }) => nextRole === "Promoted");
  const willBePrimary = (instance: Resource): boolean =>
    isChosen(instance) &&
    (leavesOf(instance)[0]?.role === "Promoted" ||
      findAction(instance, "promote", null)?.runnable !== false);
  return clone.children.flatMap((instance): readonly AbsentPrimary[] => {
    const [leaf] = leavesOf(instance);
    const promotion = findAction(instance, "promote", null);
    if (
      !leaf?.assigned ||
      leaf.role === "Promoted" ||
      promotion?.runnable !== false ||
      !isChosen(instance)
    )
      return [];
    const [partner] = promotion.inputs
      .flatMap(({ first }) => (first.task === "promote" ? (first.resource ?? []) : []))
      .filter(
        (candidate) =>
          topOf(candidate) !== clone &&
          !isChosen(candidate) &&
          topOf(candidate).children.some(willBePrimary),
      );
    if (partner === undefined) return [];
    // The ban must not hand the promotion to a copy that its agent has not offered
    const nodes = topOf(partner)
      .children.filter(willBePrimary)
      .flatMap((child) => leavesOf(child)[0]?.assigned ?? []);
    const isOffered = (node: Node): boolean =>
      clone.children.some(
        (child) =>
          leavesOf(child)[0]?.assigned === node &&
          (promotionScore(cluster, clone, child, node) ?? -1) >= 0,
      );
    // Without an instance beside that primary, any other one may get the promotion
    const placed = clone.children.flatMap((child) => leavesOf(child)[0]?.assigned ?? []);
    const heirs = nodes.some((node) => placed.includes(node)) ? nodes : placed;
    if (!heirs.every(isOffered)) return [];
    return [
      {
        correction: "ban-promotion",
        resource: clone.id,
        node: leaf.assigned.name,
        primary: `the primary of ${topOf(partner).id}`,
      },
    ];
  });
}

/** True if the primary is certain not to run on a node that the assignment has accepted. */
function isAbsent({ known }: Cluster, primary: Resource, node: Node): boolean {
  const isClone = primary.kind === "clone";
  // A mandatory colocation needs the last member of a group, but any member of a cloned group
  const leaves = isClone ? leavesOf(primary) : leavesOf(primary).slice(-1);
  if (primary.kind === "bundle" || (!isClone && leaves.every((leaf) => !mayChange(leaf))))
    return false;
  // An unmanaged instance keeps running even without an assignment
  if (leaves.some((leaf) => !mayChange(leaf) && leaf.runningOn.includes(node))) return false;
  const assigned = leaves.filter((leaf) => leaf.assigned === node);
  if (assigned.some(willRun) || (assigned.length === 0 && !isClone)) return false;
  // Until it has been probed, as after a cleanup, the primary may well be running
  const isProbed = (leaf: Resource): boolean => known.has(leaf, node);
  return primary.unique ? leaves.every(isProbed) : leaves.some(isProbed);
}

function isMandatoryOnNode({ score, attribute }: Colocation): boolean {
  return score >= INFINITY && attribute === "#uname";
}

/** A dependent that others follow could change which instance is blocked, at every decision. */
function keepsDependentDown(clone: Resource): boolean {
  const repelled = asPrimary(clone).flatMap((colocation) =>
    colocation.score > -INFINITY ? [] : colocation.dependent,
  );
  return (
    repelled.every((dependent) => asPrimary(dependent).length === 0) &&
    repelled.flatMap(leavesOf).some(({ assigned }) => assigned === null)
  );
}

function willRun(leaf: Resource): boolean {
  const node = leaf.assigned;
  if (node === null) return false;
  const stop = findAction(leaf, "stop", node);
  const stays = leaf.runningOn.includes(node) && (stop === null || stop.optional || !stop.runnable);
  return stays || findAction(leaf, "start", node)?.runnable !== false;
}
