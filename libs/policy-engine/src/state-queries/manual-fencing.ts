/**
 * Fencing that somebody asks for. The transient attribute `terminate` makes the scheduler plan
 * it, as in Pacemaker; beside it stands how the node is to be fenced, and who asked.
 */
import { isSelfFencing, parseBoolean } from "@quorate/cib";
import {
  type FenceAction,
  devicesFor,
  disabledDevicesGap,
  fenceDevices,
  hasDynamicHosts,
  isFencingEnabled,
} from "@quorate/fencing-gateway";
import type { NodeName } from "@quorate/core";
import {
  type Command,
  FENCE_REQUEST,
  type FenceOrder,
  type NodeCondition,
  type Replica,
  nodeAttribute,
} from "@quorate/replica";

type AttributeChange = Extract<Command, { kind: "attribute" }>;

/** The command as the log gets it. An older program that applies it fences by `stonith-action`. */
export function fenceRequest(
  order: FenceOrder,
  about: Pick<AttributeChange, "atMs" | "requestId" | "node">,
): AttributeChange {
  return { kind: "attribute", ...about, name: FENCE_REQUEST, value: "true", order };
}

/**
 * What is done with the node: what was asked for, else what was planned. A node in standby is not
 * switched on again: it was taken out of service, and somebody may have it open.
 */
export function orderedAction(
  { cib, nodes }: Replica,
  node: NodeName,
  planned: FenceAction,
): FenceAction {
  if (planned === "on") return planned;
  const asked = nodes.get(node)?.order?.action;
  if (asked !== undefined) return asked;
  return parseBoolean(nodeAttribute(cib, node, "standby") ?? "") === true ? "off" : planned;
}

/** Why a request would come to nothing; null: the scheduler will plan the fencing. */
export function whyNotFenced(replica: Replica, node: NodeName): string | null {
  const record = replica.nodes.get(node);
  const absence = record === undefined ? "is no node of the cluster" : ABSENT[record.condition];
  if (absence !== null) return `${node} ${absence}`;
  const { root } = replica.cib;
  if (!isFencingEnabled(root)) return "fencing is disabled (stonith-enabled=false)";
  if (isSelfFencing(root, node)) return null;
  const gap = disabledDevicesGap(replica.cib, node);
  if (gap !== null) return gap;
  const devices = fenceDevices(root);
  if (devices.some((device) => hasDynamicHosts(device)) || devicesFor(node, devices).length > 0)
    return null;
  return `no fence device can switch ${node}: none names it in pcmk_host_list or pcmk_host_map`;
}

const ABSENT: Readonly<Record<NodeCondition, string | null>> = {
  pending: "was never seen",
  member: null,
  lost: null,
  fencing: null,
  fenced: "was fenced and has not joined again: nothing of it runs in the cluster",
  left: "left the cluster and has not joined again: nothing of it runs in the cluster",
};
