/**
 * Remembers the failed starts and promotions from which the planner times its retries, and ends a
 * failure when its retry has succeeded. Source: docs/adr/0054-retries.md.
 */
import { attribute } from "@quorate/cib";
import { type NodeName, RETRY_LEVEL, type ResourceId, type WallMs } from "@quorate/core";
import { type OperationResult, isRetry, startFailureOf } from "@quorate/executor";
import { OCF_EXIT } from "@quorate/ocf";
import { withCleanupMarks } from "./cleaned-history.ts";
import { STARTING_TASKS, forgetFailures } from "./failure-streaks.ts";
import type { FailedStart, FailedStarts, Place } from "./ledger-notes.ts";
import type { Replica } from "./replica.ts";
import { configuredId, resourceIndex } from "./resource-index.ts";
import {
  changeNodeState,
  changeResourceHistory,
  lastFailureOf,
  resourceHistory,
  transientAttribute,
  transientAttributes,
  withTransientAttributes,
} from "./status-section.ts";

/** Nodes whose first failures are this close share the times of their retries. */
const ROUND_MS = 60_000;

type Noted = Pick<Replica, "notes">;

/** Call for every failure that is counted. */
export function noteFailedStart(
  replica: Replica,
  { node, atMs }: { readonly node: NodeName; readonly atMs: WallMs },
  result: OperationResult,
): void {
  const { operation, execMs } = result;
  const { resource, task, intervalMs, meta, agent } = operation;
  const isHere = (one: Place): boolean => one.resource === resource && one.node === node;
  if (intervalMs > 0) return forgetFailedStarts(replica, isHere);
  if (!STARTING_TASKS.has(task) || agent.class === "stonith") return;
  const id = configuredId(resource);
  const known = replica.notes.failedStarts.get(id);
  const role = meta["promoted_max"] === undefined ? "started" : "promoted";
  const lostAtMs = roleLostAtMs(replica, id, role);
  const isInOutage = (sinceMs?: WallMs): boolean =>
    sinceMs !== undefined && lostAtMs !== null && lostAtMs <= sinceMs;
  const [earlier, others] = [
    known?.failures.find(isHere),
    known?.failures.filter((one) => !isHere(one)) ?? [],
  ];
  // The promotion that follows a retried start is planned later, and has no mark
  const followsRetry = task === "promote" && isInOutage(earlier?.restartedAtMs);
  const isRetried = isRetry(operation) || followsRetry;
  const continues = isRetried && isInOutage(earlier?.sinceMs);
  const failure: FailedStart = {
    resource,
    node,
    bootId: replica.nodes.get(node)?.bootId ?? null,
    task,
    kind: startFailureOf(result),
    beganAtMs: atMs - execMs,
    failedAtMs: atMs,
    sinceMs: continues ? earlier!.sinceMs : atMs,
    isRetry: isRetried,
    ...(followsRetry && { restartedAtMs: earlier!.restartedAtMs! }),
  };
  const isSameRound = (one: FailedStart): boolean =>
    !continues && one.failedAtMs <= one.sinceMs && atMs - one.failedAtMs < ROUND_MS;
  const kept = known?.refusal?.node === node ? undefined : known?.refusal;
  const refusal = failure.kind === "refusal" ? { node, failedAtMs: atMs } : kept;
  replica.notes.failedStarts.set(id, {
    role,
    ...(refusal && { refusal }),
    failures: [
      ...others.map((one) => (isSameRound(one) ? { ...one, sinceMs: atMs } : one)),
      failure,
    ],
  });
}

/** Returns when the primitive lost the role: null while it has it, and 0 if it has never had it. */
export function roleLostAtMs(
  { notes }: Noted,
  id: ResourceId,
  role: FailedStarts["role"],
): WallMs | null {
  const atMs = notes.lastRoles.get(id)?.[role === "promoted" ? "demotedAtMs" : "stoppedAtMs"];
  return atMs === undefined ? 0 : atMs;
}

