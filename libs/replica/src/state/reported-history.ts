/** Builds the operation history of a node that rejoins, or whose executor a DC has claimed. */
import { type XmlElement, attribute } from "@quorate/cib";
import { type NodeName, type ResourceId, UNVERIFIED_LEVEL } from "@quorate/core";
import type { OperationResult } from "@quorate/executor";
import { withCleanupMarks } from "./cleaned-history.ts";
import { markLocally } from "./local-marks.ts";
import { recordResult } from "./operation-history.ts";
import type { Replica } from "./replica.ts";
import {
  changeNodeState,
  historyOf,
  lastFailureOf,
  nodeState,
  withHistory,
} from "./status-section.ts";
import {
  asUnverified,
  isAfterMark,
  mayBeActive,
  withoutFailures,
  withoutRecurring,
} from "./unverified-history.ts";

/**
 * Converts an executor's results to `lrm_resource` elements. The executor does not know which
 * probes are due, so the histories in `unverified` stand, and only newer results are added to them.
 */
export function historiesOf(
  results: readonly OperationResult[],
  featureLevel: number,
  unverified: readonly XmlElement[] = [],
): readonly XmlElement[] {
  const marked = new Map<ResourceId | null, XmlElement>(
    unverified.map((history) => [attribute(history, "id"), withoutRecurring(history)]),
  );
  const histories = new Map(marked);
  for (const result of results.toSorted((a, b) => a.callId - b.callId)) {
    const { resource, intervalMs } = result.operation;
    const known = marked.get(resource);
    if (known !== undefined && intervalMs === 0 && !isAfterMark(known, result)) continue;
    histories.set(resource, recordResult(histories.get(resource) ?? null, result, featureLevel));
  }
  return [...histories.values()].filter(({ children }) => children.length > 0);
}

/**
 * Makes every probe due on a node that had left, because nothing has watched its resources. A
 * stopped resource keeps its failure, which explains its fail count. An active one cannot: the
 * probe replaces the start that shows the recovery.
 */
export function markRejoined(replica: Replica, node: NodeName): void {
  const { featureLevel, nodes } = replica;
  const histories = historyOf(nodeState(replica.cib, node)!);
  const active = new Set(histories.filter(mayBeActive));
  if (featureLevel < UNVERIFIED_LEVEL) {
    const due = histories.filter((one) => !active.has(one) || lastFailureOf(one) === null);
    return markLocally(replica, node, due.map(asUnverified));
  }
  nodes.set(node, withCleanupMarks(nodes.get(node)!, [...active], featureLevel));
  const marked = histories.map((one) => asUnverified(active.has(one) ? withoutFailures(one) : one));
  replica.cib = changeNodeState(replica.cib, node, (state) => withHistory(state, marked));
}
