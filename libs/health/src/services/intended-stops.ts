/**
 * Decides whether the administrator's requests would keep a resource down with no fault present.
 * A rule on a node attribute, a node's health and the ban of DRBD's handler react to faults. To
 * unmanage a resource stops nothing, so it is no such request either. Bans and the standby of some
 * nodes only say where a service may run: if they leave it no node, one was probably forgotten.
 */
import {
  BAN_PREFIX,
  PREFER_TAG,
  type XmlElement,
  isTrue,
  parseScore,
  readMeta,
} from "@quorate/cib";
import { isSameNode } from "@quorate/core";
import {
  type Cluster,
  INFINITY,
  type Node,
  type Resource,
  type ScoreTerm,
  asDependent,
  cloneOf,
  isAvailable,
  isDrbdFenceConstraint,
  isFenceDevice,
  leavesOf,
  promotionOf,
  wholeOf,
} from "@quorate/scheduler";
import {
  isPlain,
  isSchedule,
  locationNamed,
  locationsFor,
  measuredAttributes,
} from "./location-rules.ts";

/** Returns the resource and all that enclose it. */
export function lineageOf(resource: Resource): readonly Resource[] {
  return resource.parent === null ? [resource] : [resource, ...lineageOf(resource.parent)];
}

export function hasTargetRole(leaf: Resource, role: "Stopped" | "Unpromoted"): boolean {
  return leaf.targetRole === role || readMeta("target-role", leaf.meta.get("target-role")) === role;
}

/** True if all nodes that can run resources are in standby, or all in maintenance. */
export function areAllWithdrawn({ nodes }: Cluster, witnesses: readonly string[]): boolean {
  const members = nodes.filter(({ kind, name }) => kind === "member" && !witnesses.includes(name));
  return members.every(isStandbyRequested) || members.every(({ maintenance }) => maintenance);
}

export function isStopIntended(cluster: Cluster, leaf: Resource): boolean {
  const { stopAllResources, isClusterStopping = false } = cluster.options;
  if (stopAllResources || isClusterStopping || cluster.locks.has(leaf)) return true;
  if (lineageOf(leaf).some((one) => hasTargetRole(one, "Stopped"))) return true;
  if (isSuspended(cluster, leaf)) return true;
  const isSurplus = cluster.nodes.some((node) => isFull(leaf, node));
  return (isSurplus || mayLackNode(leaf)) && hasNoNodeByRequest(cluster, leaf);
}

/** True if a ticket, a schedule or a database run says that the resource must not run now. */
function isSuspended(cluster: Cluster, leaf: Resource): boolean {
  const nodes = cluster.nodes.filter(({ kind }) => kind !== "ping");
  if (!nodes.every((node) => isExcluded(cluster, leaf, node))) return false;
  const bans = nodes.flatMap((node) => bansOn(leaf, node));
  if (bans.some(({ source }) => source === "ticket" || source === "database-run")) return true;
  const isAdmitted = nodes.some(({ index }) => leaf.scores.has(index));
  if (!isAdmitted) return locationsOf(cluster, leaf).some((one) => isSchedule(cluster, one));
  // A schedule for some nodes does not excuse the ban that a move has left on another
  const isOnlyMovedOff = (node: Node): boolean =>
    leaf.scores.has(node.index) && bansOn(leaf, node).every(({ id }) => id.startsWith(BAN_PREFIX));
  const deciding = bans.flatMap(({ id }) => locationNamed(cluster, id) ?? []);
  return deciding.some((one) => isSchedule(cluster, one)) && !nodes.some(isOnlyMovedOff);
}

/** A fence device serves no client, and `expect-failover=false` allows a stop with the node. */
function mayLackNode(leaf: Resource): boolean {
  const expected = wholeOf(leaf).meta.get("expect-failover");
  return isFenceDevice(leaf) || !readMeta("expect-failover", expected);
}

