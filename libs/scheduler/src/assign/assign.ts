/**
 * Assigns each resource to a node (or to no node), one resource at a time (see
 * libs/scheduler/rules/2-assignment.md B). In a colocation, the primary (`with-rsc`) is assigned
 * before the dependent. The order matches Pacemaker's, because later choices depend on earlier
 * choices.
 */
import { asDependent, asPrimary } from "../constraints/effective-colocations.ts";
import type { Cluster } from "../model/cluster.ts";
import { applies } from "../model/deliberate-rules.ts";
import { isAvailable } from "../model/node.ts";
import type { Colocation, Node, Resource } from "../model/working-types.ts";
import { currentNode, mayChange } from "../model/resource.ts";
import { rank } from "../model/role.ts";
import { INFINITY } from "../model/score.ts";
import { ban } from "../read/resources.ts";
import { assignBundle } from "./assign-bundle.ts";
import { assignClone } from "./assign-clone.ts";
import { applyPrimary, isPairedWith, hasUsableNode, sortNodes } from "./colocation-scores.ts";
import { considerDependent } from "./dependent-preferences.ts";
import { explainChoice } from "./explain-choice.ts";
import { sortByPlacement } from "./placement-order.ts";
import { connectionsFirst, mayBeChosen, applyConnectionAssignment } from "./remote-assignment.ts";
import { finalizeAssignment, leaveUnassigned } from "./finalize-assignment.ts";
import { rollingChoice } from "./rolling-placement.ts";
import { banFullNodes } from "./utilization.ts";

export function assignAll(cluster: Cluster): void {
  for (const resource of connectionsFirst(cluster, sortByPlacement(cluster))) {
    assign(
      cluster,
      resource,
      resource.remoteNode === null ? null : (resource.partialMigration?.target ?? null),
    );
  }
}

/**
 * Assigns a resource and returns its node, or null. An already assigned resource keeps its node. If
 * the assignment is `tentative` and finds no node, the resource is not yet marked to be stopped.
 */
export function assign(
  cluster: Cluster,
  resource: Resource,
  preferred: Node | null,
  tentative = false,
): Node | null {
  switch (resource.kind) {
    case "primitive":
      return assignPrimitive(cluster, resource, preferred, tentative);
    case "group":
      return assignGroup(cluster, resource, preferred, tentative);
    case "clone":
      return assignClone(cluster, resource, assign);
    case "bundle":
      return assignBundle(cluster, resource, assign);
  }
}

function assignPrimitive(
  cluster: Cluster,
  resource: Resource,
  preferred: Node | null,
  tentative: boolean,
): Node | null {
  const { parent } = resource;
  if (parent !== null && !parent.assigning && parent.provisional)
    assign(cluster, parent, preferred, tentative);
  if (!resource.provisional) return resource.assigned;
  if (resource.assigning) return null;
  resource.assigning = true;
  applyColocations(cluster, resource);
  if (resource.nextRole === "Stopped") {
    for (const node of cluster.nodes) {
      resource.scores.add(node.index, -INFINITY, node.baseScore);
      resource.terms.push({ node: node.index, term: ban("target-role", "it must be stopped") });
    }
  } else if (
    rank(resource.nextRole) > rank(resource.role) &&
    !cluster.haveQuorum &&
    cluster.options.noQuorumPolicy === "freeze"
  ) {
    resource.nextRole = resource.role;
  }
  if (cluster.options.fencingEnabled && !cluster.haveFenceDevice) resource.managed = false;
  // An unmanaged resource stays on its current node, even if a colocation has just cancelled the
  // resource's assignment.
  if (resource.provisional || !mayChange(resource)) {
    const { node, reason } = choose(cluster, resource, preferred);
    if (node === null && tentative) leaveUnassigned(resource, reason);
    else finalizeAssignment(resource, node, reason);
  }
  applyConnectionAssignment(resource);
  resource.assigning = false;
  return resource.assigned;
}

/**
 * Applies the mandatory colocations before the optional ones, so that a mere preference never rules
 * out the last node that would satisfy a mandatory colocation.
 */
function applyColocations(cluster: Cluster, resource: Resource): void {
  // Pairing settles on one node, so the other colocations must have ruled out theirs
  const isPairing = (colocation: Colocation): number =>
    Number(
      isMandatory(colocation) &&
        colocation.primary.kind === "clone" &&
        isPairedWith(colocation.primary, colocation) &&
        applies("interleaved-unpaired"),
    );
  const followed = asDependent(resource).toSorted((a, b) => isPairing(a) - isPairing(b));
  const following = asPrimary(resource);
  for (const mandatory of MANDATORY_FIRST) {
    for (const colocation of followed)
      if (isMandatory(colocation) === mandatory) followPrimary(cluster, resource, colocation);
    for (const colocation of following)
      if (isMandatory(colocation) === mandatory) considerDependent(cluster, resource, colocation);
  }
}

