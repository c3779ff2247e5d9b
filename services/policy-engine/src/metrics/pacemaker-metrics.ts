/**
 * Cluster metrics under the names of ClusterLabs' ha_cluster_exporter, so that its dashboards work.
 * For names, labels and values, see github.com/ClusterLabs/ha_cluster_exporter, doc/metrics.md.
 * Pure.
 */
import {
  type Cib,
  INFINITY_SCORE,
  attribute,
  child,
  children,
  effectiveMeta,
  parseScore,
  readMeta,
} from "@quorate/cib";
import type { ClusterStatus, NodeStatus, ResourceStatus } from "@quorate/wire";
import { maskedStatus } from "../status/redact-status-secrets.ts";
import { type MetricFamily, gauge, untyped } from "./metric-family.ts";

export function pacemakerMetrics(status: ClusterStatus, cib: Cib): readonly MetricFamily[] {
  // Mask secrets, because the metrics endpoint has no authentication
  const { options, lastChange, haveQuorum, votes, nodes, failCounts } = maskedStatus(status, cib);
  const instances = status.resources.flatMap((resource) => instancesOf(resource));
  const records = failureRecords(instances, failCounts, cib);
  return [
    gauge(
      "ha_cluster_pacemaker_nodes",
      "Whether each node is in each state",
      nodes.flatMap((node) =>
        Object.entries(nodeStates(node, status.dc)).map(
          ([state, is]) => [{ node: node.name, type: "member", status: state }, is] as const,
        ),
      ),
    ),
    gauge(
      "ha_cluster_pacemaker_node_attributes",
      "Attributes of each node; always 1",
      nodes.flatMap(({ name: node, attributes }) =>
        Object.entries(attributes)
          .filter(([name]) => !name.startsWith("#"))
          .map(([name, value]) => [{ node, name, value }, 1] as const),
      ),
    ),
    gauge(
      "ha_cluster_pacemaker_resources",
      "Whether each resource is in each state",
      instances.flatMap(resourceRows),
    ),
    untyped(
      "ha_cluster_pacemaker_fail_count",
      "Failures of a resource on a node",
      records.map(({ node, resource, count }) => [{ node, resource }, scoreValue(count)]),
    ),
    gauge(
      "ha_cluster_pacemaker_migration_threshold",
      "Failures after which a resource moves off a node; 1000000 means never",
      records.map(({ node, resource, threshold }) => [{ node, resource }, threshold]),
    ),
    gauge("ha_cluster_pacemaker_stonith_enabled", "Whether fencing is enabled", [
      [{}, options.stonithEnabled],
    ]),
    gauge(
      "ha_cluster_pacemaker_maintenance_mode_enabled",
      "Whether the cluster is in maintenance mode",
      [[{}, options.maintenanceMode]],
    ),
    gauge(
      "ha_cluster_pacemaker_config_last_change",
      "When the configuration was last changed, in seconds since 1970",
      [[{}, Math.floor((lastChange?.atMs ?? 0) / 1_000)]],
    ),
    gauge(
      "ha_cluster_pacemaker_location_constraints",
      "Score of each location constraint",
      locationRows(cib),
    ),
    gauge("ha_cluster_corosync_quorate", "Whether this node has quorum", [[{}, haveQuorum]]),
    gauge("ha_cluster_corosync_quorum_votes", "Votes of the cluster", [
      [{ type: "expected_votes" }, votes.expected],
      [{ type: "highest_expected" }, votes.expected],
      [{ type: "total_votes" }, votes.present],
      [{ type: "quorum" }, votes.needed],
    ]),
    gauge("ha_cluster_corosync_ring_errors", "Links on which an online node is unreachable", [
      [{}, silentLinks(nodes)],
    ]),
  ];
}

interface FailureRecord {
  readonly node: string;
  readonly resource: string;
  readonly count: number;
  readonly threshold: number;
}

