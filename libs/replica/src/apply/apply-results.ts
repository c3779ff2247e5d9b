/**
 * Applies the log commands for operation results, fail counts and transient attributes.
 */
import { attribute, failCountAfter, parseScore } from "@quorate/cib";
import {
  DOCUMENTS_LEVEL,
  type EventFacts,
  FAILURE_COUNTING_LEVEL,
  type NodeName,
  INCREMENT_LEVEL,
  MONITOR_FAILURE_LEVEL,
  OUTAGE_EVENTS_LEVEL,
  type ResourceId,
  type WallMs,
} from "@quorate/core";
import {
  type OperationResult,
  isFailure,
  isRetry,
  isOrderedWithoutQuorum,
} from "@quorate/executor";
import { isFailureAtLevel } from "../state/failure-at-level.ts";
import { hasFailedStart, isActiveOn } from "../state/resource-activity.ts";
import { attributeEvents } from "../events/attribute-events.ts";
import { isForgottenMonitor } from "../state/cleaned-history.ts";
import { forgetClearedFailure } from "../state/cleared-failures.ts";
import type { Command } from "../state/command.ts";
import { noteDeadDisks } from "../state/dead-disks.ts";
import { type EventDraft, draft } from "../state/event-draft.ts";
import {
  failedResource,
  hasFailCount,
  withFailedMonitor,
  withoutRecoveredFailures,
} from "../state/failed-monitors.ts";
import { endRetriedFailures, noteFailedStart } from "../state/failed-starts.ts";
import { applyFenceRequest } from "../state/fence-request.ts";
import { recordLedgerResult } from "../state/ledger-updates.ts";
import { dropRecurring, isStateless, recordResult } from "../state/operation-history.ts";
import type { Applied, Displaced, Replica } from "../state/replica.ts";
import { configuredId, resourceIndex } from "../state/resource-index.ts";
import { withLockAfter } from "../state/shutdown-locks.ts";
import { noteResult } from "../state/failure-streaks.ts";
import {
  changeNodeState,
  changeResourceHistory,
  nodeState,
  transientAttribute,
  transientAttributes,
  withTransientAttributes,
} from "../state/status-section.ts";
import { recordStoppedBoot } from "../state/stopped-boot.ts";
import { endUnwatchedFailures } from "../state/unwatched-failures.ts";
import { isCounted } from "./unreported-failures.ts";

export function applyResults(
  replica: Replica,
  command: Extract<Command, { kind: "results" }>,
): Applied {
  const record = replica.nodes.get(command.node);
  if (record === undefined || record.session !== command.session) {
    return {
      events: [],
      error: {
        code: "QUORATE_UNSAFE",
        message: `the results from ${command.node} come from an executor process that has been replaced`,
      },
    };
  }
  if (command.reportSequence <= record.reportSequence) return { events: [], error: null };
  const fresh = command.results.slice(
    -Math.min(command.results.length, command.reportSequence - record.reportSequence),
  );
  replica.nodes.set(command.node, { ...record, reportSequence: command.reportSequence });
  const events = fresh.flatMap((result) =>
    applyResult(replica, command.node, result, command.atMs),
  );
  return { events, error: null };
}

