/** Reads the CIB into the current cluster state. This is the first phase of every decision. */
import type { Cib, XmlElement } from "@quorate/cib";
import { type Steps, runAtOnce } from "@quorate/core";
import { applyFencings } from "../../actions/amendments.ts";
import { fenceAction } from "../../actions/fence-action.ts";
import { ActionTable } from "../../model/action-table.ts";
import type { Amendment } from "../../model/amendment.ts";
import type { Cluster } from "../../model/cluster.ts";
import { plainContext } from "../../model/cluster.ts";
import { isRemote } from "../../model/node.ts";
import { KnownStates } from "../../model/per-node-resource-states.ts";
import { PreferenceBudget } from "../../model/colocation-traversal-limit.ts";
import { IdIndex } from "../attribute-sets.ts";
import { outlineOf } from "../fencing-and-remote-summary.ts";
import { readResources } from "../configured-resources.ts";
import { definitionsOf } from "../resource-definition.ts";
import { AmendedHistories } from "./amended-histories.ts";
import { hasPlainFailCounts } from "./fail-counts.ts";
import { readHealth } from "../health.ts";
import { HistoryIndex } from "./history-index.ts";
import type { NodeHistory } from "./history.ts";
import { readHistories } from "./history.ts";
import { readNodes, readNodeStates } from "../nodes.ts";
import { evaluateParameterRules } from "../operations.ts";
import { readOptionValues, typedOptions } from "../options.ts";
import { ensureRemoteNode, linkRemoteNodes } from "../remote-nodes.ts";
import { isTrue } from "../rules.ts";
import { child, clusterValue, isClusterStopRequested, hasSelfFencing } from "@quorate/cib";

export interface KnownState {
  readonly cluster: Cluster;
  readonly histories: readonly NodeHistory[];
}

export interface ReadOptions {
  readonly ignoresStickiness?: boolean;
  readonly amendments?: readonly Amendment[];
}

const EMPTY: XmlElement = { name: "", attributes: {}, children: [], place: null };

/** Reads the cluster state at wall-clock time `nowMs`. Missing sections count as empty. */
export function readCluster(cib: Cib, nowMs: number, options: ReadOptions = {}): KnownState {
  return runAtOnce(readClusterInSteps(cib, nowMs, options));
}

export function* readClusterInSteps(
  cib: Cib,
  nowMs: number,
  { ignoresStickiness = false, amendments = [] }: ReadOptions = {},
): Steps<KnownState> {
  const cluster = emptyCluster(cib, nowMs, ignoresStickiness, new AmendedHistories(amendments));
  const configuration = child(cib.root, "configuration") ?? EMPTY;
  const resources = child(configuration, "resources") ?? EMPTY;
  const { remoteNodes, connections } = outlineOf(cluster.definitions, configuration);
  for (const name of remoteNodes) ensureRemoteNode(cluster, name);
  yield* readResources(cluster, resources, connections);
  linkRemoteNodes(cluster);
  for (const resource of cluster.allResources) evaluateParameterRules(cluster, resource);
  const status = child(cib.root, "status") ?? EMPTY;
  readNodeStates(cluster, status);
  applyFencings(cluster, amendments);
  // Create the fence actions now, as optional ones, because the order in which actions are created
  // determines the order in which later phases visit them.
  for (const node of cluster.nodes)
    if (node.fenceReason !== null) fenceAction(cluster, node, cluster.options.fencingAction);
  const histories = yield* readHistories(cluster, status);
  for (const resource of cluster.allResources) {
    if (resource.runningOn.length === 0 && resource.historyName?.includes(":") === true)
      resource.historyName = null;
  }
  readHealth(cluster);
  cluster.remoteNodes.push(...cluster.nodes.filter(isRemote));
  return { cluster, histories };
}

function emptyCluster(
  cib: Cib,
  nowMs: number,
  ignoresStickiness: boolean,
  amended: AmendedHistories,
): Cluster {
  const { root } = cib;
  const timeZone = clusterValue(cib, "time-zone");
  const configuration = child(root, "configuration") ?? EMPTY;
  const ids = new IdIndex(root);
  let recheck: number | null = null;
  const context = plainContext({ nowMs, timeZone }, (atMs) => {
    if (atMs > nowMs && (recheck === null || atMs < recheck)) recheck = atMs;
  });
  const haveQuorum = isTrue(root.attributes["have-quorum"]);
  const optionValues = readOptionValues(child(configuration, "crm_config") ?? EMPTY, ids, context);
  const panicAllowed = haveQuorum || (root.attributes["no-quorum-panic"] ?? "0") !== "0";
  const options = {
    ...typedOptions(optionValues, panicAllowed),
    isClusterStopping: isClusterStopRequested(cib),
    ignoresStickiness,
  };
  const nodes = readNodes({
    section: child(configuration, "nodes") ?? EMPTY,
    dcId: root.attributes["dc-uuid"] ?? null,
    ids,
    context,
    options,
  });
  const definitions = definitionsOf(configuration),
    outline = outlineOf(definitions, configuration);
  return {
    root,
    nowMs,
    timeZone,
    ids,
    definitions,
    optionValues,
    options,
    haveQuorum,
    ...nodes,
    plainFailCounts: hasPlainFailCounts(root),
    remoteNodes: [],
    resources: [],
    allResources: [],
    byId: new Map(),
    known: new KnownStates(),
    actions: new ActionTable(),
    stored: [],
    locations: [],
    promotionTickets: new Map(),
    locks: new Map(),
    nodePriorities: new Map(),
    amended,
    history: new HistoryIndex(child(root, "status"), amended),
    failedOperations: [],
    expiredMonitors: new Set(),
    deferred: [],
    absentFrom: new Map(),
    assumed: [],
    warnings: [],
    recheckAtMs: recheck,
    unfencing: options.fencingEnabled && outline.usesUnfencing,
    preferenceBudget: new PreferenceBudget(),
    haveFenceDevice: options.haveWatchdog || outline.hasFenceDevice || hasSelfFencing(root),
  };
}
