/**
 * With utilization-based placement, orders the stops on a node before the starts on that node, so
 * that capacity is freed first (see libs/scheduler/rules/3-actions.md I4, U22).
 */
import { blankAction } from "../actions/find-or-create-action.ts";
import { ORDER } from "../model/action.ts";
import type { Cluster } from "../model/cluster.ts";
import type { Node, PlannedAction, Resource } from "../model/working-types.ts";
import { storeOrdering } from "./stored-orderings.ts";

/**
 * Orders the resource's stops before each node's `load_stopped` pseudo action, and the resource's
 * starts after that pseudo action.
 */
export function orderByLoad(cluster: Cluster, resource: Resource): void {
  if (cluster.options.placement === "default" || resource.utilization.size === 0) return;
  for (const node of resource.runningOn) {
    storeOrdering(cluster, [resource, "stop"], loadStopped(cluster, node), ORDER.load);
  }
  for (const node of cluster.nodes) {
    if (!resource.scores.has(node.index)) continue;
    const left = loadStopped(cluster, node);
    for (const task of ["start", "migrate_to"])
      storeOrdering(cluster, left, [resource, task], ORDER.load);
  }
}

function loadStopped(cluster: Cluster, node: Node): PlannedAction {
  const key = `load_stopped_${node.name}`;
  const existing = cluster.actions.ofCluster(key);
  if (existing !== undefined) return existing;
  const action = cluster.actions.add(
    blankAction(cluster, { resource: null, node, task: "load_stopped", key, optional: false }),
  );
  action.pseudo = true;
  return action;
}
