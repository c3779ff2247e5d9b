/**
 * The action that fences one node. It is created as optional when first referenced, and becomes
 * required once the scheduler decides to fence the node (see libs/scheduler/rules/3-actions.md N3).
 */
import { setExtraMeta } from "../model/action.ts";
import type { Cluster } from "../model/cluster.ts";
import type { Node, PlannedAction } from "../model/working-types.ts";
import { blankAction } from "./find-or-create-action.ts";

export type FenceOperation = "off" | "reboot" | "on";

export function fenceAction(
  cluster: Cluster,
  node: Node,
  operation: FenceOperation,
): PlannedAction {
  const known = findFence(cluster, node, operation);
  if (known !== undefined) return known;
  const fence = cluster.actions.add(
    blankAction(cluster, {
      resource: null,
      node,
      task: "stonith",
      key: fenceKey(node, operation),
      optional: true,
    }),
  );
  setExtraMeta(fence, "stonith_action", operation);
  return fence;
}

/** Returns the fence action, or undefined if it has not been created. */
export function findFence(
  cluster: Cluster,
  node: Node,
  operation: FenceOperation,
): PlannedAction | undefined {
  return cluster.actions.ofCluster(fenceKey(node, operation));
}

function fenceKey(node: Node, operation: FenceOperation): string {
  return `stonith-${node.name}-${operation}`;
}
