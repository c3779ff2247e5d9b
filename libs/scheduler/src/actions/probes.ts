/**
 * Plans probes: a resource's state on a node must be known before it is started (see
 * libs/scheduler/rules/3-actions.md B).
 */
import { singleAssignedNode } from "../assign/colocation-scores.ts";
import { ORDER } from "../model/action.ts";
import type { Cluster } from "../model/cluster.ts";
import { markForFencing } from "../model/cluster.ts";
import { isRemote } from "../model/node.ts";
import type { Node, PlannedAction, Replica, Resource } from "../model/working-types.ts";
import { guestOf, isFenceDevice, leavesOf, mayChange, topOf } from "../model/resource.ts";
import { DISCOVERY } from "../model/score-table.ts";
import { connectionState } from "../order/remote-orderings.ts";
import { storeOrdering } from "../order/stored-orderings.ts";
import type { NodeHistory } from "../read/history/history.ts";
import { RC } from "../read/history/history-entry.ts";
import { DEFINITION_CHANGE, UNKNOWN_PARAMETERS } from "./definition-changes.ts";
import { requestAction } from "./find-or-create-action.ts";
import { orderAfterUnfencing } from "./unfencing.ts";

export function planProbes(cluster: Cluster, histories: readonly NodeHistory[]): void {
  if (!cluster.options.startupProbes) return;
  for (const node of cluster.nodes) {
    if (!isProbed(node)) continue;
    for (const resource of cluster.resources)
      if (!node.inBundle || resource.kind === "bundle") planProbesOf(cluster, resource, node);
  }
  for (const history of histories) probeUnverified(cluster, history);
}

/** Plans the probes of histories that give only the last known state. */
function probeUnverified(cluster: Cluster, history: NodeHistory): void {
  const { node, unverified, recorded, resources } = history;
  if (unverified.length === 0 || !isProbed(node)) return;
  const ids = new Map(
    resources.map((resource, at) => [resource, recorded[at]!.element.attributes["id"]!]),
  );
  for (const resource of unverified) {
    const isRecheck = cluster.amended.of(node.name, ids.get(resource)!).probe === "recheck";
    if (topOf(resource).orphan || hasChangeToComplete(resource, node, isRecheck)) continue;
    if (isRecheck && hasStandingFailure(resource, node)) continue;
    const probe = planProbe(cluster, resource, node);
    // A probe that expects "promoted" would fail on an instance that was demoted by hand
    if (probe?.targetRc === RC.runningPromoted) probe.targetRc = RC.ok;
  }
}

/**
 * True if the resource is blocked on the node, or its failure is ignored. Only a cleanup ends that
 * state, and a probe after maintenance would. An instance may have changed its role, though.
 */
function hasStandingFailure(resource: Resource, node: Node): boolean {
  if (!resource.runningOn.includes(node)) return false;
  if (resource.blocked && resource.failures[node.index] !== undefined) return true;
  return resource.failureIgnored && topOf(resource).clone?.promotable !== true;
}

/**
 * True if a migration is half done, or a new definition has yet to take effect. A probe would
 * replace the record of that, and the remaining operations verify the state as well. A probe after
 * maintenance keeps the record, because the executor reports the definition that it finds running.
 */
function hasChangeToComplete(resource: Resource, node: Node, isRechecked: boolean): boolean {
  const { partialMigration: migration, danglingSources, actions, runningOn } = resource;
  const reasons = actions.filter(({ intervalMs }) => intervalMs === 0).map(({ reason }) => reason);
  if (!mayChange(resource) || reasons.includes(UNKNOWN_PARAMETERS)) return false;
  if (!isRechecked && reasons.includes(DEFINITION_CHANGE) && runningOn.includes(node)) return true;
  return [migration?.source, migration?.target, ...danglingSources].includes(node);
}

/**
 * True if the node can be probed. As a side effect, marks a remote node for fencing if its
 * connection is unrecoverable, because such a node can never be probed.
 */
function isProbed(node: Node): boolean {
  if (
    !node.online &&
    node.kind === "remote" &&
    node.connection !== null &&
    connectionState(node.connection) === "failed"
  ) {
    markForFencing(node, "the connection is unrecoverable");
  }
  return node.online && !node.unclean && node.kind !== "ping" && node.probesAllowed;
}

function planProbesOf(cluster: Cluster, resource: Resource, node: Node): void {
  if (resource.kind === "primitive") {
    probePrimitive(cluster, resource, node);
  } else if (resource.bundle !== null) {
    for (const replica of resource.bundle.replicas)
      probeReplica(cluster, replica, {
        node,
        others: resource.bundle.perHost > 1 ? [] : resource.bundle.replicas,
      });
  } else if (resource.kind === "group") {
    for (const child of resource.children) planProbesOf(cluster, child, node);
  } else {
    // Sort in place: later phases also expect the instances in numerical order.
    resource.children.sort((a, b) => (a.instance ?? 0) - (b.instance ?? 0));
    const probed =
      resource.clone?.unique === true
        ? resource.children
        : probedInstance(cluster, resource.children, node);
    for (const instance of probed) planProbesOf(cluster, instance, node);
  }
}

