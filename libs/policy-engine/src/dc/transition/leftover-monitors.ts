/**
 * Finds the recurring operations of deleted resources that a cleanup has forgotten. The scheduler
 * cannot cancel them, because their history is gone.
 */
import { type Cib, attribute } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import type { OperationResult } from "@quorate/executor";
import {
  type Replica,
  configuredId,
  historyOf,
  isForgottenMonitor,
  nodeState,
  resourceHistory,
  resourceIndex,
} from "@quorate/replica";
import type { CommandBody } from "./executor-link.ts";

export type Cancellation = Extract<CommandBody, { kind: "cancel" }>;

export interface AppliedCleanup {
  readonly resource: ResourceId;
  /** The CIB that the cleanup has found. */
  readonly before: Cib;
}

export function monitorsAfterCleanup(
  replica: Replica,
  node: NodeName,
  { resource: cleaned, before }: AppliedCleanup,
): readonly Cancellation[] {
  const state = nodeState(before, node);
  if (state === null || resourceIndex(replica).topOf.has(configuredId(cleaned))) return [];
  return historyOf(state).flatMap((history) => {
    const resource = attribute(history, "id") ?? "";
    if (configuredId(resource) !== configuredId(cleaned)) return [];
    if (resourceHistory(replica.cib, node, resource) !== null) return [];
    return history.children.flatMap((entry): Cancellation[] => {
      const task = attribute(entry, "operation") ?? "";
      const intervalMs = Number(attribute(entry, "interval"));
      return intervalMs > 0 ? [{ kind: "cancel", resource, task, intervalMs }] : [];
    });
  });
}

/** The node may have missed the cancellation, or the previous DC may not have sent it. */
export function monitorsAtClaim(
  replica: Replica,
  node: NodeName,
  history: readonly OperationResult[],
): readonly Cancellation[] {
  return history
    .filter((result) => isForgottenMonitor(replica, node, result))
    .map(({ operation: { resource, task, intervalMs } }) => ({
      kind: "cancel",
      resource,
      task,
      intervalMs,
    }));
}
