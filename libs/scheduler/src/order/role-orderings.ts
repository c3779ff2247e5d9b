/**
 * The implicit promote and demote orderings of promotable clones and their groups (see
 * libs/scheduler/rules/3-actions.md I12, I16 to I18).
 */
import { readMeta } from "@quorate/cib";
import { ORDER } from "../model/action.ts";
import type { Cluster } from "../model/cluster.ts";
import type { Resource } from "../model/working-types.ts";
import { storeOrdering } from "./stored-orderings.ts";

const { optional, impliesThen, runnableLeft, printFirst, printThen } = ORDER;

/** True if the group's meta attributes make it promotable, so it has promote and demote actions. */
export function isPromotableGroup(group: Resource): boolean {
  return readMeta("promotable", group.meta.get("promotable"));
}

export function orderMemberRoles(
  cluster: Cluster,
  group: Resource,
  member: Resource,
  first: boolean,
): void {
  storeOrdering(
    cluster,
    [group, "demote"],
    [member, "demote"],
    first ? printFirst | optional : printFirst,
  );
  storeOrdering(cluster, [member, "demote"], [group, "demoted"], first ? impliesThen : printThen);
  // Store this ordering first. If the member has no promote action, applying the ordering creates
  // an unrunnable promote, which then blocks the actions in later orderings.
  storeOrdering(
    cluster,
    [member, "promote"],
    [group, "promoted"],
    runnableLeft | impliesThen | printThen,
  );
  storeOrdering(cluster, [group, "promote"], [member, "promote"], printFirst);
}

export function orderNeighbourRoles(cluster: Cluster, previous: Resource, member: Resource): void {
  storeOrdering(cluster, [previous, "promote"], [member, "promote"], impliesThen | runnableLeft);
  storeOrdering(cluster, [member, "demote"], [previous, "demote"], optional);
}

/**
 * Orders the clone's role changes: stops and demotions come first, then starts, then promotions.
 */
export function orderCloneRoles(cluster: Cluster, clone: Resource, ordered: boolean): void {
  for (const [first, next] of [
    ["stopped", "start"],
    ["stopped", "promote"],
    ["demoted", "stop"],
    ["demoted", "start"],
    ["demoted", "promote"],
    ["running", "promote"],
    ["demote", "demoted"],
  ] as const)
    storeOrdering(cluster, [clone, first], [clone, next], optional);
  let previous: Resource | null = null;
  for (const instance of clone.children) {
    storeOrdering(cluster, [instance, "demote"], [instance, "promote"], optional);
    storeOrdering(cluster, [clone, "promote"], [instance, "promote"], optional);
    storeOrdering(cluster, [instance, "promote"], [clone, "promoted"], optional);
    if (ordered && previous !== null)
      storeOrdering(cluster, [previous, "promote"], [instance, "promote"], optional);
    storeOrdering(cluster, [clone, "demote"], [instance, "demote"], printFirst);
    storeOrdering(cluster, [instance, "demote"], [clone, "demoted"], printThen);
    if (ordered && previous !== null)
      storeOrdering(cluster, [instance, "demote"], [previous, "demote"], optional);
    previous = instance;
  }
}
