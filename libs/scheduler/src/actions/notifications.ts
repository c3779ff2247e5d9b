/**
 * Plans the notify actions of clones: decides which instances are notified, and when (see
 * libs/scheduler/rules/3-actions.md T4 to T9).
 */
import { readMeta } from "@quorate/cib";
import { ORDER } from "../model/action.ts";
import type { Cluster } from "../model/cluster.ts";
import type {
  Node,
  Notification,
  NotifiedTask,
  PlannedAction,
  Resource,
} from "../model/working-types.ts";
import { cloneOf, leavesOf } from "../model/resource.ts";
import { attach } from "../order/add-ordering.ts";
import { viewOf } from "../order/collective-action-flags.ts";
import { addNotificationPseudo } from "./notification-pseudo-actions.ts";
import { actionKey, findAction, requestAction } from "./find-or-create-action.ts";

/**
 * Plans the notify actions of all clones. Call this after all other planning: only actions that
 * will run are announced, and notifications do not change the rest of the plan.
 */
export function planNotifications(cluster: Cluster): void {
  for (const clone of cluster.allResources) {
    if (clone.notifiedTasks.length === 0) continue;
    for (const action of clone.actions) viewOf(clone, action, null);
    for (const notified of clone.notifiedTasks) planNotificationsOf(cluster, clone, notified);
  }
}

function planNotificationsOf(cluster: Cluster, clone: Resource, notified: NotifiedTask): void {
  const instances = leavesOf(clone);
  const done = instances.some((instance) =>
    instance.actions.some((action) => action.task === notified.task && willExecute(action)),
  );
  if (done)
    for (const point of [
      notified.pre,
      notified.preConfirmed,
      notified.post,
      notified.postConfirmed,
    ])
      point.optional = false;
  else if (notified.task !== "stop") return;
  for (const instance of instances) {
    if (notified.task === "stop" || notified.task === "demote")
      notifyOfStopOrDemote(cluster, instance, notified);
    else notifyOfStartOrPromote(cluster, instance, notified);
  }
}

/**
 * True if the action will take effect. A stop on an unclean node counts, because fencing the node
 * stops the resource.
 */
export function willExecute({ task, node, optional, runnable }: PlannedAction): boolean {
  return !optional && node !== null && (runnable || (task === "stop" && node.unclean));
}

/**
 * Plans the notifications that an active instance receives when its clone stops or demotes
 * instances. An instance that is itself stopping gets no post-stop notification.
 */
function notifyOfStopOrDemote(cluster: Cluster, instance: Resource, notified: NotifiedTask): void {
  if (instance.role === "Stopped" || instance.role === "Unknown") return;
  for (const node of instance.runningOn) {
    if (isLost(instance, node)) continue;
    planNotify(cluster, instance, node, { point: notified.pre, confirmed: notified.preConfirmed });
    if (notified.task === "demote" || !isStopping(instance))
      planPostNotify(cluster, instance, node, {
        point: notified.post,
        confirmed: notified.postConfirmed,
      });
  }
}

/**
 * Notifies an instance before and after a start or promote in its clone, if the instance will be
 * active. An instance that is itself starting gets only the post-start notification.
 */
function notifyOfStartOrPromote(
  cluster: Cluster,
  instance: Resource,
  notified: NotifiedTask,
): void {
  const node = instance.assigned;
  if (instance.nextRole === "Stopped" || instance.nextRole === "Unknown" || node === null) return;
  if (isUnreachable(node)) return;
  const start = findAction(instance, "start", null);
  if (notified.task !== "start" || start === null || start.optional)
    planNotify(cluster, instance, node, { point: notified.pre, confirmed: notified.preConfirmed });
  planPostNotify(cluster, instance, node, {
    point: notified.post,
    confirmed: notified.postConfirmed,
  });
}

/** True if the node is a remote or guest node whose connection cannot be started. */
function isUnreachable({ connection }: Node): boolean {
  return connection !== null && findAction(connection, "start", null)?.runnable === false;
}

/** True if the instance's node is being fenced, so the instance cannot be notified. */
function isLost(instance: Resource, node: Node): boolean {
  return (
    (node.unclean || node.requiresReset) && findAction(instance, "stop", node)?.pseudo === true
  );
}

function isStopping(instance: Resource): boolean {
  const stop = findAction(instance, "stop", null);
  return stop !== null && !stop.optional;
}

/** The two pseudo actions between which the notify actions run. */
interface Round {
  readonly point: PlannedAction;
  readonly confirmed: PlannedAction;
}

function planNotify(
  cluster: Cluster,
  instance: Resource,
  node: Node,
  { point, confirmed }: Round,
): void {
  const { notification } = point;
  if (notification === null || !node.online || !point.runnable) return;
  const type = notification.type;
  const key = actionKey(instance, `${type}_notify_${notification.task}`, 0);
  const action = requestAction(cluster, {
    resource: instance,
    task: "notify",
    key,
    node,
    optional: point.optional,
    notification,
  });
  action.priority = point.priority;
  attach(point, action, ORDER.optional);
  attach(action, confirmed, ORDER.optional);
}

/**
 * Plans a post-notification for the instance, and delays the instance's recurring monitors until
 * all instances have been notified.
 */
function planPostNotify(cluster: Cluster, instance: Resource, node: Node, round: Round): void {
  planNotify(cluster, instance, node, round);
  for (const monitor of instance.actions) {
    if (monitor.intervalMs > 0 && monitor.task !== "cancel")
      attach(round.confirmed, monitor, ORDER.optional);
  }
}

/**
 * Notifies the surviving instances that fencing has stopped `instance`, as for any other stop (see
 * libs/scheduler/rules/3-actions.md T9).
 */
export function planFencingNotification(
  cluster: Cluster,
  instance: Resource,
  fence: PlannedAction,
): void {
  const clone = cloneOf(instance);
  // Use the `notify` meta attribute of the instance, which may differ from that of the clone.
  if (clone === null || !readMeta("notify", instance.meta.get("notify"))) return;
  const about: Pick<Notification, "task" | "operation"> = { task: "stop", operation: "stonith" };
  const point = addNotificationPseudo(cluster, instance, { type: "post", ...about }, false);
  const confirmed = addNotificationPseudo(
    cluster,
    instance,
    { type: "confirmed-post", ...about },
    false,
  );
  attach(fence, point, ORDER.impliesThen);
  attach(point, confirmed, ORDER.impliesThen);
  for (const other of leavesOf(clone)) {
    if (other.role === "Stopped" || other.role === "Unknown" || isStopping(other)) continue;
    for (const node of other.runningOn)
      if (!isLost(other, node)) planPostNotify(cluster, other, node, { point, confirmed });
  }
}
