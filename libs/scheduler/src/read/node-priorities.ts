/**
 * Implements `priority-fencing-delay`. In a network partition, the fencing of the node with the
 * highest total resource priority is delayed, so that this node can fence the other nodes first
 * (see libs/scheduler/rules/1-state.md D8; libs/scheduler/rules/3-actions.md N17).
 */
import { setExtraMeta } from "../model/action.ts";
import type { Cluster } from "../model/cluster.ts";
import type { Node, PlannedAction, Resource } from "../model/working-types.ts";
import { addScores } from "../model/score.ts";
import type { Role } from "../types.ts";

/**
 * Adds the priority of a healthy, active resource to the total priority of its node. A promoted
 * resource adds 1 more. A resource on a guest node also counts for the nodes that host the guest.
 */
export function addNodePriority(
  cluster: Cluster,
  node: Node,
  resource: Resource,
  role: Role,
): void {
  const { priority } = resource.settings;
  if (cluster.options.priorityFencingDelayMs === 0 || priority === 0) return;
  const hosts = node.kind === "guest" ? (node.connection?.container?.runningOn ?? []) : [];
  for (const one of [node, ...hosts]) {
    cluster.nodePriorities.set(
      one,
      addScores(cluster.nodePriorities.get(one) ?? 0, priority + (role === "Promoted" ? 1 : 0)),
    );
  }
}

/**
 * Sets the priority-fencing-delay of a fence action. The delay applies only if the target is a lost
 * cluster member, which may be on the other side of a network partition. All other fencing is
 * immediate.
 */
export function delayByPriority(cluster: Cluster, fence: PlannedAction, node: Node): void {
  const { priorityFencingDelayMs: delayMs } = cluster.options;
  if (delayMs === 0 || node.fenceReason !== "peer is no longer part of the cluster") return;
  setExtraMeta(
    fence,
    "priority_fencing_delay",
    String(isDelayed(cluster, node) ? delayMs / 1000 : 0),
  );
}

function isDelayed(cluster: Cluster, node: Node): boolean {
  const members = cluster.nodes.filter((one) => one.kind === "member");
  if (
    node.kind !== "member" ||
    node.online ||
    members.filter((one) => one.online).length * 2 > members.length
  )
    return false;
  const priorities = members.map((one) => cluster.nodePriorities.get(one) ?? 0);
  const highest = Math.max(...priorities);
  return Math.min(...priorities) < highest && (cluster.nodePriorities.get(node) ?? 0) === highest;
}
