/**
 * Orders actions on remote and guest nodes relative to the start and stop of the node's connection
 * (see libs/scheduler/rules/3-actions.md Q).
 */
import { ORDER } from "../model/action.ts";
import type { Cluster } from "../model/cluster.ts";
import { markForFencing } from "../model/cluster.ts";
import { isRemote } from "../model/node.ts";
import type { Node, PlannedAction, Resource } from "../model/working-types.ts";
import { currentNode } from "../model/resource.ts";
import { storeOrdering } from "./stored-orderings.ts";

const { keep, impliesThen, impliesFirst, runnableLeft, optional } = ORDER;

/**
 * The expected state of a remote connection, used to order the actions that need the connection.
 * `resting` means that the connection is unavailable now but will be recovered.
 */
export type ConnectionState = "unknown" | "alive" | "resting" | "failed" | "stopped";

export function connectionState(connection: Resource): ConnectionState {
  const host = currentNode(connection);
  if (connection.nextRole === "Stopped" || connection.assigned === null)
    return stateIfStopping(connection, host);
  if (host === null) return "unknown";
  if (
    host.unclean ||
    !host.online ||
    (connection.runningOn.length > 1 && connection.partialMigration !== null)
  )
    return "resting";
  return "alive";
}

function stateIfStopping(connection: Resource, host: Node | null): ConnectionState {
  const node = connection.remoteNode;
  if (host?.unclean === true) return "failed";
  if (!connection.failed) return "stopped";
  const waits =
    connection.nextRole === "Stopped" &&
    connection.reconnectMs > 0 &&
    node !== null &&
    node.fenced &&
    !askedToLeave(node);
  return waits ? "unknown" : "failed";
}

function askedToLeave(node: Node): boolean {
  const shutdown = node.attributes.get("shutdown");
  return shutdown !== undefined && shutdown !== "0";
}

export function orderRemoteActions(cluster: Cluster): void {
  if (!cluster.nodes.some(isRemote)) return;
  for (const action of cluster.actions.all.toReversed()) {
    const { resource, node } = action;
    if (resource === null) continue;
    if (action.task === "clear_failcount" && resource.remoteNode !== null) {
      storeOrdering(cluster, action, [resource, "start"], optional);
      continue;
    }
    const connection = node === null || !isRemote(node) ? null : node.connection;
    if (node === null || connection === null || action.pseudo) continue;
    if (action.task === "start") stopElsewhereAfter(cluster, resource, node, connection);
    const path: Path = { cluster, action, connection, node };
    if (node.kind === "guest") orderOnGuest(path);
    else orderOnRemote(path);
  }
}

interface Path {
  readonly cluster: Cluster;
  readonly action: PlannedAction;
  readonly connection: Resource;
  readonly node: Node;
}

/** Orders the action after the connection's start. */
function up({ cluster, action, connection }: Path, flags = 0): void {
  storeOrdering(cluster, [connection, "start"], action, keep | runnableLeft | flags);
}

/** Orders the action before the connection's stop. */
function down({ cluster, action, connection }: Path, flags = 0): void {
  storeOrdering(cluster, action, [connection, "stop"], keep | flags);
}

/**
 * When a resource moves to a remote node, delays the resource's stop on the old node until the
 * connection to the remote node has started.
 */
function stopElsewhereAfter(
  cluster: Cluster,
  resource: Resource,
  node: Node,
  connection: Resource,
): void {
  for (const stop of resource.actions) {
    if (stop.task !== "stop" || stop.node === node) continue;
    storeOrdering(cluster, [connection, "start"], stop, optional);
  }
}

function isProbe(action: PlannedAction): boolean {
  return action.task === "monitor" && action.intervalMs === 0;
}

function orderOnRemote(path: Path): void {
  const { action, connection, node } = path;
  const state = connectionState(connection);
  switch (action.task) {
    case "start":
    case "promote":
      up(path, state === "failed" ? impliesThen : 0);
      return;
    case "stop":
    case "migrate_to":
    case "migrate_from":
      if (state === "alive") down(path, impliesFirst);
      else if (state === "failed")
        markForFencing(node, "resources are active but connection is unrecoverable");
      else if (connection.nextRole === "Stopped") down(path, impliesFirst);
      else up(path);
      return;
    case "demote":
      if (state === "resting" || state === "unknown") up(path);
      return;
    default:
      orderOther(path, state);
  }
}

function orderOther(path: Path, state: ConnectionState): void {
  const { action, connection, node } = path;
  if (action.intervalMs > 0) {
    up(path, impliesThen);
  } else if (isProbe(action) && state === "failed") {
    markForFencing(node, "resources are in unknown state and connection is unrecoverable");
    // The probe waits for a start that never comes. It must not be unrunnable yet, or it would
    // block new clone instances, although fencing the node makes their state known.
    up(path);
  } else if (connection.runningOn.length > 0 && state === "stopped") {
    down(path, runnableLeft);
  } else {
    up(path);
  }
}

/** Orders an action on a guest node, which starts and stops with its container. */
function orderOnGuest(path: Path): void {
  const { cluster, action, connection, node } = path;
  const { container } = connection;
  if (container?.failed === true) markForFencing(node, "container failed");
  switch (action.task) {
    case "start":
    case "promote":
      if (container !== null) {
        storeOrdering(cluster, [container, "start"], action, keep | runnableLeft | impliesThen);
      }
      up(path);
      return;
    case "stop":
    case "demote":
    case "migrate_to":
    case "migrate_from":
      if (container?.failed !== true) down(path);
      return;
    case "cancel":
      return;
    default:
      up(path, action.intervalMs > 0 ? impliesThen : 0);
  }
}

/**
 * Disables each ordering from an action on a guest node to an action of that guest's own container.
 * Orderings with the `keep` flag, such as those for fencing, are left in place (see
 * libs/scheduler/rules/3-actions.md U22).
 */
export function disableGuestToContainerOrderings(cluster: Cluster): void {
  for (const action of cluster.actions.all) {
    const container =
      action.resource !== null && action.node?.kind === "guest"
        ? action.node.connection?.container
        : null;
    if (container == null) continue;
    for (const ordering of action.outputs) {
      if (ordering.next.resource === container && (ordering.flags & keep) === 0) ordering.flags = 0;
    }
  }
}
