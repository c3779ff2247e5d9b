/**
 * Derives the state of remote and guest nodes from their connection and container (see
 * libs/scheduler/rules/1-state.md I1 to I3).
 */
import type { XmlElement } from "@quorate/cib";
import { parseBoolean } from "@quorate/cib";
import type { Cluster } from "../model/cluster.ts";
import { isRemote } from "../model/node.ts";
import type { Node } from "../model/working-types.ts";
import { addAutomaticAttributes, askedToLeave, readTransientAttributes } from "./nodes.ts";
import { isTrue } from "./rules.ts";

/** Updates the node's state from the histories that have been read so far. */
export function updateRemoteState(node: Node): void {
  const { connection } = node;
  if (connection === null) {
    node.online = false;
    return;
  }
  const { container } = connection;
  const host = connection.runningOn.length === 1 ? connection.runningOn[0] : undefined;
  if (connection.role === "Started") {
    node.online = true;
    if (connection.nextRole === "Stopped") node.shutdown = true;
  }
  if (container?.failed === true) {
    node.online = false;
    node.requiresReset = true;
  } else if (connection.failed) {
    node.online = false;
  } else if (connection.role === "Stopped" || container?.role === "Stopped") {
    node.online = false;
    node.requiresReset = false;
  } else if (host !== undefined && container !== null && !host.online && host.unclean) {
    node.online = false;
    node.requiresReset = true;
  }
}

/**
 * Reads the attributes in a remote node's `node_state` entry. The node's operation histories are
 * read separately.
 */
export function readRemoteEntry(cluster: Cluster, node: Node, entry: XmlElement): void {
  if (!node.requiresReset) {
    node.unclean = false;
    node.unseen = false;
  }
  addAutomaticAttributes(node, cluster.options);
  readTransientAttributes(cluster, node, entry);
  if (askedToLeave(node)) node.shutdown = true;
  if (isTrue(node.attributes.get("standby"))) node.standby = true;
  if (isTrue(node.attributes.get("maintenance")) || node.connection?.managed === false)
    node.maintenance = true;
  const discovery = parseBoolean(node.attributes.get("resource-discovery-enabled") ?? "");
  // Without fencing, probes are the only way to learn the state of a lost remote node, so probes
  // stay enabled on a remote node in that case.
  if (discovery === false && (node.kind === "guest" || cluster.options.fencingEnabled))
    node.probesAllowed = false;
}

/**
 * Runs after all histories are read. Sets the state of remote nodes without a status entry, and
 * stops the connections of nodes that are shutting down.
 */
export function concludeRemotes(cluster: Cluster, read: ReadonlySet<Node>): void {
  for (const node of cluster.nodes) {
    if (!isRemote(node) || node.connection === null) continue;
    if (!read.has(node)) updateRemoteState(node);
    if (node.shutdown) node.connection.nextRole = "Stopped";
  }
}
