/**
 * Decides whether an administrator has asked for a resource to be down. Only an explicit request
 * counts. A rule on a node attribute, a node's health and the ban of DRBD's handler react to faults.
 */
import {
  PREFER_TAG,
  type XmlElement,
  child,
  configurationOf,
  descendants,
  readMeta,
} from "@quorate/cib";
import {
  type Cluster,
  INFINITY,
  type Node,
  type Resource,
  type ScoreTerm,
  isDrbdFenceConstraint,
  isFenceDevice,
  leavesOf,
  promotionOf,
  wholeOf,
} from "@quorate/scheduler";

/** A rule on these attributes is only another way to name nodes. */
const IDENTITIES: ReadonlySet<string | undefined> = new Set(["#uname", "#id", "#kind"]);

/** Returns the resource and all that enclose it. */
export function lineageOf(resource: Resource): readonly Resource[] {
  return resource.parent === null ? [resource] : [resource, ...lineageOf(resource.parent)];
}

export function hasTargetRole(leaf: Resource, role: "Stopped" | "Unpromoted"): boolean {
  return leaf.targetRole === role || readMeta("target-role", leaf.meta.get("target-role")) === role;
}

export function isStopIntended(cluster: Cluster, leaf: Resource): boolean {
  const { stopAllResources, isClusterStopping = false } = cluster.options;
  if (stopAllResources || isClusterStopping || !leaf.managed || cluster.locks.has(leaf))
    return true;
  if (lineageOf(leaf).some((one) => hasTargetRole(one, "Stopped"))) return true;
  const allowed = cluster.nodes.filter(
    (node) => node.kind !== "ping" && !isExcluded(cluster, leaf, node) && !isFull(leaf, node),
  );
  // A fence device serves no client, so it may wait for a node that was shut down on purpose
  const isWithdrawn = ({ standby, standbyOnFail, maintenance, shutdown }: Node): boolean =>
    (standby && !standbyOnFail) || maintenance || (shutdown && isFenceDevice(leaf));
  if (allowed.every(isWithdrawn)) return true;
  const eligible = allowed.filter((node) => !isBannedByRule(leaf, node));
  return eligible.length > 0 && eligible.every(isWithdrawn) && hasFixedNodes(cluster, leaf);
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
  const nodes = child(configurationOf(cluster.root), "nodes")?.children ?? [];
  const names = nodes
    .flatMap((node) => [...descendants(node)])
    .flatMap(({ attributes }) => attributes["name"] ?? []);
  const fixed = new Set([...IDENTITIES, ...names]);
  const banning = cluster.nodes
    .flatMap((node) => bansOn(leaf, node))
    .flatMap(({ id }) => locationNamed(cluster, id) ?? []);
  return [...locationsOf(cluster, leaf), ...banning].every(
    (one) => !isDrbdFenceConstraint(one) && isPlain(cluster, one, fixed),
  );
}

/** True if the running instance that contains `leaf` is meant to stay unpromoted. */
export function isDemotionIntended(cluster: Cluster, leaf: Resource): boolean {
  if (!leaf.managed || lineageOf(leaf).some((one) => hasTargetRole(one, "Unpromoted"))) return true;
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

export function locationNamed(cluster: Cluster, id: string): XmlElement | undefined {
  return locationsIn(cluster).find(({ attributes }) => attributes["id"] === id);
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
    : own.every((one) => isPlain(cluster, one));
}

function isRequestedBan(cluster: Cluster, { source, id, score }: ScoreTerm): boolean {
  if (score > -INFINITY) return false;
  if (source !== "location") return source === "ticket";
  const constraint = locationNamed(cluster, id);
  if (constraint === undefined) return id === PREFER_TAG;
  return !isDrbdFenceConstraint(constraint) && isPlain(cluster, constraint);
}

/** True if the constraint or rule reads only the `fixed` attributes, or applies only at set times. */
function isPlain(cluster: Cluster, element: XmlElement, fixed = IDENTITIES): boolean {
  const { name, attributes, children } = cluster.ids.resolve(element) ?? element;
  if (name === "expression") return fixed.has(attributes["attribute"]);
  if (attributes["score-attribute"] !== undefined) return false;
  const isTimed =
    attributes["boolean-op"] !== "or" && children.some((one) => one.name === "date_expression");
  return isTimed || children.every((one) => isPlain(cluster, one, fixed));
}

function locationsOf(cluster: Cluster, leaf: Resource): readonly XmlElement[] {
  const ids = [...lineageOf(leaf), ...leavesOf(wholeOf(leaf))].map(({ configId }) => configId);
  return locationsIn(cluster).filter(({ attributes }) => ids.includes(attributes["rsc"] ?? ""));
}

function locationsIn({ root }: Cluster): readonly XmlElement[] {
  const constraints = child(configurationOf(root), "constraints")?.children ?? [];
  return constraints.filter(({ name }) => name === "rsc_location");
}
