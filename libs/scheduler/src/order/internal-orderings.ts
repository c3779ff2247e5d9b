/**
 * The implicit orderings of primitives, groups and clones (see libs/scheduler/rules/3-actions.md I1
 * to I18).
 */
import { orderAroundUnfencing } from "../actions/unfencing.ts";
import { ORDER } from "../model/action.ts";
import type { Cluster } from "../model/cluster.ts";
import type { Resource } from "../model/working-types.ts";
import { cloneOf, guestOf, mayChange } from "../model/resource.ts";
import { rank } from "../model/role.ts";
import { orderBundle } from "./bundle-orderings.ts";
import { orderByLoad } from "./utilization-orderings.ts";
import {
  isPromotableGroup,
  orderCloneRoles,
  orderMemberRoles,
  orderNeighbourRoles,
} from "./role-orderings.ts";
import { storeOrdering } from "./stored-orderings.ts";

const {
  optional,
  impliesThen,
  impliesFirst,
  runnableLeft,
  restart,
  printFirst,
  printThen,
  promotedImpliesFirst,
  sameNode,
  cancelsFirst,
} = ORDER;

export function addInternalOrderings(cluster: Cluster, resource: Resource): void {
  switch (resource.kind) {
    case "primitive":
      orderPrimitive(cluster, resource);
      return;
    case "group":
      orderGroup(cluster, resource);
      return;
    case "clone":
      orderClone(cluster, resource);
      return;
    case "bundle":
      if (resource.bundle !== null)
        orderBundle(cluster, resource, resource.bundle, (part) =>
          addInternalOrderings(cluster, part),
        );
      return;
  }
}

function orderPrimitive(cluster: Cluster, resource: Resource): void {
  if (!mayChange(resource)) return;
  storeOrdering(cluster, [resource, "stop"], [resource, "start"], optional | impliesThen | restart);
  if (cloneOf(resource)?.clone?.promotable === true || rank(resource.role) > rank("Unpromoted")) {
    storeOrdering(cluster, [resource, "demote"], [resource, "stop"], promotedImpliesFirst);
    storeOrdering(cluster, [resource, "start"], [resource, "promote"], runnableLeft);
  }
  storeOrdering(cluster, [resource, "lrm_delete"], [resource, "monitor"], sameNode | cancelsFirst);
  orderAroundUnfencing(cluster, resource);
  orderWithContainer(cluster, resource);
  orderByLoad(cluster, resource);
}

/**
 * Orders a resource's start after the start of its container, and the resource's stop before the
 * stop of the container. Resources on a guest node are ordered relative to the guest's connection
 * resource instead.
 */
function orderWithContainer(cluster: Cluster, resource: Resource): void {
  const { container, remoteNode } = resource;
  if (
    container === null ||
    (remoteNode === null && (container.remoteNode ?? guestOf(container)) !== null)
  )
    return;
  if (remoteNode !== null)
    storeOrdering(cluster, [container, "monitor"], [resource, "stop"], optional);
  storeOrdering(cluster, [container, "start"], [resource, "start"], impliesThen | runnableLeft);
  storeOrdering(cluster, [resource, "stop"], [container, "stop"], impliesFirst);
}

function orderGroup(cluster: Cluster, group: Resource): void {
  storeOrdering(cluster, [group, "stop"], [group, "stopped"], runnableLeft);
  storeOrdering(cluster, [group, "stopped"], [group, "start"], optional);
  storeOrdering(cluster, [group, "start"], [group, "running"], runnableLeft);
  const ordered = group.group?.ordered === true,
    promotable = isPromotableGroup(group);
  let previous: Resource | null = null,
    lastActive: Resource | null = null;
  for (const member of group.children) {
    addInternalOrderings(cluster, member);
    const first = ordered && previous === null;
    if (promotable) orderMemberRoles(cluster, group, member, first);
    storeOrdering(
      cluster,
      [group, "stop"],
      [member, "stop"],
      first ? printFirst | optional : printFirst,
    );
    storeOrdering(cluster, [member, "stop"], [group, "stopped"], first ? impliesThen : printThen);
    storeOrdering(cluster, [group, "start"], [member, "start"], printFirst);
    storeOrdering(
      cluster,
      [member, "start"],
      [group, "running"],
      runnableLeft | impliesThen | printThen,
    );
    // As in Pacemaker, this ordering has no effect on a member whose start is already ordered after
    // the group's start. Such members start independently.
    if (!ordered)
      storeOrdering(
        cluster,
        [group, "start"],
        [member, "start"],
        impliesThen | runnableLeft | printFirst,
      );
    else if (previous !== null) orderNeighbours(cluster, previous, member, lastActive);
    if (ordered && promotable && previous !== null) orderNeighbourRoles(cluster, previous, member);
    if (member.runningOn.length > 0) lastActive = member;
    previous = member;
  }
}

function orderNeighbours(
  cluster: Cluster,
  previous: Resource,
  member: Resource,
  lastActive: Resource | null,
): void {
  storeOrdering(cluster, [previous, "start"], [member, "start"], impliesThen | runnableLeft);
  storeOrdering(cluster, [member, "stop"], [previous, "stop"], optional | restart);
  if (member.runningOn.length === 0 || previous.runningOn.length > 0) return;
  // The member runs without its predecessor, so it must stop before the predecessor starts.
  storeOrdering(cluster, [member, "stop"], [previous, "start"], impliesFirst | runnableLeft);
  if (lastActive !== null) storeOrdering(cluster, [member, "stop"], [lastActive, "stop"], optional);
}

function orderClone(cluster: Cluster, clone: Resource): void {
  storeOrdering(cluster, [clone, "stopped"], [clone, "start"], optional);
  storeOrdering(cluster, [clone, "start"], [clone, "running"], runnableLeft);
  storeOrdering(cluster, [clone, "stop"], [clone, "stopped"], runnableLeft);
  if (clone.clone?.promotable === true) {
    storeOrdering(cluster, [clone, "demoted"], [clone, "stop"], optional);
    storeOrdering(cluster, [clone, "running"], [clone, "promote"], runnableLeft);
  }
  const ordered = clone.clone?.ordered === true;
  if (ordered) clone.children.sort((a, b) => (a.instance ?? 0) - (b.instance ?? 0));
  clone.children.forEach((instance, position) => {
    addInternalOrderings(cluster, instance);
    storeOrdering(cluster, [clone, "start"], [instance, "start"], runnableLeft | printFirst);
    storeOrdering(cluster, [instance, "start"], [clone, "running"], printThen);
    storeOrdering(cluster, [clone, "stop"], [instance, "stop"], printFirst);
    storeOrdering(cluster, [instance, "stop"], [clone, "stopped"], printThen);
    if (!ordered) return;
    // Order every pair, because the instances in between may have nothing to do.
    for (const later of clone.children.slice(position + 1)) {
      storeOrdering(cluster, [instance, "start"], [later, "start"], optional);
      storeOrdering(cluster, [later, "stop"], [instance, "stop"], optional);
    }
  });
  if (clone.clone?.promotable === true) orderCloneRoles(cluster, clone, ordered);
}
