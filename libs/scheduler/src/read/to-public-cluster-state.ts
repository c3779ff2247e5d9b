/** Converts the working state to the public `ClusterState`: plain values in a fixed order. */
import { readMeta } from "@quorate/cib";
import type { Cluster } from "../model/cluster.ts";
import { inNameOrder } from "../model/sort-by-name.ts";
import type { Node, Resource } from "../model/working-types.ts";
import { cloneOf, displayId, isActive, leavesOfAll } from "../model/resource.ts";
import type {
  ClusterState,
  FailCount,
  NodeState,
  ResourceState,
  ResourceTree,
  Role,
} from "../types.ts";
import { countsFailures, effectiveFailCount } from "./history/fail-counts.ts";

/** The word that a status shows for each operation in progress. */
export const PENDING_NAMES: Readonly<Record<string, string>> = {
  start: "Starting",
  stop: "Stopping",
  promote: "Promoting",
  demote: "Demoting",
  migrate_to: "Migrating",
  migrate_from: "Migrating",
  monitor: "Monitoring",
};

export function reportState(cluster: Cluster): ClusterState {
  const shown = cluster.resources.filter((resource) => !resource.orphan || isActive(resource));
  const leaves = leavesOfAll(shown).filter(isShown);
  return {
    haveQuorum: cluster.haveQuorum,
    options: Object.fromEntries(inNameOrder(cluster.optionValues)),
    nodes: cluster.nodes.filter((node) => node.kind !== "ping").map(reportNode),
    resources: leaves.map((leaf) => reportResource(cluster, leaf)),
    tree: shown.map(reportTree),
    // Remove duplicates: a failure can be in the history both as the last result and as the last
    // failure.
    failedOperations: distinct(cluster.failedOperations),
    // Remove duplicates: the instances of an anonymous clone share one fail count.
    failCounts: distinct(
      cluster.nodes
        .filter(countsFailures)
        .flatMap((node) => leaves.flatMap((resource) => reportFailCount(cluster, resource, node))),
    ),
  };
}

function distinct<T extends object>(items: readonly T[]): T[] {
  return [...new Map(items.map((item) => [JSON.stringify(item), item])).values()];
}

/**
 * True if the status should show the resource. Inactive orphans are hidden. As an exception, a
 * clone with clone-max=0 shows one instance, so that the clone remains visible.
 */
function isShown(leaf: Resource): boolean {
  return (
    !leaf.orphan ||
    leaf.runningOn.length > 0 ||
    (leaf.instance === 0 && leaf.parent?.clone?.max === 0)
  );
}

function reportNode(node: Node): NodeState {
  return {
    name: node.name,
    kind: node.kind === "ping" ? "member" : node.kind,
    online: node.online,
    unclean: node.unclean,
    pending: node.pending,
    standby: node.standby,
    standbyOnFail: node.standbyOnFail,
    maintenance: node.maintenance,
    shutdown: node.shutdown,
    ...(node.stranded.length === 0 ? {} : { stranded: node.stranded.map(({ id }) => id) }),
    health: node.health,
    attributes: Object.fromEntries(
      inNameOrder(node.attributes).filter(([name]) => !AUTOMATIC.has(name)),
    ),
  };
}

const AUTOMATIC: ReadonlySet<string> = new Set([
  "#uname",
  "#id",
  "#is_dc",
  "#kind",
  "#cluster-name",
  "#site-name",
]);

function reportResource(cluster: Cluster, resource: Resource): ResourceState {
  const lock = cluster.locks.get(resource);
  return {
    id: resource.id,
    configId: resource.configId,
    parent: resource.parent?.id ?? null,
    agent: resource.agent,
    role: shownRole(resource),
    runningOn: resource.runningOn.map((node) => node.name),
    anonymous: !resource.unique,
    orphan: resource.orphan,
    managed: resource.managed,
    blocked: resource.blocked,
    failed: resource.failed,
    ...(resource.failureIgnored ? { failureIgnored: true } : {}),
    ...(resource.maintenance ? { maintenance: true } : {}),
    ...(lock === undefined ? {} : { lockedTo: lock.node.name }),
    disabled: readMeta("target-role", resource.meta.get("target-role")) === "Stopped",
    pendingTask: resource.pending === null ? null : (PENDING_NAMES[resource.pending.task] ?? null),
  };
}

/** Returns the role to display. A Started instance of a promotable clone is shown as Unpromoted. */
function shownRole(resource: Resource): Role {
  return resource.role === "Started" && cloneOf(resource)?.clone?.promotable === true
    ? "Unpromoted"
    : resource.role;
}

function reportTree(resource: Resource): ResourceTree {
  return {
    id: resource.id,
    kind: resource.kind,
    promotable: resource.clone?.promotable ?? false,
    managed: resource.managed,
    children: resource.children.map(reportTree),
  };
}

function reportFailCount(cluster: Cluster, resource: Resource, node: Node): FailCount[] {
  const { count, last } = effectiveFailCount(cluster, resource, node);
  if (count === 0) return [];
  const expires = last > 0 && resource.failureTimeoutMs > 0;
  return [
    {
      node: node.name,
      resource: displayId(resource),
      count,
      migrationThreshold: resource.settings.migrationThreshold,
      lastFailureMs: last === 0 ? null : last * 1000,
      expiresAtMs: expires ? last * 1000 + resource.failureTimeoutMs : null,
    },
  ];
}
