/** Reads from the scheduler's plan for the loss of a node whether its services would continue. */
import type { NodeName, ResourceId } from "@quorate/core";
import { configuredId } from "@quorate/replica";
import type { ClusterState, ResourceState } from "@quorate/scheduler";
import type { Action, Graph } from "@quorate/transition";

export interface AssumedLoss {
  readonly node: NodeName;
  /** The other members that answer the DC. */
  readonly survivors: readonly NodeName[];
  /** The state before the loss. */
  readonly state: ClusterState;
  /** The copies that may or may not serve. */
  readonly unconfirmed: readonly { readonly resource: ResourceId; readonly node: NodeName }[];
}

export interface FailoverForecast {
  /** True if the plan fences the node, which is not in maintenance, and a survivor takes work. */
  readonly isFailover: boolean;
  /** True if a resource that has failed on the node would be started or promoted on a survivor. */
  readonly recoversFailure: boolean;
  /** The node's resources that are unmanaged, or that no survivor would run in the same role. */
  readonly stranded: readonly ResourceId[];
}

/** The graph has only actions that can run, so a blocked start does not count. */
export function forecastFailover(loss: AssumedLoss, { actions }: Graph): FailoverForecast {
  const { node, survivors, state, unconfirmed } = loss;
  const services = state.resources.filter(({ agent }) => agent.class !== "stonith");
  const hosted = services.filter(({ runningOn }) => runningOn.includes(node));
  const operations = actions.filter((one) => one.kind === "rsc" && survivors.includes(one.node!));
  const isConfirmed = (one: ResourceState): boolean =>
    !unconfirmed.some(
      (copy) => copy.resource === historyId(one) && one.runningOn.includes(copy.node),
    );
  const after = rolesAfter(services.filter(isConfirmed), operations, survivors);
  const raised = new Set(
    operations
      .filter(({ task }) => task === "start" || task === "promote")
      .map(({ resource }) => configuredId(resource!)),
  );
  const isReplaced = (one: ResourceState): boolean =>
    one.managed && after.has(roleKey(historyId(one), one.role === "Promoted"));
  const working = state.nodes.filter(({ maintenance }) => !maintenance);
  return {
    isFailover:
      actions.some((one) => one.kind === "fence" && one.task !== "on" && one.node === node) &&
      working.some(({ name }) => name === node) &&
      working.some(({ name, standby }) => survivors.includes(name) && !standby),
    recoversFailure: hosted.some(({ failed, configId }) => failed && raised.has(configId)),
    stranded: hosted.filter((one) => !isReplaced(one)).map(historyId),
  };
}

/** Returns the keys of the roles that the survivors have once the operations are done. */
function rolesAfter(
  services: readonly ResourceState[],
  operations: readonly Action[],
  survivors: readonly NodeName[],
): ReadonlySet<string> {
  const roles = new Map<string, string>();
  for (const one of services.filter(({ failed }) => !failed))
    for (const node of one.runningOn.filter((name) => survivors.includes(name)))
      roles.set(`${historyId(one)} ${node}`, roleKey(historyId(one), one.role === "Promoted"));
  // The operations of one copy always run in this order
  for (const task of ["demote", "stop", "start", "promote"])
    for (const { resource, node } of operations.filter((one) => one.task === task)) {
      if (task === "stop") roles.delete(`${resource} ${node}`);
      else roles.set(`${resource} ${node}`, roleKey(resource!, task === "promote"));
    }
  return new Set(roles.values());
}

/** Each instance of a unique clone is a service of its own, but any of them can be the primary. */
function roleKey(id: ResourceId, isPromoted: boolean): string {
  return isPromoted ? `${configuredId(id)} promoted` : id;
}

function historyId({ id, configId, anonymous }: ResourceState): ResourceId {
  return anonymous ? configId : id;
}
