/**
 * Determines which cluster node executes an action for a remote or guest node, and which nodes an
 * action takes down (see libs/scheduler/rules/3-actions.md Q6, G10).
 */
import type { NodeName } from "@quorate/core";
import type { Cluster } from "../model/cluster.ts";
import { compareNodeNames, isRemote } from "../model/node.ts";
import type { PlannedAction } from "../model/working-types.ts";
import { currentNode } from "../model/resource.ts";

/**
 * When a remote connection moves to another cluster node, these tasks run through the old node,
 * before the move.
 */
const BEFORE_THE_MOVE: ReadonlySet<string> = new Set([
  "cancel",
  "stop",
  "demote",
  "migrate_to",
  "migrate_from",
]);

/**
 * Returns the cluster node that will run the connection when the action executes, or null if the
 * action is not on a remote or guest node.
 */
export function routerOf(action: PlannedAction): NodeName | null {
  const connection = action.node !== null && isRemote(action.node) ? action.node.connection : null;
  if (connection === null || action.task === "stonith") return null;
  const from = currentNode(connection),
    to = connection.assigned;
  if (from === null || to === null || from === to) return (from ?? to)?.name ?? null;
  // If the old node is lost, every action waits for the connection to start on the new node.
  if (!from.online || from.unclean) return to.name;
  const task = action.notification?.task ?? action.task;
  const stays = BEFORE_THE_MOVE.has(task) && connection.partialMigration === null;
  return (stays ? from : to).name;
}

/**
 * Returns the nodes that an action takes down: a fenced node and its guests, a node that shuts
 * down, or a remote node whose connection stops without migrating.
 */
export function downedBy(cluster: Cluster, action: PlannedAction): readonly NodeName[] {
  const { node, resource } = action;
  if (node === null) return [];
  if (action.task === "stonith" && action.extraMeta?.get("stonith_action") !== "on") {
    const guests = cluster.nodes.filter(
      (one) => one.kind === "guest" && one.connection?.container?.runningOn.includes(node) === true,
    );
    return [node, ...guests].map((one) => one.name).toSorted(compareNodeNames);
  }
  if (action.task === "do_shutdown") return [node.name];
  if (action.task !== "stop" || action.pseudo || resource?.remoteNode == null) return [];
  const goesOn = action.inputs.some(
    ({ first }) => first.resource === resource && first.task === "migrate_from",
  );
  return goesOn ? [] : [resource.remoteNode.name];
}
