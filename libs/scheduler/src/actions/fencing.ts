/**
 * Plans the fencing and shutdown of nodes, and orders resource actions around them (see
 * libs/scheduler/rules/3-actions.md N, S).
 */
import { ORDER, setExtraMeta } from "../model/action.ts";
import { runsInBundle } from "../model/bundle.ts";
import type { Cluster } from "../model/cluster.ts";
import { anyManaged, canFence } from "../model/cluster.ts";
import type { Node, PlannedAction, Resource } from "../model/working-types.ts";
import { mayChange, requiresFencing, topOf } from "../model/resource.ts";
import { attach } from "../order/add-ordering.ts";
import { storeOrdering } from "../order/stored-orderings.ts";
import { delayByPriority } from "../read/node-priorities.ts";
import { fenceAction } from "./fence-action.ts";
import { planFencingNotification } from "./notifications.ts";
import { blankAction, findAction } from "./find-or-create-action.ts";

export function planFencingAndShutdown(cluster: Cluster): void {
  const fences: PlannedAction[] = [],
    shutdowns: PlannedAction[] = [];
  let dcDown: PlannedAction | null = null;
  const managed = anyManaged(cluster.resources);
  for (const node of cluster.nodes) {
    if (node.kind === "ping") continue;
    if (node.kind === "guest" && node.requiresReset && managed && canFence(cluster, node)) {
      planGuestFence(cluster, node);
    } else if (node.unclean && (managed || node.isFenceDue) && canFence(cluster, node)) {
      const fence = planFence(cluster, node);
      if (node.isDc) {
        dcDown = fence;
      } else {
        const previous = fences.at(-1);
        if (previous !== undefined && !cluster.options.concurrentFencing)
          attach(previous, fence, ORDER.optional);
        fences.push(fence);
      }
    } else if (node.online && node.shutdown && node.kind === "member") {
      const shutdown = planShutdown(cluster, node);
      if (node.isDc) dcDown = shutdown;
      else shutdowns.push(shutdown);
    }
  }
  if (dcDown !== null) orderDcLast(cluster, dcDown, { fences, shutdowns });
}

/**
 * Orders the fencing or shutdown of the DC last, because the DC must first carry out the fencing
 * and shutdown of the other nodes.
 */
function orderDcLast(
  cluster: Cluster,
  dcDown: PlannedAction,
  {
    fences,
    shutdowns,
  }: { readonly fences: readonly PlannedAction[]; readonly shutdowns: readonly PlannedAction[] },
): void {
  if (dcDown.task === "do_shutdown")
    for (const shutdown of shutdowns) attach(shutdown, dcDown, ORDER.optional);
  const waitsFor = cluster.options.concurrentFencing ? fences : fences.slice(-1);
  for (const fence of waitsFor) attach(fence, dcDown, ORDER.optional);
}

function planFence(cluster: Cluster, node: Node): PlannedAction {
  node.fenceReason ??= "node is unclean";
  const fence = fenceAction(cluster, node, cluster.options.fencingAction);
  fence.optional = false;
  fence.reason = node.fenceReason;
  delayByPriority(cluster, fence, node);
  for (const resource of cluster.resources) orderAroundFencing(cluster, resource, fence, node);
  return fence;
}

/**
 * Plans the fencing of a guest node. Stopping the guest's container is what fences the guest, so
 * the fence action is only a pseudo action (see libs/scheduler/rules/3-actions.md N16).
 */
function planGuestFence(cluster: Cluster, node: Node): void {
  const container = node.connection?.container ?? null;
  const stop = container === null ? null : findAction(container, "stop", null);
  const operation =
    container !== null && findAction(container, "start", null) !== null ? "reboot" : "off";
  const fence = fenceAction(cluster, node, operation);
  fence.optional = false;
  fence.pseudo = true;
  fence.reason = "guest is unclean";
  if (stop !== null) {
    const host = stop.pseudo ? stop.node : null;
    attach(
      host === null ? stop : fenceAction(cluster, host, cluster.options.fencingAction),
      fence,
      ORDER.runnableLeft | ORDER.impliesThen,
    );
  } else {
    const connectionStop =
      node.connection === null ? null : findAction(node.connection, "stop", null);
    if (connectionStop !== null) attach(connectionStop, fence, ORDER.optional);
  }
  for (const resource of cluster.resources) orderAroundFencing(cluster, resource, fence, node);
}

