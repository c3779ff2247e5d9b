/**
 * Builds crm_mon's data model from the scheduler's view of the CIB and, if available, the live
 * status. Pure.
 */
import {
  type Cib,
  type XmlElement,
  attribute,
  child,
  children,
  descendants,
  configuredNodes,
} from "@quorate/cib";
import { OCF_EXIT } from "@quorate/ocf";
import {
  type ResourceCounts,
  type ResourceView,
  countResources,
  leavesOf,
} from "@quorate/status-view";
import { type ClusterState, type NodeState, readState } from "@quorate/scheduler";
import type { ClusterStatus } from "@quorate/wire";
import { marksOf, nodeViews, resourceViews } from "../simulate/state-view.ts";

export interface MonNode extends NodeState {
  readonly id: string;
  /** The displayed state, such as "online" or "UNCLEAN (offline)". */
  readonly words: string;
  /** True if the node's expected state in the CIB is "member". */
  readonly expectedUp: boolean;
  /** The node's CRM feature set, or null if the node is offline. */
  readonly featureSet: string | null;
  readonly resourceCount: number;
  readonly reason: string | null;
}

export interface MonView {
  readonly cib: Cib;
  readonly atMs: number;
  /** The status of the live cluster, or null if the CIB was read from a file. */
  readonly live: ClusterStatus | null;
  readonly state: ClusterState;
  /** The nodes, sorted by name. */
  readonly nodes: readonly MonNode[];
  readonly resources: readonly ResourceView[];
  readonly dc: { readonly name: string; readonly id: string; readonly version: string } | null;
  readonly haveQuorum: boolean;
  readonly stack: string;
  /** Counts for the whole cluster, regardless of `--node` and `--resource`. */
  readonly counts: ResourceCounts & { readonly nodes: number };
}

export function monView(cib: Cib, live: ClusterStatus | null, atMs: number): MonView {
  const state = readState(cib, atMs);
  const option = (name: string): string | null => state.options[name] ?? null;
  const ids = nodeIds(cib);
  const dcId = attribute(cib.root, "dc-uuid");
  const ofFile = [...ids].find(([, id]) => id === dcId)?.[0] ?? null;
  const dc = live === null ? ofFile : live.dc;
  // Ignore the `dc-version` option on a live cluster. Quorate does not set that option, so any
  // value is left over from an imported Pacemaker CIB.
  const version =
    live === null
      ? (optionOf(cib, "dc-version") ?? "unknown")
      : `feature-level-${live.featureLevel}`;
  const nodes = monNodes(cib, state, live);
  const resources = live === null ? resourceViews(state) : liveResources(live, state);
  return {
    cib,
    atMs,
    live,
    state: { ...state, failedOperations: withoutRepeats(state.failedOperations).filter(isListed) },
    nodes,
    resources,
    counts: { ...withOrphans(resources), nodes: nodes.length },
    dc: dc === null ? null : { name: dc, id: ids.get(dc) ?? dc, version },
    haveQuorum: live?.haveQuorum ?? state.haveQuorum,
    stack: live?.stack ?? optionOf(cib, "cluster-infrastructure") ?? option("stack") ?? "unknown",
  };
}

/**
 * Removes duplicate failed operations. The operation history records each failure twice: as the
 * last operation and as the last failure.
 */
function withoutRepeats(
  failed: ClusterState["failedOperations"],
): ClusterState["failedOperations"] {
  const keyOf = ({ node, resource, task, intervalMs }: (typeof failed)[number]): string =>
    [node, resource, task, intervalMs].join(" ");
  return failed.filter(
    (one, at) => failed.findIndex((other) => keyOf(other) === keyOf(one)) === at,
  );
}

/** Pacemaker does not list a probe which finds that the resource cannot run on that node. */
function isListed({ task, intervalMs, rc }: ClusterState["failedOperations"][number]): boolean {
  const cannotRun = rc === OCF_EXIT.notInstalled || rc === OCF_EXIT.invalidParameter;
  return task !== "monitor" || intervalMs > 0 || !cannotRun;
}

/** Counts resources including orphans, as crm_mon does. */
function withOrphans(resources: readonly ResourceView[]): ResourceCounts {
  const counts = countResources(resources);
  const orphans = resources.flatMap(leavesOf).filter(({ orphan }) => orphan).length;
  return { ...counts, instances: counts.instances + orphans };
}

/** Maps node names to their ids in the configuration. */
export function nodeIds({ root }: Pick<Cib, "root">): ReadonlyMap<string, string> {
  return new Map(
    configuredNodes(root).flatMap((node) => {
      const id = attribute(node, "id");
      return id === null ? [] : [[attribute(node, "uname") ?? id, id] as const];
    }),
  );
}

/** Reads an informational cluster option, such as `dc-version`, that the scheduler ignores. */
function optionOf({ root }: Cib, name: string): string | null {
  const config = child(child(root, "configuration") ?? root, "crm_config");
  const pairs = config === null ? [] : [...descendants(config)];
  const pair = pairs.find((one) => one.name === "nvpair" && attribute(one, "name") === name);
  return pair === undefined ? null : attribute(pair, "value");
}

function monNodes(cib: Cib, state: ClusterState, live: ClusterStatus | null): readonly MonNode[] {
  const ids = nodeIds(cib);
  const words = new Map(nodeViews(state).map((view) => [view.name, view]));
  const entries = children(child(cib.root, "status") ?? cib.root, "node_state");
  return state.nodes
    .map((node): MonNode => {
      const known = live?.nodes.find(({ name }) => name === node.name);
      const entry = entries.find((one) => attribute(one, "uname") === node.name);
      const now = known === undefined ? node : { ...node, ...flagsOf(known) };
      return {
        ...now,
        id: ids.get(node.name) ?? node.name,
        words: known?.state ?? words.get(node.name)?.state ?? "",
        expectedUp: wasMember(entry),
        featureSet: now.online ? featureSetOf(cib, node, live) : null,
        resourceCount: words.get(node.name)?.resourceCount ?? 0,
        reason: known?.reason ?? null,
      };
    })
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

type LiveNode = ClusterStatus["nodes"][number];

function flagsOf(known: LiveNode): Partial<NodeState> {
  const { online, standby, standbyOnFail, maintenance, pending, unclean, shutdown } = known;
  return { online, standby, standbyOnFail, maintenance, pending, unclean, shutdown };
}

function wasMember(entry: XmlElement | undefined): boolean {
  return entry !== undefined && attribute(entry, "expected") === "member";
}

/**
 * Returns the node's CRM feature set. Falls back to "<3.15.1", because Pacemaker nodes with an
 * older feature set did not report theirs.
 */
function featureSetOf({ root }: Cib, node: NodeState, live: ClusterStatus | null): string {
  const ofCluster = live === null ? null : attribute(root, "crm_feature_set");
  return node.attributes["#feature-set"] ?? ofCluster ?? "<3.15.1";
}

/**
 * Returns the resources from the live status, which has more detail than the CIB. Only each clone's
 * `unique` flag and the `marksOf` the primitives are taken from the CIB.
 */
function liveResources(live: ClusterStatus, state: ClusterState): readonly ResourceView[] {
  const byId = new Map(resourceViews(state).map((view) => [view.id, view]));
  const marks = new Map(state.resources.map((one) => [one.id, marksOf(one)]));
  const marked = (view: ResourceView): ResourceView => ({
    ...view,
    ...marks.get(view.id),
    children: view.children.map(marked),
  });
  return live.resources.map(marked).map((resource) => {
    const unique = byId.get(resource.id)?.unique;
    return unique === undefined ? resource : { ...resource, unique };
  });
}