function applyResult(
  replica: Replica,
  node: NodeName,
  result: OperationResult,
  atMs: WallMs,
): EventDraft[] {
  const { resource, task, intervalMs } = result.operation;
  noteDeadDisks(replica, node, result);
  if (result.status !== "cancelled" && isForgottenMonitor(replica, node, result)) return [];
  recordLedgerResult(replica, node, result);
  if (result.status === "cancelled") {
    if (intervalMs > 0)
      replica.cib = changeNodeState(replica.cib, node, (state) =>
        changeResourceHistory(state, resource, (history) =>
          history === null ? null : dropRecurring(history, task, intervalMs),
        ),
      );
    return [];
  }
  if (isStateless(result)) {
    return isFailure(result)
      ? [failureEvent(replica, node, result, { severity: "warning", atMs })]
      : [];
  }
  const keepsFailure = replica.featureLevel >= MONITOR_FAILURE_LEVEL;
  replica.cib = changeNodeState(replica.cib, node, (state) =>
    changeResourceHistory(state, resource, (history) =>
      withFailedMonitor(
        withLockAfter(
          recordResult(history, result, replica.featureLevel),
          result,
          replica.featureLevel,
        ),
        keepsFailure && hasFailCount(state, resource) ? history : null,
      ),
    ),
  );
  const failed = isFailureAtLevel(result, replica.featureLevel);
  if (failed && isCounted(replica, node, result)) return [];
  noteResult(replica, result, { node, atMs, failed });
  if (failed) return [countFailure(replica, node, result, atMs)];
  forgetClearedFailure(replica, node, resource);
  endUnwatchedFailures(replica, node, [result]);
  endRetriedFailures(replica, { node, atMs }, [result]);
  const events: EventDraft[] = [];
  const past: Readonly<
    Record<string, "started" | "stopped" | "promoted" | "demoted" | "migrated">
  > = {
    start: "started",
    stop: "stopped",
    promote: "promoted",
    demote: "demoted",
    migrate_from: "migrated",
  };
  const word = past[task];
  if (word !== undefined) {
    const event = draft(`resource.${word}`, "info", atMs, `${resource} ${word} on ${node}`, {
      node,
      resource,
      data: { execMs: String(result.execMs) },
    });
    const isExplained =
      replica.featureLevel >= OUTAGE_EVENTS_LEVEL && isOrderedWithoutQuorum(result);
    events.push(isExplained ? asWithoutQuorum(event, result) : event);
  }
  if (task === "start") events.push(...completeFailover(replica, resource, { node, atMs }));
  return events;
}

/**
 * Adjusts the event for an operation that ran without quorum. The operation's result reaches the
 * log only after quorum has returned, long after the operation ended.
 */
function asWithoutQuorum(event: EventDraft, { startedAtMs, execMs }: OperationResult): EventDraft {
  return {
    ...event,
    atMs: startedAtMs + execMs,
    message: `${event.message} because the node had no quorum (no-quorum-policy)`,
    data: { ...event.data, reason: "no-quorum" },
  };
}

/**
 * Counts a failure in the transient attribute `fail-count-RSC#TASK_INTERVAL`, as Pacemaker does.
 * Each instance of a unique clone has its own count.
 */
export function countFailure(
  replica: Replica,
  node: NodeName,
  result: OperationResult,
  atMs: WallMs,
): EventDraft {
  const { resource, task, intervalMs, meta } = result.operation;
  const key = `${resource}#${task}_${intervalMs}`;
  // The count of a failed start or stop is infinite, and would ban the resource from the node
  const isIgnored =
    replica.featureLevel >= FAILURE_COUNTING_LEVEL &&
    intervalMs === 0 &&
    meta["on_fail"] === "ignore";
  replica.cib = changeNodeState(replica.cib, node, (state) => {
    const values = new Map(transientAttributes(state));
    const count = failCountAfter(replica.cib, task, values.get(`fail-count-${key}`) ?? null);
    if (!isIgnored) values.set(`fail-count-${key}`, count);
    values.set(`last-failure-${key}`, String(Math.floor(atMs / 1000)));
    return withTransientAttributes(state, values);
  });
  noteFailedStart(replica, { node, atMs }, result);
  // The outage has its alarm already, and an hour of retries must not fill a mailbox
  const isRepeated = task === "start" && isRetry(result.operation);
  return failureEvent(replica, node, result, { severity: isRepeated ? "info" : "error", atMs });
}

function failureEvent(
  { featureLevel }: Replica,
  node: NodeName,
  result: OperationResult,
  { severity, atMs }: { readonly severity: EventDraft["severity"]; readonly atMs: WallMs },
): EventDraft {
  const { rc, status, exitReason, execMs } = result;
  const { resource, task, intervalMs, targetRc } = result.operation;
  const message = `${task} of ${resource} on ${node} ${failureText(result)}`;
  const data = { task, intervalMs: String(intervalMs), rc: String(rc), status, exitReason };
  const all = { ...data, targetRc: String(targetRc), execMs: String(execMs) };
  const event = draft("resource.failed", severity, atMs, message, { node, resource, data: all });
  // below this feature level, the event must be identical to the event that older versions raise
  return featureLevel < DOCUMENTS_LEVEL ? { ...event, data } : event;
}

