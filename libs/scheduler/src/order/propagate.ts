/**
 * Propagates the "required" and "unrunnable" states of actions along the orderings until nothing
 * changes (see libs/scheduler/rules/3-actions.md U4 to U7, U20). Propagation terminates because
 * each step only clears flags. Actions are visited in the same order as in Pacemaker.
 */
import { readMeta } from "@quorate/cib";
import { findAction } from "../actions/find-or-create-action.ts";
import { singleAssignedNode } from "../assign/colocation-scores.ts";
import { asPrimary } from "../constraints/effective-colocations.ts";
import { ORDER } from "../model/action.ts";
import type { Cluster } from "../model/cluster.ts";
import type { Node, Ordering, PlannedAction, Resource } from "../model/working-types.ts";
import { isAncestor, topOf, wholeOf } from "../model/resource.ts";
import { INFINITY } from "../model/score.ts";
import { attach } from "./add-ordering.ts";
import { viewFrom } from "./collective-action-flags.ts";
import { applyOrdering, clearRunnable } from "./ordering-effects.ts";

const COMPLETION: Readonly<Record<string, string>> = {
  start: "running",
  stop: "stopped",
  promote: "promoted",
  demote: "demoted",
  notify: "notified",
};
const COMPLETED: ReadonlySet<string> = new Set(Object.values(COMPLETION));

/**
 * For every start that cannot run, blocks the resources that must be colocated with that resource.
 * Runs before `propagate`.
 */
export function blockFromStart(cluster: Cluster): void {
  for (const action of cluster.actions.all.toReversed()) blockColocated(cluster, action);
}

export function propagate(cluster: Cluster): void {
  for (const action of cluster.actions.all.toReversed()) visit(cluster, action);
}

function visit(cluster: Cluster, next: PlannedAction): void {
  const { runnable, optional, printed } = next;
  let changed = false;
  if (next.minimum > 0) {
    next.ready = 0;
    next.runnable = false;
  }
  for (let i = next.inputs.length - 1; i >= 0; i--) {
    const ordering = next.inputs[i];
    if (ordering !== undefined && ordering.flags !== 0 && applyInput(cluster, ordering))
      changed = true;
  }
  if (next.minimum > 0)
    changed = runnable !== next.runnable || optional !== next.optional || printed !== next.printed;
  if (!changed) return;
  if (runnable && !next.runnable) blockColocated(cluster, next);
  visit(cluster, next);
  for (const output of next.outputs.toReversed()) visit(cluster, output.next);
}

/** Applies one ordering. Returns true if its `next` action changed. */
function applyInput(cluster: Cluster, ordering: Ordering): boolean {
  const { first, next } = ordering;
  const firstNode = placeOf(first),
    nextNode = placeOf(next);
  if (
    (ordering.flags & ORDER.sameNode) !== 0 &&
    firstNode !== null &&
    nextNode !== null &&
    firstNode !== nextNode
  ) {
    ordering.flags = 0;
    return false;
  }
  if ((ordering.flags & ORDER.cancelsFirst) !== 0 && !next.optional) {
    first.optional = true;
    if (first.task === "reload-agent" && first.resource !== null) first.resource.reload = false;
  }
  const completion = completionOf(first, next);
  if (completion !== null) {
    const moved = attach(completion, next, ordering.flags);
    if (moved) ordering.flags = 0;
    return moved;
  }
  const change = applyOrdering(ordering, {
    cluster,
    firstView: viewFrom(first, nextNode),
    nextView: viewFrom(next, firstNode),
    visit,
  });
  if (change.first) {
    for (const output of first.outputs.toReversed()) visit(cluster, output.next);
    visit(cluster, first);
  }
  return change.next;
}

/** Returns the action's node. For a group's start, this is the node the group is assigned to. */
function placeOf(action: PlannedAction): Node | null {
  if (action.resource?.kind !== "group" || action.task !== "start") return action.node;
  return singleAssignedNode(action.resource);
}

/**
 * If `first` belongs to a group or clone and `next` is outside that resource, returns the pseudo
 * action that marks the completion of `first` (such as `running` for `start`). `next` must wait for
 * that action instead of `first`. Otherwise returns null.
 */
function completionOf(first: PlannedAction, next: PlannedAction): PlannedAction | null {
  const resource = first.resource;
  if (resource === null || next.resource === null || resource.kind === "primitive") return null;
  if (resource === next.resource || isAncestor(resource, next.resource)) return null;
  const task = COMPLETED.has(first.task) ? first.task : COMPLETION[first.task];
  if (task === undefined || first.notification !== null) return null;
  // With notify=true, completion includes the post-notifications. As in Pacemaker, a resource that
  // sets notify but has no notifications gets no completion action.
  const notifies =
    topOf(resource) === resource &&
    (resource.clone?.notify ?? readMeta("notify", resource.meta.get("notify")));
  const completion = notifies
    ? (resource.notifiedTasks.find((one) => COMPLETION[one.task] === task)?.postConfirmed ?? null)
    : findAction(resource, task, null);
  return completion === first ? null : completion;
}

/**
 * If a resource cannot start, blocks the start of the resources that must be colocated with it (see
 * libs/scheduler/rules/3-actions.md U20).
 */
function blockColocated(cluster: Cluster, action: PlannedAction): void {
  if (
    action.runnable ||
    action.resource === null ||
    (action.task !== "start" && action.task !== "promote")
  )
    return;
  const top = wholeOf(action.resource);
  for (const child of top.children) {
    const own = findAction(child, action.task, null);
    if (own === null || own.runnable) return;
  }
  for (const colocation of asPrimary(top)) {
    if (colocation.score < INFINITY) continue;
    if (action.task === "promote" && colocation.primaryRole !== "Promoted") continue;
    blockDependent(cluster, colocation.dependent, {
      task: colocation.dependentRole === "Promoted" ? "promote" : "start",
      cause: action,
    });
  }
}

function blockDependent(
  cluster: Cluster,
  dependent: Resource,
  { task, cause }: { readonly task: string; readonly cause: PlannedAction },
): void {
  for (const action of dependent.actions) {
    if (action.task !== task || !action.runnable) continue;
    action.reason ??= `colocation with ${cause.resource?.id ?? ""}`;
    clearRunnable(action, cause);
    blockColocated(cluster, action);
    visit(cluster, action);
  }
  for (const child of dependent.children) blockDependent(cluster, child, { task, cause });
}