function orderAroundFencing(
  cluster: Cluster,
  resource: Resource,
  fence: PlannedAction,
  node: Node,
): void {
  if (!mayChange(resource)) return;
  for (const child of resource.children) orderAroundFencing(cluster, child, fence, node);
  if (resource.kind !== "primitive") return;
  orderStarts(cluster, resource, fence, node);
  implyStops(cluster, resource, fence, node);
  implyDemotes(resource, fence, node);
}

/**
 * Orders starts after the fencing: a resource that requires fencing must not start on any node
 * until every fencing is confirmed.
 */
function orderStarts(cluster: Cluster, resource: Resource, fence: PlannedAction, node: Node): void {
  const { requires } = resource;
  for (const action of resource.actions) {
    const starts =
      action.task === "start" ||
      action.task === "promote" ||
      action.task === (resource.partialMigration === null ? "migrate_to" : "migrate_from");
    if (!starts || requires === "nothing") continue;
    if (requires !== "quorum") attach(fence, action, ORDER.optional);
    else if (
      action.task === "start" &&
      resource.scores.has(node.index) &&
      !isKnown(cluster, resource, node)
    )
      attach(fence, action, ORDER.optional | ORDER.runnableLeft);
  }
}

function isKnown(cluster: Cluster, resource: Resource, node: Node): boolean {
  if (cluster.known.has(resource, node)) return true;
  // In an anonymous clone, the probe result of any instance on the node applies to all instances.
  // Members of a cloned group are excluded, because a group may be only partly probed.
  const { parent } = resource;
  return parent?.kind === "clone" && !parent.unique && cluster.known.has(parent, node);
}

/**
 * Turns the resource's stop actions on a fenced node into pseudo actions, because fencing the node
 * already stops the resource.
 */
function implyStops(cluster: Cluster, resource: Resource, fence: PlannedAction, node: Node): void {
  const topStop = findAction(topOf(resource), "stop", null);
  for (const stop of resource.actions) {
    if (stop.task !== "stop" || stop.node !== node) continue;
    stop.pseudo = true;
    stop.runnable = true;
    stop.cause ??= fence;
    planFencingNotification(cluster, resource, fence);
    if (!requiresFencing(resource) && node.kind !== "guest") continue;
    if (!runsInBundle(resource)) attach(fence, stop, ORDER.keep | ORDER.optional);
    if (topStop !== null) attach(fence, topStop, ORDER.keep | ORDER.optional);
  }
}

function implyDemotes(resource: Resource, fence: PlannedAction, node: Node): void {
  for (const demote of resource.actions) {
    if (
      demote.task !== "demote" ||
      demote.node !== node ||
      (node.online && !node.unclean && !resource.failed)
    )
      continue;
    demote.pseudo = true;
    demote.runnable = true;
    if ((requiresFencing(resource) || node.kind === "guest") && !runsInBundle(resource))
      attach(fence, demote, ORDER.keep | ORDER.optional);
  }
}

/**
 * Plans a node's shutdown after the stops of its resources. A blocked resource prevents the
 * shutdown; a resource that is only unmanaged does not.
 */
function planShutdown(cluster: Cluster, node: Node): PlannedAction {
  const shutdown = cluster.actions.add(
    blankAction(cluster, {
      resource: null,
      node,
      task: "do_shutdown",
      key: `do_shutdown-${node.name}`,
      optional: false,
    }),
  );
  setExtraMeta(shutdown, "op_no_wait", "true");
  shutdown.reason = `${node.name} asked to leave`;
  for (const stop of cluster.actions.all) {
    const { resource } = stop;
    if (resource === null || stop.node !== node || stop.task !== "stop") continue;
    // A managed guest that has migrated away gets its stop even on a node in maintenance
    const isSpared =
      resource.maintenance || (node.maintenance && !(stop.dangling && mayChange(resource)));
    if (isSpared || (!mayChange(resource) && !resource.blocked)) continue;
    stop.optional = false;
    storeOrdering(cluster, stop, shutdown, ORDER.optional | ORDER.runnableLeft);
  }
  return shutdown;
}
