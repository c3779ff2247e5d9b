/**
 * Creates and looks up planned actions. There is one action per key and node (see
 * libs/scheduler/rules/3-actions.md F1 to F6).
 */
import type { Cluster } from "../model/cluster.ts";
import { canFence, markForFencing } from "../model/cluster.ts";
import type { OperationOptions } from "../model/resource-definition-types.ts";
import type { Node, Notification, PlannedAction, Resource } from "../model/working-types.ts";
import { isActive, mayChange } from "../model/resource.ts";
import { rank } from "../model/role.ts";
import { operationOptions } from "../read/operations.ts";

export interface ActionRequest {
  readonly resource: Resource;
  readonly task: string;
  readonly intervalMs?: number;
  readonly node: Node | null;
  readonly optional: boolean;
  /**
   * The action key. Set only for notifications, whose keys include the notification type and task.
   */
  readonly key?: string;
  readonly notification?: Notification | null;
}

const NONE: readonly PlannedAction[] = [];

/**
 * Returns the resource's non-recurring actions for a task, oldest first. An action that was later
 * turned into a `cancel` still matches its original task. Notifications never match.
 */
export function actionsOf(resource: Resource, task: string): readonly PlannedAction[] {
  let found: PlannedAction[] | null = null;
  for (const action of resource.actions) {
    if (!isPlannedAs(action, task, 0)) continue;
    if (found === null) found = [action];
    else found.push(action);
  }
  return found ?? NONE;
}

export function isPlannedAs(action: PlannedAction, task: string, intervalMs: number): boolean {
  return (
    action.intervalMs === intervalMs &&
    action.notification === null &&
    sameWord(action.cancels ?? action.task, task)
  );
}

/** Compares operation names case-insensitively. */
function sameWord(a: string, b: string): boolean {
  return a === b || (a.length === b.length && a.toLowerCase() === b.toLowerCase());
}

export function actionKey(resource: Resource, task: string, intervalMs: number): string {
  return `${resource.id}_${task}_${intervalMs}`;
}

/**
 * Returns the requested action. Reuses a matching action that is on the requested node or has no
 * node yet. Otherwise creates a new action.
 */
export function requestAction(
  cluster: Cluster,
  { resource, task, intervalMs = 0, node, optional, key, notification = null }: ActionRequest,
): PlannedAction {
  const existing = resource.actions.find(
    (action) =>
      (node === null || action.node === null || action.node === node) &&
      (key === undefined ? isPlannedAs(action, task, intervalMs) : action.key === key),
  );
  const action =
    existing ??
    cluster.actions.add(
      blankAction(cluster, {
        resource,
        node,
        task,
        key: key ?? actionKey(resource, task, intervalMs),
        intervalMs,
        optional,
        notification,
      }),
    );
  if (node !== null) action.node ??= node;
  if (!optional) action.optional = false;
  if (!mayChange(resource) && action.node !== null && !action.pseudo && intervalMs === 0)
    action.optional = true;
  if (!action.pseudo) updateRunnable(cluster, action, resource);
  return action;
}

const NO_OPTIONS: OperationOptions = { meta: new Map(), timeoutMs: 0, parameters: new Map() };

export interface BlankAction {
  readonly resource: Resource | null;
  readonly node: Node | null;
  readonly task: string;
  readonly key: string;
  readonly intervalMs?: number;
  readonly optional: boolean;
  readonly notification?: Notification | null;
}

/** Creates a runnable action. The caller must add it to the action table. */
export function blankAction(
  cluster: Cluster,
  { resource, node, task, key, intervalMs = 0, optional, notification = null }: BlankAction,
): PlannedAction {
  const options =
    resource === null ? NO_OPTIONS : operationOptions(cluster, resource, task, intervalMs);
  return {
    index: cluster.actions.all.length,
    resource,
    node,
    task,
    key,
    intervalMs,
    notification,
    optional,
    cancels: null,
    runnable: true,
    pseudo: false,
    printed: false,
    migratable: false,
    dangling: false,
    minimum: 0,
    ready: 0,
    reschedule: false,
    onDc: false,
    targetRc: null,
    meta: options.meta,
    parameters: options.parameters,
    timeoutMs: options.timeoutMs,
    extraMeta: null,
    priority: 0,
    reason: null,
    cause: null,
    inputs: [],
    outputs: [],
  };
}

/** Returns the requested pseudo action, which is only an ordering point and runs on no node. */
export function requestPseudo(
  cluster: Cluster,
  request: { readonly resource: Resource; readonly task: string; readonly optional: boolean },
): PlannedAction {
  const existing = request.resource.actions.find((one) => isPlannedAs(one, request.task, 0));
  const action =
    existing ??
    cluster.actions.add(
      blankAction(cluster, {
        ...request,
        node: null,
        key: actionKey(request.resource, request.task, 0),
      }),
    );
  action.pseudo = true;
  action.runnable = true;
  if (!request.optional) action.optional = false;
  return action;
}

/**
 * Decides whether the action can run, and sets `action.runnable`. The first matching condition
 * below decides. Only starts and promotions need quorum (see libs/scheduler/rules/3-actions.md F5).
 */
function updateRunnable(cluster: Cluster, action: PlannedAction, resource: Resource): void {
  const { node } = action;
  if (node === null) {
    action.runnable = false;
    return;
  }
  const comesUp = node.kind === "guest" && !node.requiresReset;
  if (!action.onDc && !node.online && !comesUp) {
    action.runnable = false;
    if (action.task === "stop" && mayChange(resource) && !node.unclean && action.intervalMs === 0)
      markForFencing(node, "stop is unrunnable");
    return;
  }
  if (node.pending) {
    action.runnable = false;
    return;
  }
  if (!needsQuorum(action, resource)) {
    action.reason = null;
    action.runnable =
      node.kind !== "guest" || node.connection?.container == null || canFence(cluster, node);
    return;
  }
  applyQuorumPolicy(cluster, action, resource);
}

function needsQuorum(action: PlannedAction, resource: Resource): boolean {
  return (action.task === "start" || action.task === "promote") && resource.requires !== "nothing";
}

function applyQuorumPolicy(cluster: Cluster, action: PlannedAction, resource: Resource): void {
  const policy = cluster.haveQuorum ? "ignore" : cluster.options.noQuorumPolicy;
  const block = (reason: string): void => {
    action.runnable = false;
    action.reason = reason;
  };
  switch (policy) {
    case "ignore":
    case "suicide":
      action.runnable = true;
      return;
    case "stop":
      block("no quorum");
      return;
    case "freeze":
      if (!isActive(resource) || rank(resource.nextRole) > rank(resource.role))
        block("quorum freeze");
      return;
    case "demote":
      if (resource.role !== "Promoted" && resource.role !== "Unpromoted") {
        block("no quorum");
        return;
      }
      if (rank(resource.nextRole) > rank("Unpromoted")) resource.nextRole = "Unpromoted";
      action.runnable = true;
      return;
  }
}

/**
 * Returns the newest action for a task on `node`, or on any node if `node` is null. An action
 * without a node never matches a specific node.
 */
export function findAction(
  resource: Resource,
  task: string,
  node: Node | null,
): PlannedAction | null {
  for (let i = resource.actions.length - 1; i >= 0; i--) {
    const action = resource.actions[i];
    if (action !== undefined && action.task === task && (node === null || action.node === node))
      return action;
  }
  return null;
}
