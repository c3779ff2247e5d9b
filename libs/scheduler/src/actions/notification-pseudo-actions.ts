/**
 * Clone notifications: the pseudo actions before and after each clone task (see
 * libs/scheduler/rules/3-actions.md T1 to T3).
 */
import { ORDER } from "../model/action.ts";
import type { Cluster } from "../model/cluster.ts";
import type {
  Notification,
  NotifiedTask,
  PlannedAction,
  Resource,
} from "../model/working-types.ts";
import { INFINITY } from "../model/score.ts";
import { attach } from "../order/add-ordering.ts";
import { actionKey, blankAction } from "./find-or-create-action.ts";

/**
 * Pairs of clone operations. The notifications for the `first` operation complete before the
 * notifications for the `next` operation begin.
 */
const ROUNDS: readonly (readonly [first: string, next: string])[] = [
  ["stop", "start"],
  ["stop", "promote"],
  ["start", "promote"],
  ["demote", "promote"],
  ["demote", "start"],
  ["demote", "stop"],
];

/** Plans the notification pseudo actions around one clone task, if the clone has notify=true. */
export function planNotificationPoints(
  cluster: Cluster,
  clone: Resource,
  begin: PlannedAction,
  end: PlannedAction,
): void {
  if (clone.clone?.notify === true)
    clone.notifiedTasks.push(planPoints(cluster, clone, begin, end));
}

/**
 * Orders the notifications of a clone's different tasks (start, stop, promote, demote) relative to
 * each other. Call this after all tasks of the clone are planned.
 */
export function orderNotificationRounds({ notifiedTasks }: Resource): void {
  for (const [firstTask, nextTask] of ROUNDS) {
    const first = notifiedTasks.find(({ task }) => task === firstTask),
      next = notifiedTasks.find(({ task }) => task === nextTask);
    if (first !== undefined && next !== undefined)
      attach(first.postConfirmed, next.pre, ORDER.optional);
  }
}

function planPoints(
  cluster: Cluster,
  clone: Resource,
  begin: PlannedAction,
  end: PlannedAction,
): NotifiedTask {
  const { task } = begin;
  const pre = addPoint(cluster, clone, { type: "pre", task, operation: task }, begin);
  const preConfirmed = addPoint(
    cluster,
    clone,
    { type: "confirmed-pre", task, operation: task },
    begin,
  );
  const post = addPoint(cluster, clone, { type: "post", task, operation: end.task }, end);
  const postConfirmed = addPoint(
    cluster,
    clone,
    { type: "confirmed-post", task, operation: end.task },
    end,
  );
  for (const point of [post, postConfirmed]) point.priority = INFINITY;
  attach(pre, preConfirmed, ORDER.optional);
  attach(preConfirmed, begin, ORDER.optional);
  attach(end, post, ORDER.impliesThen);
  attach(post, postConfirmed, ORDER.impliesThen);
  attach(preConfirmed, post, ORDER.optional);
  return { task, pre, preConfirmed, post, postConfirmed };
}

/**
 * Adds a notification pseudo action. The new action copies the `optional` flag of the action
 * `like`. A post-notification also copies the `runnable` flag.
 */
function addPoint(
  cluster: Cluster,
  resource: Resource,
  notification: Notification,
  like: PlannedAction,
): PlannedAction {
  const point = addNotificationPseudo(cluster, resource, notification, like.optional);
  if (notification.operation !== notification.task) point.runnable = like.runnable;
  return point;
}

export function addNotificationPseudo(
  cluster: Cluster,
  resource: Resource,
  notification: Notification,
  optional: boolean,
): PlannedAction {
  const task = notification.type.startsWith("confirmed") ? "notified" : "notify";
  const key = actionKey(resource, `${notification.type}_notify_${notification.operation}`, 0);
  const point = cluster.actions.add(
    blankAction(cluster, { resource, node: null, task, key, optional, notification }),
  );
  point.pseudo = true;
  return point;
}
