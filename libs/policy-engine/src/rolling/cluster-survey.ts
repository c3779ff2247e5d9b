/** The scheduler's view of the cluster, reduced to what a rolling run needs to know. Pure. */
import { type Cib, clusterValue, effectiveMeta, parseBoolean } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { type Finding, blocksWork, decisionFindings } from "@quorate/health";
import { configuredId } from "@quorate/replica";
import {
  type ClusterState,
  type ResourceTree,
  type FailedOperation,
  nodesOf,
  placementsOf,
} from "@quorate/scheduler";
import { planTransition, type Plan } from "../planning/plan-transition.ts";
import { knownHolds } from "../problems/reported-holds.ts";

/** A top-level resource, other than a fence device. */
export interface Service {
  readonly resource: ResourceId;
  /** Sorted by name. */
  readonly nodes: readonly NodeName[];
  readonly promotedOn: readonly NodeName[];
  readonly isClone: boolean;
  /** False if it has `expect-failover=false`, and so may stop while its node is down. */
  readonly mustRun: boolean;
  /** The id of a primitive for each of its instances, and a name for each promoted instance. */
  readonly instances: readonly string[];
}

export interface ClusterSurvey {
  /** An action that the cluster has yet to finish, or null if it is calm. */
  readonly busy: string | null;
  /** The state once the cluster is calm. */
  readonly services: readonly Service[];
  /** The primitives that are active now, including fence devices. */
  readonly active: readonly { readonly resource: ResourceId; readonly node: NodeName }[];
  readonly failures: readonly OperationFailure[];
  /** The names in `instances` of the resources that are configured, and not disabled. */
  readonly enabled: readonly string[];
  /** The conditions that rolling work waits for, unless they are accepted. */
  readonly blockers: readonly Finding[];
  readonly inStandby: readonly NodeName[];
  /** The nodes in maintenance; all of them in `maintenance-mode`. */
  readonly inMaintenance: readonly NodeName[];
}

export interface Failure {
  /** Differs for every occurrence, except of a probe, which each reboot repeats. */
  readonly key: string;
  readonly text: string;
}

type OperationFailure = Failure & Pick<FailedOperation, "resource" | "node" | "task">;

export function surveyCluster(cib: Cib, nowMs: number): ClusterSurvey {
  return surveyOf(cib, planTransition(cib, nowMs, "none"));
}

export function surveyOf(cib: Cib, decision: Plan): ClusterSurvey {
  const { state, graph } = decision;
  const action = graph.actions.find(({ kind }) => kind !== "pseudo");
  const kinds = new Map(state.tree.map(({ id, kind }) => [id, kind]));
  const services = [...placementsOf(decision)].map(([resource, placement]) => ({
    resource,
    nodes: [...nodesOf(placement)].toSorted(),
    promotedOn: placement.promotedOn.toSorted(),
    isClone: kinds.get(resource) === "clone" || kinds.get(resource) === "bundle",
    mustRun: parseBoolean(effectiveMeta(cib, resource, "expect-failover") ?? "") !== false,
    instances: [
      ...[...placement.primitives].flatMap(([id, nodes]) => nodes.map(() => id)),
      ...placement.promotedOn.map(() => `promoted ${resource}`),
    ],
  }));
  return {
    busy: action === undefined ? null : `${action.task} of ${action.resource ?? action.node}`,
    services,
    active: state.resources.flatMap(({ configId: resource, runningOn }) =>
      runningOn.map((node) => ({ resource, node })),
    ),
    failures: state.failedOperations.map(failureOf),
    enabled: enabledNames(state),
    blockers: [...knownHolds(cib, decision), ...decisionFindings(decision).filter(blocksWork)],
    inStandby: state.nodes.flatMap(({ name, standby }) => (standby ? name : [])),
    inMaintenance: state.nodes.flatMap(({ name, maintenance }) =>
      maintenance || clusterValue(cib, "maintenance-mode") ? name : [],
    ),
  };
}

function enabledNames({ resources, tree }: ClusterState): readonly string[] {
  const enabled = resources.filter(({ disabled, orphan }) => !disabled && !orphan);
  const ids = new Set(enabled.map(({ id }) => id));
  const isEnabled = ({ id, children }: ResourceTree): boolean =>
    ids.has(id) || children.some(isEnabled);
  return [
    ...new Set(enabled.map(({ configId }) => configId)),
    ...tree.filter(isEnabled).map(({ id }) => `promoted ${id}`),
  ];
}

function failureOf(failed: FailedOperation): OperationFailure {
  const { node, resource, task, intervalMs, rc, exitReason, atMs } = failed;
  const isProbe = task === "monitor" && intervalMs === 0;
  return {
    resource,
    node,
    task,
    // A drain renumbers the instances of an anonymous clone
    key: `${node} ${configuredId(resource)} ${task} ${isProbe ? rc : (atMs ?? 0)}`,
    text: `${task} of ${resource} failed on ${node} (${exitReason || `rc ${rc}`})`,
  };
}

/** Returns the nodes on which the service serves: for a promotable clone, the promoted ones. */
export function servingNodes({ nodes, promotedOn, isClone }: Service): readonly NodeName[] {
  return isClone ? promotedOn : nodes;
}

/**
 * Returns the instances that ran before the turn of `node`, and do not run although they are
 * enabled. While that node is drained or in standby, one instance of a clone is enough.
 */
export function missingInstances(
  before: readonly string[],
  { services, enabled, inStandby }: ClusterSurvey,
  node: NodeName,
): readonly string[] {
  const wanted = new Set(enabled);
  const expected = before.filter((id) => wanted.has(id));
  const counts = new Map<string, number>();
  for (const id of services.flatMap(({ instances }) => instances))
    counts.set(id, (counts.get(id) ?? 0) + 1);
  if (inStandby.includes(node)) return [...new Set(expected)].filter((id) => !counts.has(id));
  for (const id of expected) counts.set(id, (counts.get(id) ?? 0) - 1);
  return [...counts].flatMap(([id, left]) => (left < 0 ? id : []));
}

/** Returns the instances that a turn must keep running. */
export function expectedInstances({ services }: ClusterSurvey): readonly string[] {
  return services.flatMap(({ mustRun, instances }) => (mustRun ? instances : []));
}

export function activeOnNode({ active }: ClusterSurvey, node: NodeName): readonly ResourceId[] {
  return active.flatMap((one) => (one.node === node ? one.resource : []));
}
