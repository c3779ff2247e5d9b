/**
 * Counts how often a resource has failed in a row, during or soon after its start. The DC derives
 * the pause before the next restart from this replicated count, so a new DC continues with the same
 * pause.
 */
import { attribute, children, digestElement } from "@quorate/cib";
import { FAILURE_COUNTING_LEVEL, type NodeName, type ResourceId, type WallMs } from "@quorate/core";
import type { OperationResult } from "@quorate/executor";
import { hasFailCount } from "./failed-monitors.ts";
import type { FailureStreak, Replica } from "./replica.ts";
import { configuredId, resourceIndex } from "./resource-index.ts";
import { nodeState } from "./status-section.ts";

/**
 * If a resource has run without failure for this long, its next failure restarts the count of
 * consecutive failures.
 */
export const RAN_WELL_MS = 30_000;

/**
 * If the previous failure is at least this old, a new failure restarts the count of consecutive
 * failures.
 */
const FORGOTTEN_MS = 10 * 60_000;

/**
 * After this many failures in a row, the last of them a monitor's, the copy is noted as a restart
 * loop until it is started there again. The note outlasts the count, and a change of the resource.
 */
export const LOOPING_FAILURES = 3;

export const STARTING_TASKS: ReadonlySet<string> = new Set(["start", "promote"]);

export interface ResourceOnNode {
  readonly resource: ResourceId;
  readonly node: NodeName;
}

/** Updates the resource's count of consecutive failures. Call for every applied result. */
export function noteResult(
  replica: Replica,
  result: Pick<OperationResult, "operation" | "execMs">,
  {
    node,
    atMs,
    failed,
  }: { readonly node: NodeName; readonly atMs: WallMs; readonly failed: boolean },
): void {
  const { resource, task, intervalMs } = result.operation;
  const begins = STARTING_TASKS.has(task);
  const isCheck = task === "monitor" || replica.featureLevel >= FAILURE_COUNTING_LEVEL;
  if (!begins && !(isCheck && intervalMs > 0)) return;
  const place = { resource, node };
  const key = streakKey(place);
  const streak = currentStreak(replica, place);
  if (!failed) {
    if (begins) replica.notes.restartLoops.delete(key);
    if (begins && streak !== null) replica.failureRows.set(key, { ...streak, startedAtMs: atMs });
    return;
  }
  // a repeated report of the same failure
  if (streak !== null && !begins && streak.startedAtMs === null) return;
  // The resource is known to have been healthy only until the previous monitor run
  const seenWellMs = atMs - result.execMs - intervalMs - (streak?.startedAtMs ?? atMs);
  const continues =
    streak !== null && seenWellMs < RAN_WELL_MS && atMs - streak.failedAtMs < FORGOTTEN_MS;
  for (const [other, { failedAtMs }] of replica.failureRows) {
    if (atMs - failedAtMs >= FORGOTTEN_MS) replica.failureRows.delete(other);
  }
  const bootId = replica.nodes.get(node)?.bootId ?? null;
  const definition = definitionOf(replica, resource);
  const count = continues ? streak.count + 1 : 1;
  if (!begins && count >= LOOPING_FAILURES)
    replica.notes.restartLoops.set(key, { ...place, bootId });
  else replica.notes.restartLoops.delete(key);
  replica.failureRows.set(key, {
    ...place,
    bootId,
    definition,
    count,
    failedAtMs: atMs,
    startedAtMs: null,
  });
}

/**
 * Clears the counts of consecutive failures for the matching resources. A null `node` means all
 * nodes.
 */
export function forgetFailures(
  replica: Replica,
  matches: (resource: ResourceId) => boolean,
  node: NodeName | null,
): void {
  for (const places of [replica.failureRows, replica.notes.restartLoops])
    for (const [key, place] of places)
      if (matches(place.resource) && (node === null || node === place.node)) places.delete(key);
}

/**
 * Call after every command. A note outlasts its own expired fail count while the resource fails
 * elsewhere, or else a resource with a `failure-timeout` would go round the nodes for ever.
 */
export function pruneRestartLoops({ cib, nodes, notes: { restartLoops } }: Replica): void {
  for (const [key, { resource, node, bootId }] of restartLoops) {
    const isFailing = nodes.keys().some((name) => {
      const state = nodeState(cib, name);
      return state !== null && hasFailCount(state, resource);
    });
    if (!isFailing || nodes.get(node)?.bootId !== bootId) restartLoops.delete(key);
  }
}

export function streakKey({ resource, node }: ResourceOnNode): string {
  return `${resource} ${node}`;
}

/**
 * Returns the resource's consecutive failures on the node. Returns null if there are none, or if
 * the resource was reconfigured or the node has rebooted since.
 */
export function currentStreak(replica: Replica, place: ResourceOnNode): FailureStreak | null {
  const streak = replica.failureRows.get(streakKey(place));
  if (streak === undefined || streak.bootId !== (replica.nodes.get(place.node)?.bootId ?? null))
    return null;
  return streak.definition === definitionOf(replica, place.resource) ? streak : null;
}

/** Returns a digest of the resource's configuration, including its parent and its template. */
function definitionOf(replica: Replica, resource: ResourceId): string {
  const { source, topOf, elementOf } = resourceIndex(replica);
  const id = configuredId(resource);
  const top = elementOf.get(topOf.get(id) ?? id);
  const template = attribute(elementOf.get(id) ?? source, "template");
  const parts = children(source, "template").filter(
    (element) => attribute(element, "id") === template,
  );
  return [...(top === undefined ? [] : [top]), ...parts].map(digestElement).join(" ");
}