const MANDATORY_FIRST = [true, false] as const;

function isMandatory({ score }: Colocation): boolean {
  return Math.abs(score) >= INFINITY;
}

/**
 * Assigns the colocation's primary (the `with-rsc` resource), then adjusts the resource's node
 * scores according to where the primary was placed.
 */
function followPrimary(cluster: Cluster, resource: Resource, colocation: Colocation): void {
  const revocable =
    colocation.dependentRole === "Promoted" ||
    (colocation.score < 0 && colocation.score > -INFINITY);
  const saved = revocable ? { scores: resource.scores.copy(), terms: resource.terms.length } : null;
  if (colocation.primary.provisional) assign(cluster, colocation.primary, null);
  applyPrimary(cluster, resource, colocation.primary, colocation);
  if (saved !== null && !hasUsableNode(cluster, resource.scores)) {
    resource.scores = saved.scores;
    resource.terms.length = saved.terms;
  }
}

function choose(
  cluster: Cluster,
  resource: Resource,
  preferred: Node | null,
): { readonly node: Node | null; readonly reason: string } {
  if (!mayChange(resource)) {
    resource.nextRole = resource.role;
    const node = currentNode(resource);
    if (resource.pinned) return { node, reason: `it is held there: ${resource.amendmentReason}` };
    const reason =
      node === null ? "it is not managed and does not run" : "it runs there and is not managed";
    return { node, reason };
  }
  if (cluster.options.isClusterStopping === true)
    return { node: null, reason: "the cluster was stopped: run `quorate cluster start`" };
  if (cluster.options.stopAllResources)
    return { node: null, reason: "all resources are disabled (stop-all-resources=true)" };
  const roomiest = cluster.options.placement === "default" ? null : banFullNodes(cluster, resource);
  const sorted = sortNodes(cluster, resource.scores, currentNode(resource));
  resource.ranking = sorted;
  const rolling = rollingChoice(resource, sorted);
  const kept = cluster.options.ignoresStickiness === true ? currentNode(resource) : null;
  const best = pick(resource, sorted, preferred ?? kept ?? roomiest ?? rolling?.node ?? null);
  const usable = best !== null && mayBeChosen(resource, best, isAvailable(best));
  const chosen = usable ? best : null;
  if (chosen === rolling?.node) return rolling;
  const isRoomiest = preferred === null && roomiest !== null && chosen === roomiest;
  const reason = explainChoice(cluster, resource, { sorted, chosen, roomiest: isRoomiest });
  return { node: chosen, reason };
}

/**
 * Picks the node for a resource. Among the nodes with the highest score, it takes `preferred`
 * first, then the resource's current node, and otherwise the first in `sorted`.
 */
function pick(resource: Resource, sorted: readonly Node[], preferred: Node | null): Node | null {
  const best = sorted[0] ?? null;
  if (best === null) return null;
  const score = (node: Node): number => resource.scores.get(node.index);
  if (
    preferred !== null &&
    resource.scores.has(preferred.index) &&
    score(preferred) >= score(best) &&
    score(preferred) >= 0 &&
    isAvailable(preferred)
  )
    return preferred;
  const current = currentNode(resource);
  const movable = resource.parent?.clone?.unique === true || current === null;
  if (
    movable ||
    score(best) <= 0 ||
    !isAvailable(best) ||
    !isAvailable(current) ||
    current.baseScore < 0
  )
    return best;
  return sorted.find((node) => node === current && score(node) === score(best)) ?? best;
}

/** Assigns a group's members in order. Returns the node of the first member that has one. */
function assignGroup(
  cluster: Cluster,
  group: Resource,
  preferred: Node | null,
  tentative: boolean,
): Node | null {
  if (!group.provisional) return group.assigned;
  if (group.assigning) return null;
  group.assigning = true;
  group.assigned = null;
  for (const member of group.children) {
    const node = assign(cluster, member, preferred, tentative);
    if (group.group?.colocated === true) group.assigned ??= node;
  }
  group.nextRole = group.children[0]?.nextRole ?? group.nextRole;
  group.provisional = false;
  group.assigning = false;
  return group.assigned;
}
