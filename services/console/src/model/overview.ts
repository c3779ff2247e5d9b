/** Reduces the cluster's status to what the page shows. Pure. */
import { FAILURE_DOMAINS, parseDomains } from "@quorate/cib";
import type { ClusterStatus, NodeStatus, ResourceStatus } from "@quorate/client";
import { isLargeCluster } from "@quorate/health";
import type { Condition } from "./condition.ts";
import { type ProblemRow, problemRows } from "./problems.ts";
import { type StateCount, stateCounts } from "./problems-first.ts";

export interface Overview extends Pick<
  ClusterStatus,
  "cluster" | "node" | "atMs" | "dc" | "haveQuorum" | "votes"
> {
  /** The configuration's version. */
  readonly version: string;
  readonly isMaintenance: boolean;
  readonly problems: readonly ProblemRow[];
  readonly nodes: readonly NodeRow[];
  /** In CIB order. A group or clone precedes its members. */
  readonly resources: readonly ResourceRow[];
  /** The resource instances in each state, worst first. Null unless the cluster is large. */
  readonly summary: readonly StateCount[] | null;
}

export interface NodeRow
  extends
    Condition,
    Pick<NodeStatus, "name" | "online" | "standby" | "maintenance" | "unclean" | "resourceCount"> {
  readonly reason: string | null;
  /** Null if the node is unreachable. */
  readonly version: string | null;
  readonly domains: readonly string[];
  readonly links: readonly { readonly name: string; readonly up: boolean }[];
}

/** The instances of a clone share one row. */
export interface ResourceRow extends Condition, Pick<ResourceStatus, "migration"> {
  readonly id: string;
  /** The enclosing clone and group, outermost first. */
  readonly parents: readonly string[];
  readonly kind: string;
  readonly agent: string | null;
  readonly nodes: readonly string[];
  readonly promotedOn: readonly string[];
  readonly disabled: boolean;
}

export function overviewOf(status: ClusterStatus): Overview {
  const { cluster, node, atMs, dc, haveQuorum, votes, cibVersion, options, nodes } = status;
  const unreachable = new Set(
    nodes.filter((one) => one.unclean || isSuspect(one)).map(({ name }) => name),
  );
  const leaves = status.resources.flatMap(leavesOf);
  const isLarge = isLargeCluster(leaves.length);
  return {
    cluster,
    node,
    atMs,
    dc,
    haveQuorum,
    votes,
    version: `${cibVersion.adminEpoch}.${cibVersion.epoch}`,
    isMaintenance: options.maintenanceMode,
    problems: problemRows(status, { isLarge }),
    nodes: nodes.map(nodeRow),
    resources: resourceRows(status.resources, [], unreachable),
    summary: isLarge
      ? stateCounts(leaves.map((leaf) => resourceCondition([leaf], unreachable)))
      : null,
  };
}

function nodeRow(node: NodeStatus): NodeRow {
  const {
    name,
    standby,
    maintenance,
    unclean,
    resourceCount,
    reason = null,
    version = null,
  } = node;
  const links = node.links.map((link) => ({ name: link.name, up: link.up }));
  const domains = parseDomains(node.attributes[FAILURE_DOMAINS] ?? "") ?? [];
  const flags = { online: isOnline(node), standby, maintenance, unclean };
  return { name, ...nodeCondition(node), ...flags, resourceCount, reason, version, domains, links };
}

/** The status never reports a witness as online, because it runs no resources. */
function isOnline({ online, state }: NodeStatus): boolean {
  return online || state === "witness";
}

function isSuspect({ suspect }: NodeStatus): boolean {
  return suspect !== undefined;
}

function nodeCondition(node: NodeStatus): Condition {
  if (node.unclean) return { label: "Unclean", tone: "critical" };
  if (isSuspect(node)) return { label: "Suspect", tone: "warning" };
  const label = node.state.charAt(0).toUpperCase() + node.state.slice(1).toLowerCase();
  if (node.pending) return { label, tone: "busy" };
  if (!isOnline(node) || node.standbyOnFail) return { label, tone: "warning" };
  return { label, tone: node.standby || node.maintenance ? "off" : "ok" };
}

function resourceRows(
  siblings: readonly ResourceStatus[],
  parents: readonly string[],
  unreachable: ReadonlySet<string>,
): ResourceRow[] {
  const byId = Map.groupBy(siblings, ({ id }) => id.replace(/:\d+$/, ""));
  return [...byId].flatMap(([id, instances]) => {
    const { kind, agent, promotable } = instances[0]!;
    const leaves = instances.flatMap(leavesOf);
    const { migration } = leaves.length === 1 ? leaves[0]! : {};
    const row: ResourceRow = {
      id,
      parents,
      kind: promotable ? "promotable clone" : kind,
      agent: agent && [agent.class, agent.provider, agent.type].filter(Boolean).join(":"),
      ...resourceCondition(leaves, unreachable),
      nodes: nodesOf(leaves),
      ...(migration && { migration }),
      promotedOn: nodesOf(leaves.filter(({ role }) => role === "Promoted")),
      disabled: leaves.every(({ disabled }) => disabled),
    };
    const members = instances.flatMap(({ children }) => children);
    return [row, ...resourceRows(members, [...parents, id], unreachable)];
  });
}

function leavesOf(resource: ResourceStatus): readonly ResourceStatus[] {
  return resource.children.length === 0 ? [resource] : resource.children.flatMap(leavesOf);
}

function nodesOf(leaves: readonly ResourceStatus[]): readonly string[] {
  return [...new Set(leaves.flatMap(({ nodes }) => nodes))].toSorted();
}

function resourceCondition(
  leaves: readonly ResourceStatus[],
  unreachable: ReadonlySet<string>,
): Condition {
  const active = leaves.filter(({ nodes }) => nodes.length > 0);
  const pending = leaves.find(({ pendingTask }) => pendingTask)?.pendingTask;
  if (leaves.some(({ blocked }) => blocked)) return { label: "Blocked", tone: "critical" };
  if (leaves.some(({ failed }) => failed)) return { label: "Failed", tone: "critical" };
  if (active.some(({ nodes }) => nodes.some((node) => unreachable.has(node))))
    return { label: "Unknown", tone: "warning" };
  if (leaves.some(({ migration }) => migration)) return { label: "Migrating", tone: "busy" };
  if (pending) return { label: pending, tone: "busy" };
  if (leaves.some(({ unmanaged }) => unmanaged)) return { label: "Unmanaged", tone: "off" };
  if (active.length === leaves.length) return { label: "Running", tone: "ok" };
  const isIntended = leaves.every(({ nodes, disabled }) => disabled || nodes.length > 0);
  const tone = isIntended ? "off" : "warning";
  if (active.length > 0) return { label: `${active.length} of ${leaves.length} running`, tone };
  return { label: isIntended ? "Disabled" : "Stopped", tone };
}
