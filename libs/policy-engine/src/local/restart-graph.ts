/** Reduces a transition graph to the restarts in place that a node can complete by itself. */
import type { NodeName, ResourceId } from "@quorate/core";
import { MIGRATABLE_META } from "@quorate/executor";
import type { Action, Graph } from "@quorate/transition";
import { holdBack } from "../planning/graph/hold-back.ts";
import type { Indexed } from "../resource-state/constrained-resources.ts";

export interface RestartLimits {
  readonly node: NodeName;
  /** True if the resource may be stopped, started and monitored now. */
  readonly mayRestart: (resource: ResourceId) => boolean;
}

/**
 * Keeps this node's stops, starts and recurring monitors, in their order. A resource that needs a
 * forbidden operation is left alone.
 */
export function restartsIn(planned: Graph, limits: RestartLimits, resources: Indexed): Graph {
  const actions = planned.actions.map((action): Action =>
    isNeedless(action, limits.node) ? { ...action, kind: "pseudo" } : action,
  );
  const forbidden = actions.filter((one) => one.kind !== "pseudo" && !isAllowed(one, limits));
  const changes = forbidden.filter(({ kind, intervalMs }) => kind === "rsc" && intervalMs === 0);
  const leftAlone = new Set(changes.map(({ resource }) => resource));
  const own = actions.filter(({ kind, resource }) => kind !== "pseudo" && leftAlone.has(resource));
  const hold = { reason: "the node has no quorum", actions: [...forbidden, ...own] };
  return holdBack({ ...planned, actions }, [hold], { resources, followers: "wait" }).graph;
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

function isAllowed({ kind, task, node, resource, meta }: Action, limits: RestartLimits): boolean {
  if (kind !== "rsc" || node !== limits.node || resource === null) return false;
  // It may have been migrated by hand, and no other node can be probed
  if (task === "start" && MIGRATABLE_META in meta) return false;
  return ["stop", "start", "monitor"].includes(task) && limits.mayRestart(resource);
}
