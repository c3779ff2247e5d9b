/**
 * Manually requested fencing. As in Pacemaker, the transient attribute `terminate` makes the
 * scheduler plan the fencing. The node's record also stores the requested action and the requester.
 */
import { isSelfFencing, parseBoolean } from "@quorate/cib";
import { type FenceAction, deviceGap, fencePlan, isFencingEnabled } from "@quorate/fencing-gateway";
import type { NodeName } from "@quorate/core";
import {
  type Command,
  FENCE_REQUEST,
  type FenceOrder,
  type NodeCondition,
  type Replica,
  historyOf,
  isActive,
  nodeAttribute,
  nodeState,
} from "@quorate/replica";
import { attemptQuery } from "./fence-planning.ts";
import { leftRunning, stoppedNodeFencing } from "../node-state/stopped-nodes.ts";

type AttributeChange = Extract<Command, { kind: "attribute" }>;

/** Returns the log command that requests the fencing. */
export function fenceRequest(
  order: FenceOrder,
  about: Pick<AttributeChange, "atMs" | "requestId" | "node">,
): AttributeChange {
  return { kind: "attribute", ...about, name: FENCE_REQUEST, value: "true", order };
}

/** Returns the command that must follow `fenceRequest` for a stopped node, and otherwise null. */
export function stoppedFenceRequest(
  replica: Pick<Replica, "nodes">,
  { by }: FenceOrder,
  about: Pick<AttributeChange, "atMs" | "requestId" | "node">,
): AttributeChange | null {
  return stoppedNodeFencing(replica, `fencing was asked for by ${by}`, about);
}

/**
 * Returns the manually requested fence action if there is one, otherwise the action that the
 * scheduler planned. A node in standby is powered off rather than rebooted, because someone may be
 * working on the machine. A node that `quorate recover` cut off is powered off whatever was
 * requested: with others like it, it could boot into the previous cluster and start the resources.
 */
export function orderedAction(
  { cib, nodes }: Replica,
  node: NodeName,
  planned: FenceAction,
): FenceAction {
  if (planned === "on") return planned;
  if (nodes.get(node)?.isCutOff === true) return "off";
  const asked = nodes.get(node)?.order?.action;
  if (asked !== undefined) return asked;
  return parseBoolean(nodeAttribute(cib, node, "standby") ?? "") === true ? "off" : planned;
}

/** Returns the reason why the node cannot be fenced on request, or null if it can. */
export function whyNotFenced(replica: Replica, node: NodeName): string | null {
  const record = replica.nodes.get(node);
  const absence = record === undefined ? "is not a node of this cluster" : ABSENT[record.condition];
  if (absence !== null && !hasLeftResources(replica, node)) return `${node} ${absence}`;
  const { root } = replica.cib;
  if (!isFencingEnabled(root)) return "fencing is disabled (stonith-enabled=false)";
  if (isSelfFencing(root, node)) return null;
  const query = attemptQuery(replica, node);
  if (fencePlan(query).length > 0) return null;
  const { cause, remedy } = deviceGap(query);
  return `${cause}. ${remedy}`;
}

/** The history counts too, because the replica of a dry run has no ledger yet. */
function hasLeftResources(replica: Replica, node: NodeName): boolean {
  const state = nodeState(replica.cib, node);
  if (state === null || replica.nodes.get(node)?.condition !== "left") return false;
  return (
    leftRunning(replica, node).length > 0 ||
    historyOf(state).some((one) => isActive(one) && one.attributes["class"] !== "stonith")
  );
}

const ABSENT: Readonly<Record<NodeCondition, string | null>> = {
  pending: "was never seen",
  member: null,
  lost: null,
  fencing: null,
  fenced: "was already fenced and has not rejoined, so it runs no resources",
  left: "left the cluster and has not rejoined, so it runs no resources",
};
