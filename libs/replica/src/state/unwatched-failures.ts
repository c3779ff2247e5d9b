/**
 * The monitors of an unmanaged resource go on, and fail while an administrator works on it. If the
 * probe at the end of that period finds the resource healthy, those failures end: `on-fail` and
 * `migration-threshold` must not act on them. Source: docs/adr/0044-unverified-states.md.
 */
import { attribute } from "@quorate/cib";
import { ENDED_FAILURES_LEVEL, type NodeName } from "@quorate/core";
import { type OperationResult, isFailure, isRecheck } from "@quorate/executor";
import { OCF_EXIT } from "@quorate/ocf";
import { withCleanupMarks } from "./cleaned-history.ts";
import { failedResource, isRecovered } from "./failed-monitors.ts";
import { forgetFailures, streakKey } from "./failure-streaks.ts";
import type { Replica } from "./replica.ts";
import {
  changeNodeState,
  changeResourceHistory,
  lastFailureOf,
  resourceHistory,
  transientAttributes,
  withTransientAttributes,
} from "./status-section.ts";

/** Call when the history has these results: a single one, or all that an executor remembers. */
export function endUnwatchedFailures(
  replica: Replica,
  node: NodeName,
  results: readonly OperationResult[],
): void {
  if (replica.featureLevel < ENDED_FAILURES_LEVEL) return;
  for (const probe of results.filter(isHealthyRecheck)) {
    const { resource } = probe.operation;
    const hasFailedSince = results.some(
      (one) =>
        one.operation.resource === resource &&
        isFailure(one) &&
        one.rcChangedAtMs > probe.startedAtMs,
    );
    if (!hasFailedSince) endMonitorFailures(replica, node, probe);
  }
}

function isHealthyRecheck({ operation, status, rc }: OperationResult): boolean {
  return (
    isRecheck(operation) && status === "done" && (rc === OCF_EXIT.ok || rc === OCF_EXIT.promoted)
  );
}

/**
 * A failure that a restart has followed is not of that period, and keeps its fail count. After a
 * claim, only the streak shows a failure from which the monitor has recovered.
 */
function endMonitorFailures(replica: Replica, node: NodeName, probe: OperationResult): void {
  const { resource } = probe.operation;
  const history = resourceHistory(replica.cib, node, resource);
  if (history === null) return;
  const failure = lastFailureOf(history);
  const streak = replica.failureRows.get(streakKey({ resource, node }));
  const isOpen =
    failure === null
      ? streak?.startedAtMs === null && streak.failedAtMs <= probe.startedAtMs
      : attribute(failure, "interval") !== "0" && !isRecovered(history, failure);
  if (!isOpen) return;
  // The executor may still have the failure, and report it whenever it is claimed
  const ended = failure === null ? [] : [{ ...history, children: [failure] }];
  replica.nodes.set(node, withCleanupMarks(replica.nodes.get(node)!, ended, replica.featureLevel));
  forgetFailures(replica, (id) => id === resource, node);
  const children = history.children.filter((entry) => entry !== failure);
  const isEnded = (name: string): boolean =>
    failedResource(name) === resource && !name.endsWith("_0");
  replica.cib = changeNodeState(replica.cib, node, (state) =>
    withTransientAttributes(
      changeResourceHistory(state, resource, () => ({ ...history, children })),
      new Map([...transientAttributes(state)].filter(([name]) => !isEnded(name))),
    ),
  );
}
