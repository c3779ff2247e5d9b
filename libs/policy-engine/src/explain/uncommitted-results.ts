/**
 * Adds locally observed operation results to a CIB, since those results may never reach the log.
 */
import { type Cib, attribute } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import type { OperationResult } from "@quorate/executor";
import { changeNodeState, changeResourceHistory, recordResult } from "@quorate/replica";

/**
 * Returns the CIB with the results added. A result is skipped if the CIB already has an equal or
 * newer result for the same resource.
 */
export function withResults(cib: Cib, node: NodeName, results: Iterable<OperationResult>): Cib {
  const all = [...results];
  if (all.length === 0) return cib;
  return changeNodeState(cib, node, (state) =>
    all.reduce((known, result) => {
      const { resource } = result.operation;
      return changeResourceHistory(known, resource, (history) => {
        const callIds = (history?.children ?? []).map((op) => attribute(op, "call-id") ?? "0");
        const newest = Math.max(0, ...callIds.map(Number));
        return newest >= result.callId ? history : recordResult(history, result);
      });
    }, state),
  );
}
