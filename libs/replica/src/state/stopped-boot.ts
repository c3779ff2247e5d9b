/**
 * A request to leave holds for one boot, and the admission of another boot clears it. A node that
 * has rebooted outside the view has a boot that the log does not know, so the request names it.
 */
import { CLUSTER_STOP_LEVEL } from "@quorate/core";
import { isFencingEnabled } from "@quorate/fencing-gateway";
import type { Command } from "./command.ts";
import { hasFenceIntent } from "./fence-intents.ts";
import { releaseNode } from "./ledger-updates.ts";
import { type Replica, newNodeRecord } from "./replica.ts";
import { withLocksOf } from "./shutdown-locks.ts";
import { changeNodeState, clearHistory, setNodeStatus } from "./status-section.ts";

/** Records the named boot as one that has left, unless the previous boot is still accounted for. */
export function recordStoppedBoot(
  replica: Replica,
  { node, bootId, atMs }: Extract<Command, { kind: "attribute" }>,
): void {
  const record = replica.nodes.get(node);
  if (bootId === undefined || record === undefined || record.bootId === bootId) return;
  const { featureLevel, cib } = replica;
  if (featureLevel < CLUSTER_STOP_LEVEL || hasFenceIntent(replica, { node, bootId })) return;
  const { condition, isCutOff } = record;
  const isWrittenOff = condition === "lost" && !isFencingEnabled(cib.root);
  const isOver = condition === "left" || condition === "fenced" || isWrittenOff;
  if (!isOver || isCutOff === true || record.bootId === null) return;
  const left = { condition: "left", bootId, reason: "it was stopped", sinceMs: atMs } as const;
  replica.nodes.set(node, { ...newNodeRecord(), ...left });
  releaseNode(replica, node);
  replica.cib = changeNodeState(cib, node, (state) =>
    setNodeStatus(withLocksOf(state, clearHistory(state), featureLevel), "down"),
  );
}
