/**
 * Creates resources from the configuration, including their settings and clone instances (see
 * libs/scheduler/rules/1-state.md E).
 */
import {
  type MetaName,
  type MetaValue,
  type XmlElement,
  readMeta,
  descendants,
} from "@quorate/cib";
import type { Cluster } from "../model/cluster.ts";
import type {
  Agent,
  CloneSettings,
  Definition,
  GroupSettings,
  Requires,
} from "../model/resource-definition-types.ts";
import type { Resource } from "../model/working-types.ts";
import { isConnectionAgent } from "../model/resource.ts";
import { ScoreTable } from "../model/score-table.ts";
import { INFINITY } from "../model/score.ts";
import type { ScoreTerm } from "../types.ts";
import { define } from "./resource-definition.ts";
import { instanceCount } from "./instance-count.ts";
import { expandTemplate } from "./templates.ts";

const KINDS: Readonly<Record<string, Exclude<Resource["kind"], "bundle">>> = {
  primitive: "primitive",
  group: "group",
  clone: "clone",
  master: "clone",
};

/** Agent classes that do not support globally unique clone instances. */
const WITHOUT_INSTANCES: ReadonlySet<string> = new Set([
  "lsb",
  "systemd",
  "service",
  "upstart",
  "nagios",
]);

/**
 * Creates a resource and its members. `instance` is the clone instance number. Returns null for an
 * unusable element, such as an empty clone or a primitive with an unknown template.
 */
export function readResource(
  cluster: Cluster,
  given: XmlElement,
  parent: Resource | null,
  instance: number | null,
): Resource | null {
  const kind = KINDS[given.name];
  const definition = kind === undefined ? null : define(cluster, given, parent);
  if (definition === null || kind === undefined) return null;
  const resource = createResource(cluster, { definition, kind, parent, instance });
  if (kind === "group") {
    for (const member of definition.element.children) {
      if (member.name !== "primitive") continue;
      const made = readResource(cluster, member, resource, instance);
      if (made !== null) resource.children.push(made);
    }
  } else if (kind === "clone" && !addInstances(cluster, resource)) {
    return null;
  }
  return resource;
}

function addInstances(cluster: Cluster, clone: Resource): boolean {
  const template = cloneTemplate(clone);
  if (template === null || clone.clone === null) return false;
  const { max, nodeMax } = clone.clone;
  const count = instanceCount(cluster, {
    id: clone.id,
    option: "clone-max",
    wanted: Math.max(1, max),
    perNode: nodeMax,
  });
  for (let number = 0; number < count; number++) {
    const made = readResource(cluster, template, clone, number);
    if (made === null) return false;
    if (max === 0) markOrphan(made);
    clone.children.push(made);
  }
  return true;
}

/** Returns the group or primitive element inside a clone. */
export function cloneTemplate(clone: Resource): XmlElement | null {
  return (
    clone.element.children.find(
      (element) => element.name === "group" || element.name === "primitive",
    ) ?? null
  );
}

export function markOrphan(resource: Resource): void {
  resource.orphan = true;
  resource.children.forEach(markOrphan);
}

export interface ResourceOptions {
  readonly definition: Definition;
  readonly kind: Resource["kind"];
  readonly parent: Resource | null;
  readonly instance: number | null;
}

/** Creates a resource, gives it an index, and registers it by id. */
export function createResource(
  cluster: Cluster,
  { definition, kind, parent, instance }: ResourceOptions,
): Resource {
  const { element, agent, meta, settings, operations, options, utilization } = definition;
  const clone = kind === "clone" ? readCloneSettings(cluster, element, meta) : null;
  const configId = element.attributes["id"] ?? "";
  const maintenance =
    cluster.options.maintenanceMode || readMeta("maintenance", meta.get("maintenance"));
  const managed = !maintenance && readMeta("is-managed", meta.get("is-managed"));
  const unique = kind === "clone" ? (clone?.unique ?? false) : (parent?.unique ?? true);
  const wantedRole = readTargetRole(meta, clone ?? parent?.clone ?? parent?.parent?.clone ?? null);
  const resource: Resource = {
    index: cluster.allResources.length,
    id: instance === null ? configId : `${configId}:${instance}`,
    configId,
    kind,
    definition,
    element,
    parent,
    children: [],
    agent,
    meta,
    settings,
    requires: readRequires(cluster, agent, kind, meta.get("requires")),
    clone,
    instance,
    unique,
    operations,
    options,
    utilization,
    group: kind === "group" ? readGroupSettings(meta) : null,
    bundle: null,
    externalAddress: null,
    remoteNode: null,
    container: null,
    fillers: [],
    reconnectMs: 0,
    orphan: false,
    managed,
    maintenance,
    blocked: false,
    stoppedOnFail: false,
    failed: false,
    failureIgnored: false,
    mustStop: false,
    startPending: false,
    isStartAwaited: false,
    mayMigrate: settings.allowMigrate,
    partialMigration: null,
    abandonedMigration: null,
    danglingSources: [],
    role: "Stopped",
    targetRole: wantedRole,
    nextRole: wantedRole,
    runningOn: [],
    historyName: null,
    pending: null,
    failureTimeoutMs: settings.failureTimeoutMs,
    failures: [],
    scores: baseTable(cluster, meta),
    terms: [],
    exclusiveDiscovery: false,
    thisWith: [],
    withThis: [],
    assigned: null,
    partOn: null,
    partRunningOn: null,
    provisional: true,
    assigning: false,
    merging: false,
    choosesRoles: false,
    ranking: null,
    exclusionList: null,
    choice: null,
    promotion: null,
    actions: [],
    notifiedTasks: [],
    reload: false,
    pinned: false,
    amended: null,
    amendmentReason: null,
    stopUnexpected: false,
    restarting: false,
  };
  cluster.allResources.push(resource);
  if (!cluster.byId.has(resource.id)) cluster.byId.set(resource.id, resource);
  return resource;
}