/** True if bans, standby and maintenance would leave no node, even if all nodes were healthy. */
function hasNoNodeByRequest(cluster: Cluster, leaf: Resource): boolean {
  const allowed = cluster.nodes.filter(
    (node) => node.kind !== "ping" && !isExcluded(cluster, leaf, node) && !isFull(leaf, node),
  );
  const serving = allowed.filter((node) => !isWithdrawn(leaf, node));
  if (serving.length === 0) return true;
  const isBanned = (node: Node): boolean => isBannedByRule(leaf, node);
  return serving.every(isBanned) && !allowed.every(isBanned) && hasFixedNodes(cluster, leaf);
}

/** True if no instance would be promoted, even if all nodes and copies were healthy. */
export function isNoPrimaryIntended(cluster: Cluster, instances: readonly Resource[]): boolean {
  const first = instances[0]!;
  const clone = cloneOf(first)!;
  if (clone.clone!.promotedMax === 0 || cluster.promotionTickets.has(clone)) return true;
  if (lineageOf(first).some((one) => hasTargetRole(one, "Unpromoted"))) return true;
  const isScheduled = cluster.locations.some(({ id, role, resource, scores }) => {
    const isBan = role === "Promoted" && scores.some(({ score }) => score <= -INFINITY);
    const constraint = isBan && wholeOf(resource) === wholeOf(first) && locationNamed(cluster, id);
    return constraint && isSchedule(cluster, constraint);
  });
  if (!isScheduled && !mayLackNode(first)) return false;
  const idle = instances.find(({ assigned }) => assigned === null);
  const isRequested = (node: Node): boolean => {
    const own = instances.find(({ assigned }) => assigned === node);
    if (own !== undefined) return node.maintenance || isDemotionIntended(cluster, own);
    const leaf = idle ?? first;
    const isSurplus =
      idle === undefined &&
      isAvailable(node) &&
      !bansOn(leaf, node).some(({ source }) => source === "location" || source === "failcount");
    return (
      isSurplus ||
      isWithdrawn(leaf, node) ||
      isRuledOut(cluster, leaf, node) ||
      isPromotionRuledOut(cluster, leaf, node)
    );
  };
  const replicas = wholeOf(first).bundle?.replicas.flatMap(({ node }) => node ?? []);
  return (
    instances.some(({ assigned }) => assigned !== null) &&
    (replicas ?? cluster.nodes.filter(({ inBundle }) => !inBundle)).every(isRequested)
  );
}

/** True if the configuration keeps the resource, or one that it must run with, off the node. */
export function isRuledOut(cluster: Cluster, leaf: Resource, node: Node): boolean {
  if (node.kind === "ping") return true;
  const together = new Set([leaf]);
  // The loop also visits the resources that it adds
  for (const one of together) {
    if (isExcluded(cluster, one, node)) return true;
    if (bansOn(one, node).some(({ source, id }) => source === "location" && isFixed(cluster, id)))
      return true;
    for (const { score, attribute, primary, dependentRole } of asDependent(one))
      if (
        score >= INFINITY &&
        attribute === "#uname" &&
        dependentRole !== "Promoted" &&
        wholeOf(primary).kind !== "bundle"
      )
        together.add(leavesOf(primary).at(-1) ?? one);
  }
  return false;
}

export function isPromotionRuledOut(cluster: Cluster, leaf: Resource, node: Node): boolean {
  const lineage = lineageOf(leaf);
  return cluster.locations.some(
    ({ id, role, resource, scores }) =>
      role === "Promoted" &&
      lineage.includes(resource) &&
      scores.some((one) => one.node === node && one.score <= -INFINITY) &&
      isFixed(cluster, id),
  );
}

function isFixed(cluster: Cluster, id: string): boolean {
  const constraint = locationNamed(cluster, id);
  return (
    constraint !== undefined &&
    !isDrbdFenceConstraint(constraint) &&
    measuredAttributes(cluster, constraint).length === 0
  );
}

/** A fence device serves no client, so it may wait for a node that was shut down on purpose. */
function isWithdrawn(leaf: Resource, node: Node): boolean {
  return isStandbyRequested(node) || node.maintenance || (node.shutdown && isFenceDevice(leaf));
}

