/**
 * The implicit orderings of a bundle with its containers and its inner clone (see
 * libs/scheduler/rules/3-actions.md I19 to I22).
 */
import { ORDER } from "../model/action.ts";
import type { Cluster } from "../model/cluster.ts";
import type { BundleSettings, Replica, Resource } from "../model/working-types.ts";
import { storeOrdering } from "./stored-orderings.ts";

const { optional, impliesFirst, runnableLeft, printFirst, printThen, keep } = ORDER;

/** Adds the bundle's orderings, and calls `orderParts` to add those of each resource in it. */
export function orderBundle(
  cluster: Cluster,
  bundle: Resource,
  { inner, replicas }: BundleSettings,
  orderParts: (part: Resource) => void,
): void {
  if (inner !== null) {
    storeOrdering(cluster, [bundle, "start"], [inner, "start"], printFirst);
    storeOrdering(cluster, [bundle, "stop"], [inner, "stop"], printFirst);
    storeOrdering(cluster, [inner, "running"], [bundle, "running"], printThen);
    storeOrdering(cluster, [inner, "stopped"], [bundle, "stopped"], printThen);
  }
  for (const replica of replicas) orderReplica(cluster, bundle, replica, orderParts);
  if (inner === null) return;
  orderParts(inner);
  if (inner.clone?.promotable === true) orderRoles(cluster, bundle, inner);
}

function orderReplica(
  cluster: Cluster,
  bundle: Resource,
  { container, address, connection, inside }: Replica,
  orderParts: (part: Resource) => void,
): void {
  orderParts(container);
  storeOrdering(cluster, [bundle, "start"], [container, "start"], runnableLeft | printFirst);
  if (inside !== null) storeOrdering(cluster, [bundle, "stop"], [inside, "stop"], printFirst);
  storeOrdering(cluster, [bundle, "stop"], [container, "stop"], printFirst);
  storeOrdering(cluster, [container, "start"], [bundle, "running"], printThen);
  storeOrdering(cluster, [container, "stop"], [bundle, "stopped"], printThen);
  if (address !== null) {
    orderParts(address);
    storeOrdering(cluster, [address, "start"], [container, "start"], runnableLeft | keep);
    storeOrdering(cluster, [container, "stop"], [address, "stop"], impliesFirst | keep);
  }
  if (connection !== null) orderParts(connection);
}

/**
 * Orders the bundle's role changes: stops and demotions come first, then starts, then promotions.
 */
function orderRoles(cluster: Cluster, bundle: Resource, inner: Resource): void {
  for (const [first, next] of [
    ["stopped", "start"],
    ["stopped", "promote"],
    ["demoted", "stop"],
    ["demoted", "start"],
    ["demoted", "promote"],
    ["running", "promote"],
    ["demote", "demoted"],
  ] as const)
    storeOrdering(cluster, [bundle, first], [bundle, next], optional);
  storeOrdering(cluster, [inner, "demoted"], [bundle, "demoted"], printThen);
  storeOrdering(cluster, [bundle, "demote"], [inner, "demote"], printFirst);
  storeOrdering(cluster, [inner, "promoted"], [bundle, "promoted"], printThen);
  storeOrdering(cluster, [bundle, "promote"], [inner, "promote"], printFirst);
}