/**
 * Returns a resource's initial score table. With symmetric-cluster=false the table is empty, unless
 * the resource is the implicit connection of a guest node.
 */
export function baseTable(cluster: Cluster, meta: ReadonlyMap<string, string>): ScoreTable {
  return cluster.options.symmetricCluster || meta.has("internal_rsc")
    ? fullTable(cluster)
    : new ScoreTable();
}

/** Returns a table with the base score of every node, except ping nodes and bundle guest nodes. */
export function fullTable(cluster: Cluster): ScoreTable {
  const table = new ScoreTable();
  for (const node of cluster.nodeByIndex)
    if (node.kind !== "ping" && !node.inBundle) table.set(node.index, node.baseScore);
  return table;
}

/**
 * Reads target-role. Only two values have an effect: Stopped for any resource, and Unpromoted for a
 * promotable clone (see libs/scheduler/rules/1-state.md E3).
 */
function readTargetRole(
  meta: ReadonlyMap<string, string>,
  clone: CloneSettings | null,
): Resource["nextRole"] {
  const wanted = readMeta("target-role", meta.get("target-role"));
  if (wanted === "Stopped") return "Stopped";
  const isUnpromoted = wanted === "Unpromoted" || wanted === "Slave";
  return clone?.promotable === true && isUnpromoted ? "Unpromoted" : "Unknown";
}

function readRequires(
  cluster: Cluster,
  agent: Agent,
  kind: Resource["kind"],
  text: string | undefined,
): Requires {
  const { fencingEnabled, noQuorumPolicy } = cluster.options;
  const isDevice = agent.class === "stonith";
  const given = readMeta("requires", text);
  if (given === "unfencing") return isDevice || !fencingEnabled ? "quorum" : "unfencing";
  if (given !== null) return given;
  if (isDevice || (kind === "primitive" && isConnectionAgent(agent))) return "quorum";
  if (fencingEnabled) return cluster.unfencing ? "unfencing" : "fencing";
  return noQuorumPolicy === "ignore" ? "nothing" : "quorum";
}

function readGroupSettings(meta: ReadonlyMap<string, string>): GroupSettings {
  return {
    ordered: readMeta("ordered", meta.get("ordered")) ?? true,
    colocated: readMeta("collocated", meta.get("collocated")),
  };
}

/**
 * Reads a clone's settings. An anonymous clone has one instance per node, regardless of
 * clone-node-max.
 */
function readCloneSettings(
  cluster: Cluster,
  element: XmlElement,
  meta: ReadonlyMap<string, string>,
): CloneSettings {
  const read = <N extends MetaName>(name: N): MetaValue<N> => readMeta(name, meta.get(name));
  const nodeCount = Math.max(1, cluster.nodeByIndex.length);
  const incapable = [...descendants(element)].some(
    (item) =>
      item.name === "primitive" &&
      WITHOUT_INSTANCES.has(expandTemplate(cluster.root, item)?.attributes["class"] ?? ""),
  );
  const asked = read("globally-unique");
  const unique = asked && !incapable;
  const max = read("clone-max") ?? nodeCount;
  const nodeMax = read("clone-node-max");
  return {
    max: asked && incapable ? Math.min(max, nodeCount) : max,
    nodeMax: unique ? nodeMax : 1,
    nodeMaxWritten: nodeMax,
    min: read("clone-min"),
    unique,
    ordered: read("ordered") ?? false,
    interleave: read("interleave"),
    promotable: element.name === "master" || read("promotable"),
    promotedMax: read(meta.has("promoted-max") ? "promoted-max" : "master-max"),
    promotedNodeMax: read(meta.has("promoted-node-max") ? "promoted-node-max" : "master-node-max"),
    notify: read("notify"),
  };
}

/**
 * Adds a contribution to the score that a resource and all its members have on a node. If the node
 * is not in a score table yet, the sum starts from the node's base score.
 */
export function addNodeScore(
  cluster: Cluster,
  resource: Resource,
  node: number,
  term: ScoreTerm,
): void {
  resource.scores.add(node, term.score, cluster.nodeByIndex[node]?.baseScore ?? 0);
  resource.terms.push({ node, term });
  for (const one of resource.children) addNodeScore(cluster, one, node, term);
}

/** Creates a score term of -INFINITY. */
export function ban(source: string, text: string, id = ""): ScoreTerm {
  return { source, id, score: -INFINITY, text };
}

/** Bans the resource from every node. */
export function banEverywhere(cluster: Cluster, resource: Resource, term: ScoreTerm): void {
  for (const node of cluster.nodeByIndex) addNodeScore(cluster, resource, node.index, term);
}
