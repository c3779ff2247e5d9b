/**
 * Matches the operations in progress to the resources of the status. A resource keeps its role and
 * its nodes until the operation has ended, so a script never takes a slow start for a finished one.
 */
import type { NodeName, ResourceId } from "@quorate/core";
import type { PendingOperation } from "@quorate/policy-engine";
import { PENDING_NAMES, type ResourceState } from "@quorate/scheduler";

export interface PendingStatus {
  readonly pendingTask: string;
  readonly pendingNode: NodeName;
}

export function pendingResources(
  resources: readonly ResourceState[],
  operations: readonly PendingOperation[],
): ReadonlyMap<ResourceId, PendingStatus> {
  const pending = new Map<ResourceId, PendingStatus>();
  const placesOf = ({ id, runningOn }: ResourceState): readonly NodeName[] => {
    const node = pending.get(id)?.pendingNode;
    return node === undefined ? runningOn : [...runningOn, node];
  };
  /** The nodes of a cloned group's instance, or else those of the resource itself. */
  const homeOf = (one: ResourceState): readonly NodeName[] =>
    one.parent !== null && /:\d+$/.test(one.parent)
      ? resources.filter(({ parent }) => parent === one.parent).flatMap(placesOf)
      : placesOf(one);
  for (const { node, resource, task } of operations) {
    const pendingTask = PENDING_NAMES[task];
    const configId = resource.replace(/:\d+$/, "");
    const instances = resources.filter((one) => one.anonymous && one.configId === configId);
    const own =
      instances.length === 0
        ? resources.find(({ id }) => id === resource)
        : (instances.find((one) => homeOf(one).includes(node)) ??
          instances.find((one) => homeOf(one).length === 0));
    if (own !== undefined && pendingTask !== undefined)
      pending.set(own.id, { pendingTask, pendingNode: node });
  }
  return pending;
}
