/**
 * Implements `shutdown-lock`: the resources of a cleanly shut down node stay stopped until the node
 * returns or the lock expires (see libs/scheduler/rules/1-state.md H;
 * libs/scheduler/rules/2-assignment.md G2).
 */
import type { XmlElement } from "@quorate/cib";
import { requestAction } from "../actions/find-or-create-action.ts";
import { setExtraMeta } from "../model/action.ts";
import type { Cluster, ShutdownLock } from "../model/cluster.ts";
import { noteRecheck } from "../model/cluster.ts";
import type { Node, Resource } from "../model/working-types.ts";
import { isConnectionAgent, isFenceDevice, leavesOf } from "../model/resource.ts";
import { addNodeScore, ban } from "./resources.ts";

/**
 * Reads a shutdown lock from a node's operation history. If the lock has expired, plans the
 * deletion of the lock instead.
 */
export function readShutdownLock(
  cluster: Cluster,
  element: XmlElement,
  resource: Resource,
  node: Node,
): void {
  const since = cluster.options.shutdownLock ? seconds(element.attributes["shutdown-lock"]) : 0;
  if (since === 0) return;
  const { shutdownLockLimitMs: limitMs } = cluster.options;
  if (limitMs > 0 && cluster.nowMs > since * 1000 + limitMs)
    forgetLock(cluster, resource, node, "its shutdown lock expired");
  else cluster.locks.set(resource, { node, since });
}

function seconds(text: string | undefined): number {
  return Number.parseInt(text ?? "", 10) || 0;
}

/**
 * Plans the deletion of the history entry that holds a shutdown lock. The DC performs the deletion,
 * so the node may be offline.
 */
function forgetLock(cluster: Cluster, resource: Resource, node: Node, reason: string): void {
  const action = requestAction(cluster, { resource, task: "lrm_delete", node, optional: false });
  action.onDc = true;
  action.runnable = true;
  setExtraMeta(action, "mode", "cib");
  action.reason = reason;
}

/**
 * Bans each resource that has a shutdown lock from all nodes except the locked node. Runs before
 * location constraints are applied.
 */
export function applyShutdownLocks(cluster: Cluster): void {
  if (!cluster.options.shutdownLock) return;
  for (const resource of cluster.resources)
    if (resource.kind !== "clone") for (const leaf of leavesOf(resource)) applyLock(cluster, leaf);
}

function applyLock(cluster: Cluster, leaf: Resource): void {
  if (!canBeLocked(leaf)) return;
  const kept = cluster.locks.get(leaf);
  if (kept !== undefined && leaf.runningOn.length > 0) {
    cluster.locks.delete(leaf);
    forgetLock(cluster, leaf, kept.node, "it is locked to a node, but runs");
    return;
  }
  const lock = kept ?? newLock(cluster, leaf);
  if (lock === null) return;
  cluster.locks.set(leaf, lock);
  for (const node of cluster.nodes) {
    if (node !== lock.node)
      addNodeScore(
        cluster,
        leaf,
        node.index,
        ban(
          "node-state",
          `it is locked to ${lock.node.name}, which is shut down (shutdown-lock)`,
          "shutdown-lock",
        ),
      );
  }
  const { shutdownLockLimitMs: limitMs } = cluster.options;
  if (limitMs > 0) noteRecheck(cluster, lock.since * 1000 + limitMs + 1000);
}

/** True if shutdown-lock applies to the resource. Fence devices and connections are exempt. */
function canBeLocked(leaf: Resource): boolean {
  return !isFenceDevice(leaf) && !isConnectionAgent(leaf.agent);
}

/**
 * Creates a lock if the resource runs on exactly one node and that node is shutting down cleanly.
 */
function newLock(cluster: Cluster, leaf: Resource): ShutdownLock | null {
  const [node, other] = leaf.runningOn;
  if (node === undefined || other !== undefined || !node.shutdown || node.unclean) return null;
  return {
    node,
    since: seconds(node.attributes.get("shutdown")) || Math.floor(cluster.nowMs / 1000),
  };
}

/**
 * Adds the time of the shutdown lock to the resource's actions on the locked node, so that the lock
 * is recorded in the operation history (see libs/scheduler/rules/3-actions.md G9).
 */
export function recordLocks(cluster: Cluster): void {
  for (const [resource, { node, since }] of cluster.locks) {
    for (const action of resource.actions) {
      if (action.node === node && (action.task === "stop" || !node.shutdown))
        setExtraMeta(action, "shutdown_lock", String(since));
    }
  }
}
