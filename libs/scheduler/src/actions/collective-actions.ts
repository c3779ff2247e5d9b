/**
 * Plans the pseudo actions of groups, clones and bundles. A pseudo action is an ordering point that
 * represents all members of the resource (see libs/scheduler/rules/3-actions.md I25, I26).
 */
import { partsOf } from "../model/bundle.ts";
import type { Cluster } from "../model/cluster.ts";
import type { BundleSettings, Resource } from "../model/working-types.ts";
import { leavesOf } from "../model/resource.ts";
import { INFINITY } from "../model/score.ts";
import { isPromotableGroup } from "../order/role-orderings.ts";
import { orderNotificationRounds, planNotificationPoints } from "./notification-pseudo-actions.ts";
import { requestPseudo } from "./find-or-create-action.ts";
import { planPrimitive } from "./role-changes.ts";

export function planActions(cluster: Cluster, resource: Resource): void {
  if (resource.kind === "primitive") {
    planPrimitive(cluster, resource);
    return;
  }
  if (resource.bundle !== null) {
    planBundle(cluster, resource, resource.bundle);
    return;
  }
  for (const child of resource.children) planActions(cluster, child);
  if (resource.kind === "group") planGroup(cluster, resource);
  else planClone(cluster, resource);
}

function planGroup(cluster: Cluster, group: Resource): void {
  const tasks = [
    "start",
    "running",
    "stop",
    "stopped",
    ...(isPromotableGroup(group) ? ["demote", "demoted", "promote", "promoted"] : []),
  ];
  for (const task of tasks) {
    const action = requestPseudo(cluster, { resource: group, task, optional: true });
    if (!["start", "stop", "promote", "demote"].includes(task)) action.priority = INFINITY;
  }
}

interface Activity {
  readonly starting: boolean;
  readonly stopping: boolean;
  readonly active: boolean;
  readonly restarting: boolean;
}

function planClone(cluster: Cluster, clone: Resource): void {
  planStartAndStop(cluster, clone);
  if (clone.clone?.promotable === true) {
    planPair(cluster, clone, ["promote", "promoted"], anyRequired(clone, "promote"));
    planPair(cluster, clone, ["demote", "demoted"], anyRequired(clone, "demote"));
  }
  orderNotificationRounds(clone);
}

/**
 * Plans the actions of a bundle. The bundle's start and stop pseudo actions depend on the actions
 * of its containers. The clone that runs inside the containers is planned last.
 */
function planBundle(cluster: Cluster, bundle: Resource, { inner, replicas }: BundleSettings): void {
  for (const { address, container, connection } of replicas) {
    for (const part of [address, container, connection])
      if (part !== null) planActions(cluster, part);
  }
  planStartAndStop(cluster, bundle);
  if (inner === null) return;
  planActions(cluster, inner);
  if (inner.clone?.promotable !== true) return;
  planPair(cluster, bundle, ["promote", "promoted"], false);
  planPair(cluster, bundle, ["demote", "demoted"], false);
}

function planStartAndStop(cluster: Cluster, whole: Resource): void {
  const activities = partsOf(whole).map(activityOf);
  const any = (name: keyof Activity): boolean => activities.some((activity) => activity[name]);
  planPair(cluster, whole, ["start", "running"], any("starting"), any("active") || any("starting"));
  planPair(cluster, whole, ["stop", "stopped"], any("stopping"));
  for (const stop of whole.actions) if (stop.task === "stop") stop.migratable = !any("restarting");
}

function anyRequired(clone: Resource, task: "promote" | "demote"): boolean {
  return leavesOf(clone).some((leaf) =>
    leaf.actions.some((action) => action.task === task && !action.optional),
  );
}

/**
 * Plans a pair of pseudo actions that mark the beginning and end of a task, such as `start` and
 * `running`. If `comesToEnd` is false, the end action is unrunnable, which blocks the actions that
 * wait for it.
 */
function planPair(
  cluster: Cluster,
  clone: Resource,
  [begin, end]: readonly [string, string],
  required: boolean,
  comesToEnd = true,
): void {
  const begun = requestPseudo(cluster, { resource: clone, task: begin, optional: !required });
  const done = requestPseudo(cluster, { resource: clone, task: end, optional: !required });
  done.priority = INFINITY;
  if (!comesToEnd) done.runnable = false;
  planNotificationPoints(cluster, clone, begun, done);
}

function activityOf(instance: Resource): Activity {
  if (instance.kind !== "primitive") {
    const members = instance.children.map(activityOf);
    const any = (name: keyof Activity): boolean => members.some((member) => member[name]);
    return {
      starting: any("starting"),
      stopping: any("stopping"),
      active: any("active"),
      restarting: any("restarting"),
    };
  }
  const starting = instance.actions.some(
    (action) => action.task === "start" && !action.optional && action.runnable,
  );
  const stopping = instance.actions.some(
    (action) => action.task === "stop" && !action.optional && (action.pseudo || action.runnable),
  );
  return {
    starting,
    stopping,
    active: instance.runningOn.length > 0,
    restarting: starting && stopping,
  };
}
