/**
 * Removes a failed start or probe from the history once its fail count is cleared. The entry alone
 * would keep the resource stopped: "not configured" bans it from all nodes, and "not installed" or
 * "invalid parameter" from one. The entry stays until the resource has been stopped, because that
 * stop is still needed.
 */
import { type XmlElement, attribute } from "@quorate/cib";
import {
  CLEARED_FAILURE_LEVEL,
  type NodeName,
  type ResourceId,
  UNVERIFIED_LEVEL,
} from "@quorate/core";
import { withCleanupMarks } from "./cleaned-history.ts";
import { hasFailCount, isRecovered } from "./failed-monitors.ts";
import type { Replica } from "./replica.ts";
import {
  changeNodeState,
  changeResourceHistory,
  lastFailureOf,
  nodeState,
  resourceHistory,
} from "./status-section.ts";

const CLEARABLE: ReadonlySet<string | null> = new Set(["start_0", "monitor_0"]);

/** Call after every change of the resource's history or fail count on the node. */
export function forgetClearedFailure(replica: Replica, node: NodeName, resource: ResourceId): void {
  if (replica.featureLevel < CLEARED_FAILURE_LEVEL) return;
  const [record, state] = [replica.nodes.get(node), nodeState(replica.cib, node)];
  const history = resourceHistory(replica.cib, node, resource);
  const failure = history === null ? null : lastFailureOf(history);
  if (record === undefined || state === null || history === null || failure === null) return;
  const key = `${attribute(failure, "operation")}_${attribute(failure, "interval")}`;
  // The probe after a rejoin replaces the stop
  const isAbsent = replica.featureLevel >= UNVERIFIED_LEVEL && isProbedAbsent(history);
  const isOver = isAbsent || isRecovered(history, failure);
  if (!CLEARABLE.has(key) || !isOver || hasFailCount(state, resource)) return;
  // The executor still has the failure, and reports it whenever it is claimed
  replica.nodes.set(
    node,
    withCleanupMarks(record, [{ ...history, children: [failure] }], replica.featureLevel),
  );
  const children = history.children.filter((entry) => entry !== failure);
  replica.cib = changeNodeState(replica.cib, node, (before) =>
    changeResourceHistory(before, resource, () => ({ ...history, children })),
  );
}

function isProbedAbsent({ children }: XmlElement): boolean {
  return children.some(
    ({ attributes: { operation, interval, "rc-code": rc } }) =>
      operation === "monitor" && interval === "0" && rc === "7",
  );
}
