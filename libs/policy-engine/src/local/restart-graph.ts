/** Reduces a transition graph to the restarts in place that a node can complete by itself. */
import type { NodeName, ResourceId } from "@quorate/core";
import { type Action, type ActionId, type Graph, withoutActions } from "@quorate/transition";

export interface RestartLimits {
  readonly node: NodeName;
  /** True if the resource may be stopped, started and monitored now. */
  readonly mayRestart: (resource: ResourceId) => boolean;
}

/**
 * Keeps this node's stops, starts and recurring monitors, in their order. An action that follows a
 * forbidden one is dropped. A resource that loses one of its actions is left alone, so that it is
 * not stopped for a restart that cannot be completed.
 */
export function restartsIn(planned: Graph, limits: RestartLimits): Graph {
  const actions = planned.actions.map((action): Action =>
    isNeedless(action, limits.node) ? { ...action, kind: "pseudo" } : action,
  );
  const dropped = new Set<ActionId>();
  const leftAlone = new Set<ResourceId | null>();
  const mustDrop = (action: Action): boolean =>
    action.after.some((id) => dropped.has(id)) ||
    (action.kind !== "pseudo" && (leftAlone.has(action.resource) || !isAllowed(action, limits)));
  for (let before = -1; dropped.size > before;) {
    before = dropped.size;
    for (const action of actions) {
      if (dropped.has(action.id) || !mustDrop(action)) continue;
      dropped.add(action.id);
      if (action.kind === "rsc" && action.intervalMs === 0) leftAlone.add(action.resource);
    }
  }
  return withoutActions({ ...planned, actions }, dropped);
}

/**
 * True for bookkeeping that waits for the next DC. A restart need not wait for a probe, because the
 * resource has been running without it.
 */
function isNeedless({ kind, task, intervalMs, node }: Action, self: NodeName): boolean {
  if (kind === "cluster") return true;
  if (kind !== "rsc") return false;
  return task === "cancel" ? node !== self : task === "monitor" && intervalMs === 0;
}

function isAllowed({ kind, task, node, resource }: Action, limits: RestartLimits): boolean {
  if (kind !== "rsc" || node !== limits.node || resource === null) return false;
  return ["stop", "start", "monitor"].includes(task) && limits.mayRestart(resource);
}
