/**
 * Creates the remote and guest nodes that resources define, and links them to their connections and
 * containers (see libs/scheduler/rules/1-state.md D1, D2, D5, I6).
 */
import type { XmlElement } from "@quorate/cib";
import { parseIntervalMs } from "@quorate/cib";
import type { Cluster } from "../model/cluster.ts";
import { addNode } from "../model/cluster.ts";
import { isRemote } from "../model/node.ts";
import type { Node, Resource } from "../model/working-types.ts";
import { isConnectionAgent } from "../model/resource.ts";
import { createNode } from "./nodes.ts";
import { resourceParameters } from "./operations.ts";

/**
 * Returns the named node, creating it if needed. A new node has no attributes, not even #uname,
 * until its status entry is read.
 */
export function ensureRemoteNode(cluster: Cluster, name: string): Node {
  const known = cluster.nodes.find((node) => node.name === name);
  if (known !== undefined) return known;
  const node = createNode(cluster.nodeByIndex.length, {
    id: name,
    name,
    kind: "remote",
    isDc: false,
    score: 0,
  });
  addNode(cluster, node);
  return node;
}

export interface ConnectionOptions {
  /** Id of the resource that hosts the guest node. */
  readonly container: string;
  readonly allowMigrate: string | undefined;
  readonly managed: string | undefined;
  readonly addr: string | undefined;
  readonly port: string | undefined;
  readonly startTimeout: string;
}

/** Builds the XML element of a guest node's implicit connection resource. */
export function connectionElement(
  id: string,
  { container, allowMigrate, managed, addr, port, startTimeout }: ConnectionOptions,
): XmlElement {
  return element("primitive", { id, class: "ocf", provider: "pacemaker", type: "remote" }, [
    pairs("meta_attributes", {
      container,
      internal_rsc: "true",
      "allow-migrate": allowMigrate,
      "is-managed": managed,
    }),
    element("operations", {}, [
      element("op", { name: "monitor", interval: "30s", timeout: "30s" }),
      element("op", { name: "start", interval: "0", timeout: startTimeout }),
    ]),
    pairs("instance_attributes", { addr, port }),
  ]);
}

function pairs(name: string, values: Readonly<Record<string, string | undefined>>): XmlElement {
  return element(
    name,
    {},
    Object.entries(values).flatMap(([key, value]) =>
      value === undefined ? [] : [element("nvpair", { name: key, value })],
    ),
  );
}

function element(
  name: string,
  attributes: Readonly<Record<string, string>>,
  children: readonly XmlElement[] = [],
): XmlElement {
  return { name, attributes, children, place: null };
}

/**
 * Links connections to their nodes, and resources to their containers. Call it after all resources
 * are read.
 */
export function linkRemoteNodes(cluster: Cluster): void {
  for (const resource of cluster.allResources) linkContainer(cluster, resource);
  for (const resource of cluster.allResources) linkConnection(cluster, resource);
  for (const node of cluster.nodes) {
    if (node.kind === "remote" && node.connection !== null)
      node.unclean = cluster.options.fencingEnabled && cluster.options.startupFencing;
  }
}

function linkContainer(cluster: Cluster, resource: Resource): void {
  const name = resource.settings.container;
  if (resource.kind !== "primitive" || name === null || resource.container !== null) return;
  const container = cluster.byId.get(name);
  if (container === undefined || container === resource) return;
  resource.container = container;
  container.fillers.push(resource);
}

/**
 * Links a connection resource to its remote node. If the connection has a container, the node
 * becomes a guest node.
 */
function linkConnection(cluster: Cluster, resource: Resource): void {
  if (resource.kind !== "primitive" || !isConnectionAgent(resource.agent)) return;
  const node = cluster.nodes.find((one) => isRemote(one) && one.name === resource.id);
  if (node === undefined || node.connection !== null) return;
  node.connection = resource;
  resource.remoteNode = node;
  readReconnectInterval(cluster, resource);
  if (resource.container !== null) makeGuest(node);
}

/**
 * Reads reconnect_interval, which also serves as the connection's failure-timeout (see
 * libs/scheduler/rules/1-state.md E7).
 */
function readReconnectInterval(cluster: Cluster, connection: Resource): void {
  connection.reconnectMs = parseIntervalMs(
    resourceParameters(cluster, connection, null).get("reconnect_interval") ?? "0",
  );
  if (connection.reconnectMs > 0)
    connection.failureTimeoutMs = Math.floor(connection.reconnectMs / 1000) * 1000;
}

/**
 * The maximum number of nodes created for connection resources that appear only in the operation
 * history. A valid history has very few such connections; the limit bounds memory use if the
 * history is corrupt.
 */
const ORPHAN_NODES_MAX = 100;

/**
 * Creates the remote node for a connection resource that is no longer configured, and marks the
 * node as shutting down (see libs/scheduler/rules/1-state.md F3).
 */
export function linkOrphan(cluster: Cluster, resource: Resource): void {
  if (!isConnectionAgent(resource.agent)) return;
  if (
    cluster.resources.filter(({ orphan, remoteNode }) => orphan && remoteNode !== null).length >=
    ORPHAN_NODES_MAX
  )
    return;
  const node = ensureRemoteNode(cluster, resource.id);
  node.shutdown = true;
  linkConnection(cluster, resource);
}

/**
 * Links an orphan (a resource that is no longer configured) to the container named in the orphan's
 * operation history.
 */
export function linkOrphanToContainer(
  cluster: Cluster,
  resource: Resource,
  name: string | undefined,
): void {
  const container = name === undefined ? undefined : cluster.byId.get(name);
  if (
    !resource.orphan ||
    resource.container !== null ||
    container === undefined ||
    container === resource
  )
    return;
  resource.container = container;
  container.fillers.push(resource);
  if (resource.remoteNode !== null) makeGuest(resource.remoteNode);
}

function makeGuest(node: Node): void {
  node.kind = "guest";
  node.attributes.set("#kind", "container");
}
