/**
 * Plans unfencing. Some fence devices cut off a node's access (to storage, for example) instead of
 * its power. Such a device must restore the access with an `on` action before a resource that
 * requires unfencing starts on the node (see libs/scheduler/rules/1-state.md C3, G7;
 * libs/scheduler/rules/3-actions.md N18 to N20, I23, R10, B10).
 */
import { ORDER } from "../model/action.ts";
import type { Cluster } from "../model/cluster.ts";
import { canFence } from "../model/cluster.ts";
import type { Node, PlannedAction, Resource } from "../model/working-types.ts";
import { isFenceDevice } from "../model/resource.ts";
import { attach } from "../order/add-ordering.ts";
import { storeOrdering } from "../order/stored-orderings.ts";
import { devicesDiffer } from "../read/history/device-digests.ts";
import { fenceAction, findFence } from "./fence-action.ts";

/**
 * Returns the node's unfencing (`on`) action. Each node has only one, and the action stays optional
 * until unfencing turns out to be needed.
 */
function unfencingOf(cluster: Cluster, node: Node): PlannedAction {
  const isNew = findFence(cluster, node, "on") === undefined;
  const unfence = fenceAction(cluster, node, "on");
  // The action deliberately gets no `reason`, which keeps it out of the fencing summary.
  if (isNew && canFence(cluster, node) && devicesDiffer(cluster, node)) unfence.optional = false;
  return unfence;
}

/** Makes the node's unfencing required, provided that the node is online and not shutting down. */
function require(cluster: Cluster, node: Node, reason: string): void {
  if (!node.online || node.unclean || node.shutdown || !canFence(cluster, node)) return;
  const unfence = unfencingOf(cluster, node);
  unfence.optional = false;
  unfence.reason ??= reason;
}

function isUnfenced(node: Node): boolean {
  const since = node.attributes.get("#node-unfenced");
  return since !== undefined && since !== "0";
}

function concerns(cluster: Cluster, resource: Resource): boolean {
  return cluster.unfencing && (isFenceDevice(resource) || resource.requires === "unfencing");
}

/**
 * Orders a start or probe after the unfencing of its node. If the node is unfenced again, the
 * ordering forces the resource to restart.
 */
export function orderAfterUnfencing(cluster: Cluster, action: PlannedAction): void {
  const { resource, node } = action;
  if (resource === null || node === null || !concerns(cluster, resource)) return;
  attach(
    unfencingOf(cluster, node),
    action,
    action.task === "start" ? ORDER.impliesThen : ORDER.optional,
  );
  if (!isUnfenced(node)) require(cluster, node, `required by ${resource.id} ${action.task}`);
}

/** Orders the stop of a resource that requires unfencing before its node is unfenced again. */
export function orderBeforeUnfencing(cluster: Cluster, stop: PlannedAction): void {
  if (stop.node === null || stop.resource?.requires !== "unfencing") return;
  attach(stop, unfencingOf(cluster, stop.node), ORDER.impliesFirst);
}

/** Orders stop, unfencing and start on every node where the resource is allowed to run. */
export function orderAroundUnfencing(cluster: Cluster, resource: Resource): void {
  if (resource.requires !== "unfencing") return;
  for (const index of resource.scores.listed()) {
    const node = cluster.nodeByIndex[index];
    if (node === undefined) continue;
    const unfence = unfencingOf(cluster, node);
    storeOrdering(cluster, [resource, "stop"], unfence, ORDER.optional | ORDER.sameNode);
    storeOrdering(cluster, unfence, [resource, "start"], ORDER.impliesThenOnNode | ORDER.sameNode);
  }
}

/** Requires the node to be unfenced again if `resource` is a fence device that has changed. */
export function noteDeviceChange(
  cluster: Cluster,
  resource: Resource,
  node: Node,
  what: "definition" | "parameters",
): void {
  if (cluster.unfencing && isFenceDevice(resource))
    require(cluster, node, `Device ${what} changed`);
}