function isStandbyRequested(node: Node): boolean {
  const { standby, standbyOnFail, pending, attributes, rolling } = node;
  // The scheduler treats every joining node as in standby
  const isRequested =
    !pending || isTrue(attributes.get("standby") ?? null) || rolling?.isDrained === true;
  return standby && isRequested && !standbyOnFail;
}

/** True if `clone-node-max` leaves no room on the node for this instance of a unique clone. */
function isFull(leaf: Resource, node: Node): boolean {
  const top = wholeOf(leaf);
  if (top.clone?.unique !== true || leaf.assigned !== null) return false;
  const there = leavesOf(top).filter(
    ({ configId, assigned }) => configId === leaf.configId && assigned === node,
  );
  return there.length >= top.clone.nodeMax;
}

/** True if its rules read only configured node attributes, such as a site, and no measured ones. */
function hasFixedNodes(cluster: Cluster, leaf: Resource): boolean {
  const banning = cluster.nodes
    .flatMap((node) => bansOn(leaf, node))
    .flatMap(({ id }) => locationNamed(cluster, id) ?? []);
  return [...locationsOf(cluster, leaf), ...banning].every(
    (one) => !isDrbdFenceConstraint(one) && measuredAttributes(cluster, one).length === 0,
  );
}

/** True if the running instance that contains `leaf` is meant to stay unpromoted. */
export function isDemotionIntended(cluster: Cluster, leaf: Resource): boolean {
  if (lineageOf(leaf).some((one) => hasTargetRole(one, "Unpromoted"))) return true;
  return promotionOf(leaf)?.terms.some((term) => isRequestedBan(cluster, term)) === true;
}

/** True if a location constraint, or the lack of one in an opt-in cluster, rules the node out. */
export function isBannedByRule(leaf: Resource, node: Node): boolean {
  return (
    !leaf.scores.has(node.index) || bansOn(leaf, node).some(({ source }) => source === "location")
  );
}

export function isBannedByFault(cluster: Cluster, leaf: Resource, node: Node): boolean {
  return isBannedByRule(leaf, node) && !isExcluded(cluster, leaf, node);
}

export function bansOn(leaf: Resource, { index }: Node): readonly ScoreTerm[] {
  return leaf.terms.flatMap(({ node, term }) =>
    node === index && term.score <= -INFINITY ? term : [],
  );
}

function isExcluded(cluster: Cluster, leaf: Resource, node: Node): boolean {
  const bans = bansOn(leaf, node);
  if (bans.some((term) => isRequestedBan(cluster, term))) return true;
  const isExclusiveToOthers = bans.some(({ source, id }) => source === "location" && id === "");
  if (leaf.scores.has(node.index) && !isExclusiveToOthers) return false;
  // No constraint admits the node. That is a request, unless a rule has stopped to match
  const own = locationsOf(cluster, leaf);
  return own.length === 0
    ? leaf.scores.listed().length > 0
    : own.every((one) => isPlain(cluster, one) && !admitsUnknownNode(cluster, one));
}

/** Such a constraint asks for the resource to run, and its node's name is probably mistyped. */
function admitsUnknownNode({ nodes }: Cluster, { attributes }: XmlElement): boolean {
  const { node, score = "0" } = attributes;
  const isUnknown = node !== undefined && !nodes.some(({ name }) => isSameNode(name, node));
  return isUnknown && parseScore(score) >= 0;
}

function isRequestedBan(cluster: Cluster, { source, id, score }: ScoreTerm): boolean {
  if (score > -INFINITY) return false;
  if (source !== "location") return source === "ticket" || source === "database-run";
  const constraint = locationNamed(cluster, id);
  if (constraint === undefined) return id === PREFER_TAG;
  return !isDrbdFenceConstraint(constraint) && isPlain(cluster, constraint);
}

function locationsOf(cluster: Cluster, leaf: Resource): readonly XmlElement[] {
  const ids = [...lineageOf(leaf), ...leavesOf(wholeOf(leaf))].map(({ configId }) => configId);
  return [...new Set(ids)].flatMap((id) => locationsFor(cluster, id));
}