/** Returns one record for each node on which a resource runs or has failed. */
function failureRecords(
  instances: readonly Instance[],
  failCounts: ClusterStatus["failCounts"],
  cib: Cib,
): readonly FailureRecord[] {
  const failed = failCounts.map(({ node, resource, count, migrationThreshold: threshold }) => {
    return { node, resource, count, threshold };
  });
  const isFailed = (node: string, id: string): boolean =>
    failed.some((one) => one.node === node && one.resource === id);
  const well = instances.flatMap(({ resource: { id, nodes } }) => {
    const text = effectiveMeta(cib, id.replace(/:\d+$/, ""), "migration-threshold");
    const threshold = readMeta("migration-threshold", text);
    const places = nodes.filter((node) => !isFailed(node, id));
    return places.map((node) => ({ node, resource: id, count: 0, threshold }));
  });
  return [...failed, ...well];
}

function nodeStates(node: NodeStatus, dc: string | null): Readonly<Record<string, boolean>> {
  return {
    online: node.online,
    standby: node.standby,
    standby_onfail: node.standbyOnFail,
    maintenance: node.maintenance,
    pending: node.pending,
    unclean: node.unclean,
    shutdown: node.shutdown,
    expected_up: node.online && !node.shutdown,
    dc: node.name === dc,
  };
}

/** Returns the number of heartbeat links on which at least one online node is unreachable. */
function silentLinks(nodes: readonly NodeStatus[]): number {
  const links = nodes.filter(({ online }) => online).flatMap((node) => node.links);
  return new Set(links.filter(({ up }) => !up).map(({ name }) => name)).size;
}

interface Instance {
  readonly resource: ResourceStatus;
  readonly group: string;
  readonly clone: string;
}

function instancesOf(resource: ResourceStatus, group = "", clone = ""): readonly Instance[] {
  if (resource.kind === "primitive") return [{ resource, group, clone }];
  const isClone = resource.kind === "clone" || resource.kind === "bundle";
  return resource.children.flatMap((inner) =>
    isClone
      ? instancesOf(inner, group, resource.id)
      : instancesOf(inner, clone === "" ? resource.id : group, clone),
  );
}

/** A resource that is not active anywhere gets an empty `node` label. */
function resourceRows({ resource, group, clone }: Instance) {
  const { id, role, unmanaged, agent, nodes, orphan, blocked, failed } = resource;
  const states = { active: nodes.length > 0, orphaned: orphan, blocked, failed };
  const places = nodes.length === 0 ? [""] : nodes;
  return places.flatMap((node) =>
    Object.entries({ ...states, failure_ignored: false }).map(([status, is]) => {
      const about = { node, resource: id, role: role.toLowerCase(), managed: String(!unmanaged) };
      return [{ ...about, status, agent: agentText(agent), group, clone }, is] as const;
    }),
  );
}

function agentText(agent: ResourceStatus["agent"]): string {
  if (agent === null) return "";
  return [agent.class, agent.provider, agent.type].filter((part) => part !== null).join(":");
}

/**
 * Returns a row for each location constraint with a score. Constraints with rules are skipped,
 * because they have no single score.
 */
function locationRows({ root }: Cib) {
  const configuration = child(root, "configuration") ?? root;
  const constraints = child(configuration, "constraints");
  const locations = constraints === null ? [] : children(constraints, "rsc_location");
  return locations.flatMap((one) => {
    const text = (name: string): string => attribute(one, name) ?? "";
    if (text("score") === "") return [];
    const labels = {
      constraint: text("id"),
      node: text("node"),
      resource: text("rsc") || text("rsc-pattern"),
      role: text("role").toLowerCase(),
    };
    return [[labels, scoreValue(parseScore(text("score")))] as const];
  });
}

function scoreValue(score: number): number {
  if (score >= INFINITY_SCORE) return Number.POSITIVE_INFINITY;
  return score <= -INFINITY_SCORE ? Number.NEGATIVE_INFINITY : score;
}