/** Chooses the instance to probe. An anonymous clone needs only one probe per node. */
function probedInstance(
  cluster: Cluster,
  instances: readonly Resource[],
  node: Node,
): readonly Resource[] {
  const probed =
    instances.find((instance) =>
      leavesOf(instance).some((leaf) => cluster.known.has(leaf, node)),
    ) ??
    instances.find((instance) => singleAssignedNode(instance) === node) ??
    instances[0];
  return probed === undefined ? [] : [probed];
}

/** Plans and returns the probe of a primitive on a node, or returns null if none is needed. */
function probePrimitive(cluster: Cluster, resource: Resource, node: Node): PlannedAction | null {
  if (resource.orphan || cluster.known.has(resource, node)) return null;
  return planProbe(cluster, resource, node);
}

/** False if `resource-discovery`, or the kind of the node, rules out a probe. */
export function isDiscoveredOn(resource: Resource, node: Node): boolean {
  if (isRemote(node) && isKeptOffRemotes(resource, node)) return false;
  if (resource.container !== null && resource.remoteNode === null) return false;
  const discovery = resource.scores.discovery(node.index);
  const isExclusive = resource.exclusiveDiscovery || topOf(resource).exclusiveDiscovery;
  return isExclusive ? discovery === DISCOVERY.exclusive : discovery !== DISCOVERY.never;
}

/** Returns null if the resource is never probed on the node. */
function planProbe(cluster: Cluster, resource: Resource, node: Node): PlannedAction | null {
  if (!isDiscoveredOn(resource, node)) return null;
  const top = topOf(resource);
  if (node.kind === "guest" && !canProbeGuest(cluster, top, node)) return null;
  const action = requestAction(cluster, { resource, task: "monitor", node, optional: false });
  action.optional = false;
  if (!resource.runningOn.includes(node)) action.targetRc = 7;
  else if (resource.role === "Promoted") action.targetRc = 8;
  orderAfterUnfencing(cluster, action);
  const starter = top.kind === "clone" ? top : resource;
  const blocks = !action.runnable && starter.runningOn.length === 0 ? ORDER.runnableLeft : 0;
  storeOrdering(cluster, action, [starter, "start"], ORDER.optional | blocks);
  // As in Pacemaker, the reload of a clone instance does not wait for the probe.
  if (starter === resource)
    storeOrdering(cluster, action, [resource, "reload-agent"], ORDER.optional);
  return action;
}

/**
 * Plans the probes of one bundle replica. If containers cannot share a node, each container's start
 * waits for the probes of the other containers, because a probe may find another container already
 * running on the target node (see libs/scheduler/rules/3-actions.md B8).
 */
function probeReplica(
  cluster: Cluster,
  { address, inside, node: own, container, connection }: Replica,
  { node, others }: { readonly node: Node; readonly others: readonly Replica[] },
): void {
  if (inside !== null && own === node) planProbesOf(cluster, inside, node);
  if (node.inBundle) return;
  if (address !== null) planProbesOf(cluster, address, node);
  const probe = probePrimitive(cluster, container, node);
  for (const other of others) {
    if (probe === null || other.container === container) continue;
    storeOrdering(
      cluster,
      [container, "monitor"],
      [other.container, "start"],
      ORDER.optional | ORDER.sameNode,
    );
  }
  const connected = connection === null ? null : probePrimitive(cluster, connection, node);
  if (connected !== null) storeOrdering(cluster, [container, "start"], connected, ORDER.probe);
}

/**
 * True if the resource can never run on this remote or guest node. Fence devices and remote
 * connections can run on neither kind of node. A resource that hosts a guest node cannot run on a
 * guest node.
 */
function isKeptOffRemotes(resource: Resource, node: Node): boolean {
  return (
    isFenceDevice(resource) ||
    resource.remoteNode !== null ||
    (node.kind === "guest" && guestOf(resource) !== null)
  );
}

/**
 * True if the guest node can be probed. If the guest is down or going down, returns false and
 * instead orders the start of `starter` after the probe or stop of the guest's container (see
 * libs/scheduler/rules/3-actions.md B3).
 */
function canProbeGuest(cluster: Cluster, starter: Resource, node: Node): boolean {
  const container = node.connection?.container ?? null;
  if (container === null) return true;
  const before = (task: string): void =>
    storeOrdering(cluster, [container, task], [starter, "start"], ORDER.optional);
  if (container.role === "Stopped") {
    if (container.assigned !== null && !cluster.known.has(container, container.assigned))
      before("monitor");
    return false;
  }
  const moves = container.assigned !== null && !container.runningOn.includes(container.assigned);
  if (
    !node.requiresReset &&
    !node.unclean &&
    !container.failed &&
    container.nextRole !== "Stopped" &&
    !moves
  )
    return true;
  before("stop");
  return false;
}
