/**
 * A node that has left cleanly may still run the resources that were unmanaged at the time. The
 * scheduler leaves such a node alone. It is fenced only on request, or once its device reports that
 * it is off. Source: docs/operations.md, "Maintenance".
 */
import { type Cib, withAttribute } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import {
  type Command,
  type NodeRecord,
  type Replica,
  allHolders,
  asLost,
  changeNodeState,
  configuredId,
  nodeState,
  transientAttribute,
} from "@quorate/replica";
import { FENCE_DUE } from "@quorate/scheduler";
import { withoutLeaveRequest } from "./leave-request.ts";

type AttributeChange = Extract<Command, { kind: "attribute" }>;

/**
 * Asks for the fencing of a stopped node, which `terminate` cannot do. The value is the time at
 * which the node left, and then the reason. So the request ends when the node rejoins.
 */
const FENCE_STOPPED = "#fence-stopped";

/** Shows the scheduler a stopped node as lost if it is to be fenced, or its fencing has begun. */
export function withStoppedNodes(cib: Cib, { nodes }: Pick<Replica, "nodes">): Cib {
  return [...nodes].reduce((document, [node, record]) => {
    const reason = fenceReasonOf(cib, node, record);
    if (reason === null) return document;
    return changeNodeState(document, node, (state) =>
      withAttribute(withoutLeaveRequest(asLost(state, reason)), FENCE_DUE, "true"),
    );
  }, cib);
}

/** Returns the command that gets a stopped node fenced, or null if the node is not stopped. */
export function stoppedNodeFencing(
  { nodes }: Pick<Replica, "nodes">,
  reason: string,
  about: Pick<AttributeChange, "atMs" | "requestId" | "node">,
): AttributeChange | null {
  const record = nodes.get(about.node);
  if (record?.condition !== "left") return null;
  return { kind: "attribute", ...about, name: FENCE_STOPPED, value: `${record.sinceMs} ${reason}` };
}

/**
 * Returns the primitives that the ledger lists on a stopped node, sorted. Empty for other nodes.
 */
export function leftRunning(
  { nodes, ledger }: Pick<Replica, "nodes" | "ledger">,
  node: NodeName,
): readonly ResourceId[] {
  if (nodes.get(node)?.condition !== "left") return [];
  const held = allHolders(ledger).filter((one) => one.node === node);
  return [...new Set(held.map(({ resource }) => configuredId(resource)))].toSorted();
}

function fenceReasonOf(cib: Cib, node: NodeName, record: NodeRecord): string | null {
  if (record.condition !== "left" && record.condition !== "fencing") return null;
  const { in_ccm: isInView, expected } = nodeState(cib, node)?.attributes ?? {};
  if (isInView !== "false" || expected !== "down") return null;
  const [since, ...words] = transientAttribute(cib, node, FENCE_STOPPED)?.split(" ") ?? [];
  // After the intent, this boot can never rejoin
  if (record.condition === "fencing") return words.join(" ") || "its fencing has begun";
  return since === String(record.sinceMs) ? words.join(" ") : null;
}
