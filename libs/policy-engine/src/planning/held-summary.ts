/** Says what the holds have removed from a graph, so that a plan claims only what it will do. */
import type { ResourceId } from "@quorate/core";
import { isProbe } from "@quorate/executor";
import { configuredId } from "@quorate/replica";
import type { Decision, SummaryAction } from "@quorate/scheduler";
import type { Action, Graph } from "@quorate/transition";
import { type OperationAction, isOperation } from "../io/action-to-operation.ts";

/** Returns the resources that have an action in `full`, but not in `rest`. */
export function postponedResources(full: Graph, rest: Graph): readonly ResourceId[] {
  return [...new Set(removedActions(full, rest).flatMap(({ resource }) => resource ?? []))];
}

/** Returns the decision's summary, in which each change that `rest` lacks is blocked. */
export function withHeldBlocked(decision: Decision, rest: Graph): readonly SummaryAction[] {
  const removed = new Set(
    removedActions(decision.graph, rest)
      .filter(isOperation)
      .map(({ task, resource, node }) => `${task} ${configuredId(resource)} ${node}`),
  );
  if (removed.size === 0) return decision.actions;
  return decision.actions.map((change) => {
    const lacks = (task: string, node: string | null): boolean =>
      removed.has(`${task} ${configuredId(change.resource)} ${node}`);
    const isHeld =
      ["demote", "stop", "migrate_to", "reload"].some((task) => lacks(task, change.from)) ||
      ["start", "promote"].some((task) => lacks(task, change.to));
    return isHeld ? { ...change, blocked: true } : change;
  });
}

function removedActions(full: Graph, rest: Graph): readonly Action[] {
  if (rest.actions.length === full.actions.length) return [];
  const kept = new Set(rest.actions.map(keyOf));
  return full.actions.filter((one) => !kept.has(keyOf(one)));
}

function keyOf({ key, node }: Action): string {
  return `${key} ${node}`;
}

export function heldProbes(full: Graph, rest: Graph): readonly OperationAction[] {
  return removedActions(full, rest).filter(isOperation).filter(isProbe);
}
