/**
 * Asks the holder ledger whether a node may be removed or replaced. Either change makes the cluster
 * forget the machine, and start its resources elsewhere. Source: docs/adr/0022.
 */
import { clusterValue } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import type { Replica } from "@quorate/replica";
import { whyNotFenced } from "../fence-state/manual-fencing.ts";
import { leftRunning } from "../node-state/stopped-nodes.ts";

const NAMED_MAX = 5;

/** True if the node was fenced, or has left with no resource running. */
export function holdsNothing(replica: Pick<Replica, "nodes" | "ledger">, node: NodeName): boolean {
  const condition = replica.nodes.get(node)?.condition;
  return (
    condition === "fenced" || (condition === "left" && leftRunning(replica, node).length === 0)
  );
}

/** Says what the node may hold, and lists only the steps that work in its condition. */
export function mayHoldText(replica: Replica, node: NodeName): string {
  const condition = replica.nodes.get(node)?.condition;
  // In maintenance mode, only a stopped node is fenced
  const isPlanned = condition === "left" || !clusterValue(replica.cib, "maintenance-mode");
  const canFence = isPlanned && whyNotFenced(replica, node) === null;
  const fence = `quorate fence node ${node} --off`;
  if (condition === "member") {
    const other = canFence ? `, or power it off (${fence})` : "";
    return `${node} may still run resources. Stop it first (quorate node stop ${node})${other}`;
  }
  const confirm = `quorate fence confirm ${node}`;
  const off = canFence
    ? `Power it off (${fence}). If you have checked that it is off, run: ${confirm}`
    : `Power it off, then run: ${confirm}`;
  const held = leftRunning(replica, node);
  if (held.length === 0) return `${node} may still run resources. ${off}`;
  const more = held.length > NAMED_MAX ? ` and ${held.length - NAMED_MAX} more` : "";
  return (
    `${node} was stopped, but may still run ${held.slice(0, NAMED_MAX).join(", ")}${more}. ` +
    `${off}. To keep it on, run \`quorate node start ${node}\`, end the maintenance, and stop ` +
    "the node again"
  );
}
