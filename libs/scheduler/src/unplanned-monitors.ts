/** Computes the monitor calls that would check a resource's state, although no decision has them. */
import { type Cib, child, configurationOf, makeElement, withSection } from "@quorate/cib";
import { type NodeName, type ResourceId, type Steps, mapInSteps } from "@quorate/core";
import type { Action } from "@quorate/transition";
import { isDiscoveredOn } from "./actions/probes.ts";
import { applyCriteria } from "./assign/initial-scores.ts";
import { readConstraints } from "./constraints/read-constraints.ts";
import type { Cluster } from "./model/cluster.ts";
import { displayId, isFenceDevice, leavesOf, topOf } from "./model/resource.ts";
import type { Node, Resource } from "./model/working-types.ts";
import { RC } from "./read/history/history-entry.ts";
import { readClusterInSteps } from "./read/history/read-cluster.ts";
import { unplannedAction } from "./report/graph.ts";
import { workingStateOf } from "./report/working-state.ts";
import type { Decision } from "./types.ts";

/** One resource on one online node. */
export interface CopyCheck {
  /** The id that the resource's actions have. */
  readonly resource: ResourceId;
  readonly node: NodeName;
  /** The role that the history shows. */
  readonly role: "Stopped" | "Started" | "Unpromoted" | "Promoted";
  readonly hasFailed: boolean;
  readonly isPromotable: boolean;
  readonly probe: () => Action;
  /** Returns a call of the recurring monitor for its role. */
  readonly monitor: () => Action;
}

/** An agent tells a probe from a recurring monitor only by its interval. */
const INTERVAL_FALLBACK_MS = 10_000;

/**
 * The returned function lists the copies of a top-level resource's primitives on the nodes where
 * they may be probed. It omits fence devices and orphans.
 */
export function copyChecks(decision: Decision): (top: ResourceId) => readonly CopyCheck[] {
  const cluster = workingStateOf(decision);
  const nodes = cluster.nodes.filter(
    (node) => node.kind === "member" && node.online && !node.unclean && node.probesAllowed,
  );
  return (id) => {
    const top = cluster.byId.get(id);
    if (top === undefined) return [];
    return [...instancesOf(cluster, top).values()].flatMap((instances) =>
      nodes.flatMap((node) => checkOf(cluster, instances, node) ?? []),
    );
  };
}

/** Returns the probe of each primitive that may be probed on the node. The status is not read. */
export function* probesOnInSteps(
  cib: Cib,
  nowMs: number,
  name: NodeName,
): Steps<readonly Action[]> {
  const root = withSection(cib.root, makeElement("status"));
  const { cluster } = yield* readClusterInSteps({ ...cib, root }, nowMs);
  const node = cluster.nodes.find((known) => known.name === name);
  if (node === undefined) return [];
  readConstraints(cluster, child(configurationOf(root), "constraints"));
  yield;
  applyCriteria(cluster);
  const probes = yield* mapInSteps(cluster.resources, (top) =>
    [...instancesOf(cluster, top).values()].flatMap(
      (instances) => checkOf(cluster, instances, node)?.probe() ?? [],
    ),
  );
  return probes.flat();
}

/** The instances of an anonymous clone share an id. */
function instancesOf(cluster: Cluster, top: Resource): Map<ResourceId, Resource[]> {
  const leaves = cluster.options.startupProbes && !top.orphan ? leavesOf(top) : [];
  return Map.groupBy(
    leaves.filter((leaf) => !isFenceDevice(leaf)),
    displayId,
  );
}

function checkOf(cluster: Cluster, instances: readonly Resource[], node: Node): CopyCheck | null {
  const active = instances.find(({ runningOn }) => runningOn.includes(node));
  const resource = active ?? instances.find(({ assigned }) => assigned === node) ?? instances[0]!;
  if (!isDiscoveredOn(resource, node)) return null;
  const role = active === undefined ? "Stopped" : roleOf(active);
  const call = { resource, node, task: "monitor" };
  return {
    resource: displayId(resource),
    node: node.name,
    role,
    isPromotable: topOf(resource).clone?.promotable === true,
    hasFailed: active?.failed === true,
    probe: () => unplannedAction(cluster, { ...call, targetRc: RC.notRunning }),
    monitor: () => unplannedAction(cluster, { ...call, ...monitorOf(resource, role) }),
  };
}

function roleOf(active: Resource): CopyCheck["role"] {
  if (topOf(active).clone?.promotable !== true) return "Started";
  return active.role === "Promoted" ? "Promoted" : "Unpromoted";
}

function monitorOf(
  { operations }: Resource,
  role: CopyCheck["role"],
): { readonly intervalMs: number; readonly targetRc: number } {
  const isPromoted = role === "Promoted";
  const intervals = operations
    .filter(({ name, intervalMs, enabled }) => name === "monitor" && intervalMs > 0 && enabled)
    .filter((monitor) => monitor.role !== "Stopped" && (monitor.role === "Promoted") === isPromoted)
    .map(({ intervalMs }) => intervalMs);
  return {
    // The most frequent monitor is the cheapest
    intervalMs: intervals.length === 0 ? INTERVAL_FALLBACK_MS : Math.min(...intervals),
    targetRc: isPromoted ? RC.runningPromoted : RC.ok,
  };
}
