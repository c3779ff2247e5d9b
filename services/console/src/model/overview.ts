/** Reduces the cluster's status to what the page shows. Pure. */
import { FAILURE_DOMAINS, parseDomains } from "@quorate/cib";
import type { ClusterStatus, NodeStatus, ResourceStatus } from "@quorate/client";
import { isFault, isLargeCluster } from "@quorate/health";
import type { Condition } from "./condition.ts";
import { type NetworkRow, networkRows } from "./node-networks.ts";
import { type ProblemRow, problemRows } from "./problems.ts";
import { type StateCount, stateCounts } from "./problems-first.ts";

export interface Overview extends Pick<
  ClusterStatus,
  "cluster" | "node" | "atMs" | "dc" | "haveQuorum" | "votes"
> {
  /** The configuration's version. */
  readonly version: string;
  readonly isMaintenance: boolean;
  /** The conditions that count towards the verdict of `quorate health`. */
  readonly problems: readonly ProblemRow[];
  /** Accepted and deliberate states, past failures and advice. */
  readonly notes: readonly ProblemRow[];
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
  /** A silent node may run, and may be reachable from elsewhere. */
  readonly reach: "reachable" | "silent" | "off";
  /** If true, `resourceCount` is only the last known one. */
  readonly isUnseen: boolean;
  readonly reason: string | null;
  /** Null if the node is unreachable. */
  readonly version: string | null;
  readonly domains: readonly string[];
  readonly links: readonly { readonly name: string; readonly up: boolean }[];
  readonly networks: readonly NetworkRow[];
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
  /** If true, `nodes` and `promotedOn` are only the last known ones. */
  readonly isUnknown: boolean;
  /** True for a replicated PostgreSQL, and for its clone. */
  readonly isDatabase: boolean;
}

const UNKNOWN: Condition = { label: "Unknown", tone: "warning" };
const DATABASE_AGENTS: ReadonlySet<string | undefined> = new Set(["postgresql", "pgsqlms"]);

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
    problems: problemRows(status.conditions.filter(isFault), { isLarge }),
    notes: problemRows(
      status.conditions.filter((one) => !isFault(one)),
      { isLarge },
    ),
    nodes: nodes.map((one) => nodeRow(one, status)),
    resources: resourceRows(status.resources, [], unreachable),
    summary: isLarge
      ? stateCounts(leaves.map((leaf) => resourceCondition([leaf], unreachable)))
      : null,
  };
}

function nodeRow(node: NodeStatus, status: ClusterStatus): NodeRow {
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
  const reach = reachOf(node, status);
  const condition = reach === "silent" && !status.haveQuorum ? UNKNOWN : nodeCondition(node);
  const networks = reach === "reachable" ? networkRows(node) : [];
  const details = { resourceCount, reason, version, domains, links, networks };
  const isUnseen = !status.haveQuorum && name !== status.node;
  return { name, ...condition, ...flags, reach, isUnseen, ...details };
}

/** Without fencing, a silent node is offline at once. */
function reachOf(node: NodeStatus, { haveQuorum, options }: ClusterStatus): NodeRow["reach"] {
  if (node.unclean || isSuspect(node)) return "silent";
  if (isOnline(node) || node.pending) return "reachable";
  return haveQuorum || options.stonithEnabled ? "off" : "silent";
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
    const condition = resourceCondition(leaves, unreachable);
    const row: ResourceRow = {
      id,
      parents,
      kind: promotable ? "promotable clone" : kind,
      agent: agent && [agent.class, agent.provider, agent.type].filter(Boolean).join(":"),
      ...condition,
      nodes: nodesOf(leaves),
      ...(migration && { migration }),
      promotedOn: nodesOf(leaves.filter(({ role }) => role === "Promoted")),
      disabled: leaves.every(({ disabled }) => disabled),
      isUnknown: condition === UNKNOWN,
      isDatabase: kind !== "group" && leaves.every((leaf) => DATABASE_AGENTS.has(leaf.agent?.type)),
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
  const isUnknown = ({ unseen, nodes }: ResourceStatus): boolean =>
    unseen === true || nodes.some((node) => unreachable.has(node));
  if (leaves.some(isUnknown)) return UNKNOWN;
  if (leaves.some(({ migration }) => migration)) return { label: "Migrating", tone: "busy" };
  if (pending) return { label: pending, tone: "busy" };
  if (leaves.some(({ unmanaged }) => unmanaged)) return { label: "Unmanaged", tone: "off" };
  if (active.length === leaves.length) return { label: "Running", tone: "ok" };
  const isIntended = leaves.every(({ nodes, disabled }) => disabled || nodes.length > 0);
  const tone = isIntended ? "off" : "warning";
  if (active.length > 0) return { label: `${active.length} of ${leaves.length} running`, tone };
  return { label: isIntended ? "Disabled" : "Stopped", tone };
}
