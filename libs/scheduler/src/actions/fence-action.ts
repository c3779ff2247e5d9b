/**
 * The fencing of one node as an action: made when something first refers to it, required only once
 * it is decided (3-actions N3).
 */
import { tell } from "../model/action.ts";
import type { Cluster } from "../model/cluster.ts";
import type { Node, PlannedAction } from "../model/objects.ts";
import { blankAction } from "./request-action.ts";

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
  tell(fence, "stonith_action", operation);
  return fence;
}

/** Undefined when nothing has referred to it. */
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
