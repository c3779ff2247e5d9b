/** Renders failed operations, fencing history and fail counts. */
import { scoreText } from "@quorate/cib";
import { ocfExitName } from "@quorate/ocf";
import type { FailCountStatus, FailedOperationStatus, FenceRecord } from "@quorate/wire";
import { type TimeText, bullet, spanText } from "@quorate/terminal";

/**
 * Returns lines such as `rsc 10s-interval monitor on node2 returned 'not running' at ... after
 * 12ms`.
 */
export function renderFailedOperations(
  failed: readonly FailedOperationStatus[],
  time: TimeText,
  depth = 1,
): string[] {
  return failed.flatMap((operation) => {
    const task =
      operation.intervalMs > 0
        ? `${spanText(operation.intervalMs)}-interval ${operation.task}`
        : operation.task;
    const reason = operation.exitReason === "" ? "" : ` (${operation.exitReason})`;
    const outcome = ["complete", "error", ""].includes(operation.status)
      ? `returned '${ocfExitName(operation.rc)}'${reason}`
      : `could not be executed (${operation.status}${operation.exitReason === "" ? "" : `: ${operation.exitReason}`})`;
    const at = operation.atMs === null ? "" : ` at ${time(operation.atMs)}`;
    const took =
      operation.execMs === null || operation.execMs === 0
        ? ""
        : ` after ${spanText(operation.execMs)}`;
    return bullet(
      depth,
      `${operation.resource} ${task} on ${operation.node} ${outcome}${at}${took}`,
    );
  });
}

/**
 * Renders fencing records in the given order. Each record shows why the node was fenced. A record
 * of a fencing that did not succeed also shows the fence devices' responses.
 */
export function renderFenceRecords(records: readonly FenceRecord[], time: TimeText): string[] {
  return records.flatMap((record) => {
    const by = record.outcome === "confirmed" ? ["confirmed by an administrator"] : [];
    const facts = [
      ...by,
      ...(record.isIsolated === true ? ["isolated only"] : []),
      ...(record.device === null ? [] : [`device=${record.device}`]),
      ...(record.gateway === null ? [] : [`delegate=${record.gateway}`]),
      record.endedAtMs === null
        ? `since='${time(record.startedAtMs)}'`
        : `completed='${time(record.endedAtMs)}' after ${spanText(record.endedAtMs - record.startedAtMs)}`,
    ];
    return [
      ...bullet(
        1,
        `${record.action} of ${record.target} ${outcomeWord(record)}: ${facts.join(", ")}`,
      ),
      ...(record.reason === "" ? [] : bullet(2, `reason: ${record.reason}`)),
      ...(record.detail === "" || record.outcome === "succeeded" ? [] : bullet(2, record.detail)),
    ];
  });
}

function outcomeWord({ outcome }: FenceRecord): string {
  switch (outcome) {
    case "succeeded":
      return "successful";
    case "unknown":
      return "not verified (it counts as failed)";
    case "pending":
    case "failed":
    case "confirmed":
      return outcome;
  }
}

/** Renders fail counts grouped by node, sorted by node name. */
export function renderFailCounts(
  counts: readonly FailCountStatus[],
  time: TimeText,
  depth = 1,
): string[] {
  const nodes = [...new Set(counts.map(({ node }) => node))].sort((a, b) => (a < b ? -1 : 1));
  return nodes.flatMap((node) => [
    ...bullet(depth, `Node: ${node}:`),
    ...counts
      .filter((count) => count.node === node)
      .flatMap((count) => {
        const last =
          count.lastFailureMs === null ? "" : ` last-failure='${time(count.lastFailureMs)}'`;
        const threshold = ` migration-threshold=${scoreText(count.migrationThreshold)}`;
        return bullet(
          depth + 1,
          `${count.resource}:${threshold} fail-count=${scoreText(count.count)}${last}`,
        );
      }),
  ]);
}