/** False once the fail count has been cleared. */
export function isStanding({ cib }: Pick<Replica, "cib">, failure: FailedStart): boolean {
  const { resource, node, task } = failure;
  return (transientAttribute(cib, node, `fail-count-${resource}#${task}_0`) ?? "0") !== "0";
}

export function hasFailedRetry(source: Noted & Pick<Replica, "cib">, place: Place): boolean {
  const { failures = [] } = source.notes.failedStarts.get(configuredId(place.resource)) ?? {};
  return failures
    .filter(({ resource, node }) => resource === place.resource && node === place.node)
    .some((failure) => failure.isRetry && isStanding(source, failure));
}

function forgetFailedStarts(
  { notes: { failedStarts } }: Noted,
  matches: (failure: FailedStart) => boolean,
): void {
  for (const [id, known] of failedStarts) {
    const failures = known.failures.filter((one) => !matches(one));
    if (failures.length === 0) failedStarts.delete(id);
    else failedStarts.set(id, { ...known, failures });
  }
}

/** A cleanup on any node also ends a refusal. */
export function cleanUpFailedStarts(
  replica: Noted,
  covers: (resource: ResourceId) => boolean,
  node: NodeName | null,
): void {
  const { failedStarts } = replica.notes;
  for (const [id, { role, failures }] of failedStarts)
    if (covers(id)) failedStarts.set(id, { role, failures });
  forgetFailedStarts(replica, (one) => covers(one.resource) && (node ?? one.node) === one.node);
}

/** Call after a command that may have ended a boot, or deleted primitives. */
export function pruneFailedStarts(replica: Replica): void {
  forgetFailedStarts(
    replica,
    ({ resource, node, bootId }) =>
      replica.nodes.get(node)?.bootId !== bootId ||
      !resourceIndex(replica).topOf.has(configuredId(resource)),
  );
}

/**
 * Clears the failure that a retry has overcome. Call when the history has these results: a single
 * one, or all that an executor remembers.
 */
export function endRetriedFailures(
  replica: Replica,
  { node, atMs }: { readonly node: NodeName; readonly atMs: WallMs },
  results: readonly OperationResult[],
): void {
  if (replica.featureLevel < RETRY_LEVEL) return;
  for (const { operation, status, rc, callId } of results) {
    if (operation.task === "start" && isRetry(operation) && status === "done" && rc === OCF_EXIT.ok)
      endFailure(replica, { resource: operation.resource, node }, { callId, atMs });
  }
}

function endFailure(
  replica: Replica,
  { resource, node }: Place,
  { callId, atMs }: { readonly callId: number; readonly atMs: WallMs },
): void {
  const history = resourceHistory(replica.cib, node, resource);
  const failure = history === null ? null : lastFailureOf(history);
  if (history === null || (failure !== null && Number(attribute(failure, "call-id")) >= callId))
    return;
  if (failure !== null && !STARTING_TASKS.has(attribute(failure, "operation") ?? "")) return;
  // The executor may still have the failure, and report it whenever it is claimed
  const ended = failure === null ? [] : [{ ...history, children: [failure] }];
  replica.nodes.set(node, withCleanupMarks(replica.nodes.get(node)!, ended, replica.featureLevel));
  const children = history.children.filter((entry) => entry !== failure);
  const names = new Set(
    [...STARTING_TASKS].flatMap((task) => [
      `fail-count-${resource}#${task}_0`,
      `last-failure-${resource}#${task}_0`,
    ]),
  );
  replica.cib = changeNodeState(replica.cib, node, (state) =>
    withTransientAttributes(
      changeResourceHistory(state, resource, () => ({ ...history, children })),
      new Map([...transientAttributes(state)].filter(([name]) => !names.has(name))),
    ),
  );
  if (failure === null) return;
  forgetFailures(replica, (id) => id === resource, node);
  const known = replica.notes.failedStarts.get(configuredId(resource));
  if (known === undefined) return;
  const failures = known.failures.map((one) =>
    one.resource === resource && one.node === node ? { ...one, restartedAtMs: atMs } : one,
  );
  replica.notes.failedStarts.set(configuredId(resource), { ...known, failures });
}