function failureText({ status, execMs, rc, exitReason }: OperationResult): string {
  const why = exitReason === "" ? "" : `: ${exitReason}`;
  if (status === "timeout") return `timed out after ${execMs} ms${why}`;
  return status === "lost"
    ? `was interrupted by a restart of the executor${why}`
    : `failed (rc ${rc})${why}`;
}

/**
 * Raises the failover event once all members of a group that ran on a lost node are running
 * together on one node again.
 */
function completeFailover(
  replica: Replica,
  resource: ResourceId,
  { node, atMs }: { node: NodeName; atMs: WallMs },
): EventDraft[] {
  const index = resourceIndex(replica);
  const top = index.topOf.get(configuredId(resource));
  const displaced = top === undefined ? undefined : replica.displaced.get(top);
  if (top === undefined || displaced === undefined) return [];
  const everything = index.primitivesOf.get(top) ?? [];
  const runs = (primitive: ResourceId): boolean =>
    isActiveOn(replica.cib, primitive, node) && !hasFailedStart(replica.cib, [primitive], node);
  if (!everything.every(runs)) return [];
  replica.displaced.delete(top);
  const elapsedMs = atMs - displaced.sinceMs;
  const message = `${top} runs on ${node} again, ${elapsedMs} ms after ${displaced.from} was declared lost`;
  return [
    draft("group.failover-completed", "warning", atMs, message, {
      node,
      resource: top,
      data: {
        from: displaced.from,
        to: node,
        elapsedMs: String(elapsedMs),
        ...phasesOf(replica, displaced, atMs),
      },
    }),
  ];
}

type Phases = Pick<
  EventFacts<"group.failover-completed">,
  "cause" | "silentMs" | "fencingMs" | "startMs"
>;

/** Returns the cause of the failover and the duration of each phase. */
function phasesOf({ fences, nodes }: Replica, displaced: Displaced, atMs: WallMs): Phases {
  const { from, sinceMs, silentMs } = displaced;
  const done = fences.findLast(
    ({ target, outcome, action }) => target === from && outcome === "succeeded" && action !== "on",
  );
  const offAtMs = Math.max(sinceMs, done?.endedAtMs ?? sinceMs);
  const isOfThisLoss = offAtMs > sinceMs;
  return {
    cause: (isOfThisLoss ? done?.reason : undefined) ?? nodes.get(from)?.reason ?? "",
    silentMs: silentMs === undefined ? "" : String(silentMs),
    fencingMs: String(offAtMs - sinceMs),
    startMs: String(atMs - offAtMs),
  };
}

export function setTransientAttribute(
  replica: Replica,
  command: Extract<Command, { kind: "attribute" }>,
): Applied {
  if (!replica.nodes.has(command.node))
    return { events: [], error: { code: "QUORATE_NOT_FOUND", message: `no node ${command.node}` } };
  const state = nodeState(replica.cib, command.node);
  if (state === null || attribute(state, "in_ccm") === null)
    return {
      events: [],
      error: { code: "QUORATE_NOT_FOUND", message: `${command.node} was never seen` },
    };
  if (isOutdatedSum(replica, command)) {
    const message = `another client has changed ${command.name} of ${command.node} meanwhile`;
    return { events: [], error: { code: "QUORATE_CIB_STALE", message } };
  }
  recordStoppedBoot(replica, command);
  const previous = transientAttribute(replica.cib, command.node, command.name);
  replica.cib = changeNodeState(replica.cib, command.node, (before) => {
    const values = new Map(transientAttributes(before));
    if (command.value === null) values.delete(command.name);
    else values.set(command.name, command.value);
    const after = withTransientAttributes(before, values);
    return replica.featureLevel >= MONITOR_FAILURE_LEVEL && command.name.startsWith("fail-count-")
      ? withoutRecoveredFailures(after, (resource) => hasFailCount(after, resource))
      : after;
  });
  const failed = failedResource(command.name);
  if (failed !== null) forgetClearedFailure(replica, command.node, failed);
  applyFenceRequest(replica, command);
  return {
    events: previous === command.value ? [] : attributeEvents(replica, command, previous),
    error: null,
  };
}

function isOutdatedSum(
  { cib, featureLevel }: Replica,
  { node, name, expectedScore }: Extract<Command, { kind: "attribute" }>,
): boolean {
  if (featureLevel < INCREMENT_LEVEL || expectedScore === undefined) return false;
  return parseScore(transientAttribute(cib, node, name)) !== expectedScore;
}
