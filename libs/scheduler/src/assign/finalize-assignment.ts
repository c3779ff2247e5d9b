/**
 * Finalizes or undoes the assignment of a resource (see libs/scheduler/rules/2-assignment.md B7,
 * B8).
 */
import { giveCapacityBack, takeCapacity } from "../model/capacity.ts";
import { applies } from "../model/deliberate-rules.ts";
import type { Node, Resource } from "../model/working-types.ts";
import { leavesOf } from "../model/resource.ts";

/**
 * Finalizes the resource's assignment to `node`. If `node` is null, the resource's stop actions
 * become required and its start actions become unrunnable.
 */
export function finalizeAssignment(resource: Resource, node: Node | null, choice: string): void {
  resource.provisional = false;
  place(resource, node);
  resource.choice = choice;
  if (node !== null) {
    node.assignedCount++;
    takeCapacity(node.free, resource.utilization);
    return;
  }
  resource.nextRole = "Stopped";
  for (const action of resource.actions) {
    // A cancellation becomes unrunnable below. It must not block the demotion, which ends monitors
    if (action.task === "cancel" && applies("interleaved-unpaired"))
      for (const output of action.outputs) output.flags = 0;
    if (action.task === "stop") action.optional = false;
    else if (action.task === "start" || (action.intervalMs > 0 && action.targetRc !== 7))
      action.runnable = false;
  }
}

/** Ends a tentative assignment that found no node. The resource may still get one later. */
export function leaveUnassigned(resource: Resource, choice: string): void {
  resource.provisional = false;
  resource.choice = choice;
}

function place(resource: Resource, node: Node | null): void {
  resource.assigned = node;
  for (let above = resource.parent; above !== null; above = above.parent) above.partOn = null;
}

/**
 * Reassigns each of the resource's primitives to no node, so that the primitives will not run.
 * Returns true if any primitive had been assigned to a node.
 */
export function loseNode(resource: Resource, choice: string): boolean {
  const placed = leavesOf(resource).filter((leaf) => leaf.assigned !== null);
  // A member that `leaveUnassigned` has left without a node may still have runnable monitors
  for (const leaf of leavesOf(resource)) {
    const reason = leaf.assigned === null ? (leaf.choice ?? choice) : choice;
    undoAssignment(leaf);
    finalizeAssignment(leaf, null, reason);
  }
  return placed.length > 0;
}

/** Undoes an assignment and releases the node's capacity. */
export function undoAssignment(resource: Resource): void {
  for (const leaf of leavesOf(resource)) {
    if (leaf.assigned !== null) {
      leaf.assigned.assignedCount--;
      giveCapacityBack(leaf.assigned.free, leaf.utilization);
    }
    place(leaf, null);
    leaf.provisional = true;
    leaf.choice = null;
  }
  resource.provisional = true;
}
