/**
 * Computes the "view" of an action: whether it counts as optional and as runnable for the actions
 * ordered with it. For a group or clone, this is derived from its members' actions (see
 * libs/scheduler/rules/3-actions.md U5, U15, U16).
 */
import { findAction } from "../actions/find-or-create-action.ts";
import { instancesFor } from "../model/bundle.ts";
import type { Node, PlannedAction, Resource } from "../model/working-types.ts";

export interface View {
  readonly optional: boolean;
  readonly runnable: boolean;
}

/**
 * All four combinations of `optional` and `runnable`, preallocated because every ordering needs
 * one.
 */
const VIEWS: readonly View[] = [
  { optional: false, runnable: false },
  { optional: true, runnable: false },
  { optional: false, runnable: true },
  { optional: true, runnable: true },
];

function asView(optional: boolean, runnable: boolean): View {
  return VIEWS[(optional ? 1 : 0) + (runnable ? 2 : 0)]!;
}

/**
 * Maps the completion pseudo action of a group or clone (such as `running`) to the task that its
 * members perform (such as `start`).
 */
const MEMBER_TASK: Readonly<Record<string, string>> = {
  running: "start",
  stopped: "stop",
  promoted: "promote",
  demoted: "demote",
  notified: "notify",
};

/**
 * Returns the task that the members of a group or clone perform for the given action. For a
 * notification, returns the announced task.
 */
export function memberTask({
  task,
  notification,
}: Pick<PlannedAction, "task" | "notification">): string {
  return notification?.task ?? MEMBER_TASK[task] ?? task;
}

/**
 * Returns whether `action` counts as optional and runnable for another action on `node`. For a
 * clone, `optional` depends only on the instances on that node, while `runnable` is true if an
 * instance on any node is runnable. For other resources the node does not matter.
 */
export function viewFrom(action: PlannedAction, node: Node | null): View {
  if (action.resource === null) return action;
  const anywhere = viewOf(action.resource, action, null);
  if (node === null || action.resource.kind !== "clone") return anywhere;
  const there = viewOf(action.resource, action, node);
  return asView(there.optional, anywhere.runnable);
}

/**
 * Returns whether an action counts as optional and as runnable. For a group, clone or bundle, the
 * result is derived from the members' actions, and the action's own flags are updated too.
 */
export function viewOf(resource: Resource, action: PlannedAction, node: Node | null): View {
  switch (resource.kind) {
    case "primitive":
      return asView(action.optional, action.runnable);
    case "group":
      return viewOfGroup(resource, action, node);
    case "clone":
    case "bundle":
      return viewOfInstances(resource, action, node);
  }
}

function viewOfGroup(group: Resource, action: PlannedAction, node: Node | null): View {
  const task = memberTask(action);
  let optional = true,
    runnable = true;
  for (const member of group.children) {
    const own = findAction(member, task, node);
    if (own === null) {
      if (task !== "stop" && task !== "demote") runnable = false;
      continue;
    }
    const view = viewOf(member, own, node);
    if (!view.optional) {
      optional = false;
      action.optional = false;
    }
    if (task !== action.task && !view.runnable) {
      runnable = false;
      action.runnable = false;
    }
  }
  return asView(optional, runnable);
}

function viewOfInstances(whole: Resource, action: PlannedAction, node: Node | null): View {
  let optional = true,
    runnable = false;
  for (const instance of instancesFor(whole, memberTask(action))) {
    // A cloned group has its own completion actions, such as `running`.
    const task =
      instance.kind === "primitive"
        ? memberTask(action)
        : (action.notification?.operation ?? action.task);
    const own = findAction(instance, task, instance.kind === "primitive" ? node : null);
    if (own === null) continue;
    const view = viewOf(instance, own, node);
    if (!view.optional) {
      optional = false;
      action.optional = false;
    }
    if (view.runnable) runnable = true;
  }
  if (!runnable && node === null) action.runnable = false;
  return asView(optional, runnable);
}
