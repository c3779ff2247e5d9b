/**
 * Expires old failures and plans the clearing of their fail counts (see
 * libs/scheduler/rules/1-state.md F7).
 */
import { fenceAction } from "../../actions/fence-action.ts";
import { requestAction } from "../../actions/find-or-create-action.ts";
import { ORDER, setExtraMeta } from "../../model/action.ts";
import { isAddressedByHost } from "../../model/bundle.ts";
import type { Cluster } from "../../model/cluster.ts";
import { noteRecheck } from "../../model/cluster.ts";
import type { Node, Resource } from "../../model/working-types.ts";
import { attach } from "../../order/add-ordering.ts";
import { compareDigests } from "./digests.ts";
import { effectiveFailCount, rawFailCount } from "./fail-counts.ts";
import { isProbe } from "./history-entry.ts";
import type { HistoryEntry } from "./history-entry.ts";
import type { Replay } from "./replay-state.ts";

/**
 * Probe exit codes that report the resource's state instead of an error. A probe result with one of
 * these codes never expires.
 */
const NON_EXPIRING: ReadonlySet<number> = new Set([0, 7, 8, 190, 191]);

/** True if the entry is an expired failure. Also plans the clearing of obsolete fail counts. */
export function checkExpiry(replay: Replay, entry: HistoryEntry): boolean {
  const { cluster, resource, node } = replay;
  const isLastFailure = entry.id.endsWith("_last_failure_0");
  let expired = false,
    clear: string | null = null;
  withdrawTimeoutIfBlocked(replay, entry);
  if (resource.failureTimeoutMs > 0 && entry.changedAt !== null) {
    const timeout = resource.failureTimeoutMs / 1000;
    expired = cluster.nowMs / 1000 >= entry.changedAt + timeout && !awaitsFencing(replay, entry);
    const effective = effectiveFailCount(cluster, resource, node);
    if (effective.count > 0 && effective.last > 0)
      noteRecheck(cluster, (effective.last + timeout + 1) * 1000);
    // The entry is dated by the node's clock, which may be ahead of the one that dated the count
    else if (!expired && isLastFailure) noteRecheck(cluster, (entry.changedAt + timeout) * 1000);
    if (expired && rawFailCount(cluster, resource, node).count > 0) {
      if (effective.count === 0) clear = "it expired";
      else expired = false;
    } else if (expired && isLastFailure && resource.reconnectMs > 0) {
      clear = "reconnect interval is set";
    }
  }
  if (
    !expired &&
    isLastFailure &&
    (entry.task === "start" || entry.task === "monitor") &&
    clear === null
  ) {
    if (isAddressedByHost(resource)) cluster.deferred.push(() => clearIfChanged(replay, entry));
    else if (haveChanged(replay, entry)) clear = PARAMETERS_CHANGED;
  }
  if (clear !== null) clearFailCount(cluster, resource, node, clear);
  return expired && !(isProbe(entry) && NON_EXPIRING.has(entry.rc));
}

const PARAMETERS_CHANGED = "resource parameters have changed";

function haveChanged({ cluster, resource, node }: Replay, entry: HistoryEntry): boolean {
  const verdict = compareDigests(cluster, resource, node, entry, true);
  return verdict !== "same" && verdict !== "unknown";
}

function clearIfChanged(replay: Replay, entry: HistoryEntry): void {
  if (haveChanged(replay, entry))
    clearFailCount(replay.cluster, replay.resource, replay.node, PARAMETERS_CHANGED);
}

/**
 * True if the entry is the monitor of a remote connection that has a reconnect interval, and the
 * remote node has not been fenced yet. The failure must not expire before the node is fenced.
 */
function awaitsFencing({ cluster, resource }: Replay, entry: HistoryEntry): boolean {
  return (
    cluster.options.fencingEnabled &&
    resource.reconnectMs > 0 &&
    resource.remoteNode !== null &&
    !resource.remoteNode.fenced &&
    entry.task === "monitor" &&
    entry.intervalMs > 0
  );
}

/**
 * Disables the resource's failure-timeout after a failure with on-fail=block. A clone instance that
 * appears in the history with a number (`db:1`) keeps its timeout. This matches Pacemaker, which
 * looks for configured operations under the numbered name and finds none.
 */
function withdrawTimeoutIfBlocked({ resource, node, cluster }: Replay, entry: HistoryEntry): void {
  if (
    (resource.historyName ?? resource.id) !== resource.configId ||
    resource.failureTimeoutMs === 0 ||
    rawFailCount(cluster, resource, node).count === 0
  )
    return;
  const failed = entry.id.endsWith("_last_failure_0") || entry.rc !== entry.targetRc;
  const blocks = resource.operations.some(
    (operation) =>
      operation.element.attributes["on-fail"] === "block" &&
      operation.name === entry.task &&
      operation.intervalMs === entry.intervalMs,
  );
  if (failed && blocks) resource.failureTimeoutMs = 0;
}

export function clearFailCount(
  cluster: Cluster,
  resource: Resource,
  node: Node,
  reason: string,
): void {
  const action = requestAction(cluster, {
    resource,
    task: "clear_failcount",
    node,
    optional: false,
  });
  setExtraMeta(action, "op_no_wait", "true");
  action.reason ??= reason;
  // Reconnect only after the remote node has been fenced.
  if (resource.reconnectMs > 0 && resource.remoteNode !== null && cluster.options.fencingEnabled) {
    attach(
      fenceAction(cluster, resource.remoteNode, cluster.options.fencingAction),
      action,
      ORDER.impliesThen,
    );
  }
}
