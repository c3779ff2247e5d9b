/**
 * Finds the failures that reach the log in an executor's history, before any report of them. An
 * executor that restarts forgets what it had yet to report, so they are counted at once. A report
 * may still follow, so the node's record lists them.
 */
import { attribute } from "@quorate/cib";
import { type NodeName, UNREPORTED_FAILURES_LEVEL } from "@quorate/core";
import { type OperationResult, isFailure } from "@quorate/executor";
import type { Replica } from "../state/replica.ts";
import { resourceHistory } from "../state/status-section.ts";

/** The oldest entries are dropped. An executor keeps about as many unacknowledged results. */
const COUNTED_MAX = 512;

/**
 * Returns the failures in `history` that the caller must count, and records them as counted. Call
 * before `history` replaces the node's history in the CIB.
 */
export function takeUnreportedFailures(
  replica: Replica,
  node: NodeName,
  history: readonly OperationResult[],
): OperationResult[] {
  const record = replica.nodes.get(node);
  if (record === undefined || replica.featureLevel < UNREPORTED_FAILURES_LEVEL) return [];
  const failures = history.filter(
    (one) => isFailure(one) && isAheadOfLog(replica, node, one) && !isCounted(replica, node, one),
  );
  if (failures.length === 0) return [];
  const counted = [...(record.counted ?? []), ...failures.map(idOf)].slice(-COUNTED_MAX);
  replica.nodes.set(node, { ...record, counted });
  return failures;
}

/** True if the failure was counted when it arrived in a history. */
export function isCounted(replica: Replica, node: NodeName, failure: OperationResult): boolean {
  return replica.nodes.get(node)?.counted?.includes(idOf(failure)) ?? false;
}

/** A resource's results are reported in order, so the log has seen all up to its newest. */
function isAheadOfLog({ cib }: Replica, node: NodeName, result: OperationResult): boolean {
  const entries = resourceHistory(cib, node, result.operation.resource)?.children ?? [];
  return entries.every((entry) => Number(attribute(entry, "call-id")) < result.callId);
}

/** A restarted executor may reuse call ids. */
function idOf({ callId, startedAtMs }: OperationResult): string {
  return `${callId}@${Math.floor(startedAtMs)}`;
}
