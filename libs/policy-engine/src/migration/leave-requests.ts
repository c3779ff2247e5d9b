/**
 * Keeps a node out of the view while its release does not fit the cluster, by an ordinary request
 * to leave. The node withdraws that request as soon as it operates.
 */
import { WATCHDOG_ATTRIBUTE, parseNotice } from "@quorate/cib";
import type { NodeName, WallMs } from "@quorate/core";
import { type Command, type Replica, nodeState, transientAttributes } from "@quorate/replica";
import { LEAVE_REQUEST, SYSTEM_SHUTDOWN, isAskedToLeave } from "../node-state/leave-request.ts";

type Attribute = Extract<Command, { kind: "attribute" }>;

/** The value of a request is its time. This one, in 1970, is never an administrator's. */
const MIGRATION_MARK = "86400";

/** Returns null unless the node is in the view, and has not been asked to leave. */
export function leaveRequest(replica: Replica, node: NodeName, atMs: WallMs): Attribute | null {
  const isInView = replica.view.members.some((member) => member.node === node);
  if (!isInView || isAskedToLeave(replica.cib, node)) return null;
  const requestId = `migration-leave-${node}-${replica.applied}`;
  return { kind: "attribute", atMs, requestId, node, name: LEAVE_REQUEST, value: MIGRATION_MARK };
}

/** Returns null unless the node's request to leave is that of `leaveRequest`. */
export function leaveWithdrawal(replica: Replica, node: NodeName, atMs: WallMs): Attribute | null {
  const state = nodeState(replica.cib, node);
  if (state === null || transientAttributes(state).get(LEAVE_REQUEST) !== MIGRATION_MARK)
    return null;
  const requestId = `migration-return-${node}-${replica.applied}`;
  return { kind: "attribute", atMs, requestId, node, name: LEAVE_REQUEST, value: null };
}

/** True for the writes with which a node leaves and disarms its watchdog. Any level takes them. */
export function isPartOfLeaving(command: Command): boolean {
  if (command.kind !== "attribute") return false;
  const { name, value } = command;
  if (name === WATCHDOG_ATTRIBUTE) return parseNotice(value) === null;
  return (name === LEAVE_REQUEST || name === SYSTEM_SHUTDOWN) && (value ?? "0") !== "0";
}
