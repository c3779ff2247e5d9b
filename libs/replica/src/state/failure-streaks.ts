/**
 * Counts how often a resource has failed in a row, at or soon after its start. The DC derives the
 * restart pause from this count, so a new DC continues with the same pause.
 */
import { attribute, children, digestElement } from "@quorate/cib";
import type { NodeName, ResourceId, WallMs } from "@quorate/core";
import type { OperationResult } from "@quorate/executor";
import type { FailureStreak, Replica } from "./replica.ts";
import { configuredId, resourceIndex } from "./resource-index.ts";

/** A failure after this much healthy running starts a new streak. */
const RAN_WELL_MS = 30_000;

/** A failure this long after the previous one starts a new streak. */
const FORGOTTEN_MS = 10 * 60_000;

export const STARTING_TASKS: ReadonlySet<string> = new Set(["start", "promote"]);

export interface ResourceOnNode {
  readonly resource: ResourceId;
  readonly node: NodeName;
}

/** Updates the failure streak. Call for every applied result. */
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
  if (!begins && !(task === "monitor" && intervalMs > 0)) return;
  const place = { resource, node };
  const key = streakKey(place);
  const streak = currentStreak(replica, place);
  if (!failed) {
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
  replica.failureRows.set(key, {
    ...place,
    bootId,
    definition,
    count,
    failedAtMs: atMs,
    startedAtMs: null,
  });
}

/** Clears the matching streaks. A null `node` means all nodes. */
export function forgetFailures(
  replica: Replica,
  matches: (resource: ResourceId) => boolean,
  node: NodeName | null,
): void {
  for (const [key, streak] of replica.failureRows) {
    if (matches(streak.resource) && (node === null || node === streak.node))
      replica.failureRows.delete(key);
  }
}

export function streakKey({ resource, node }: ResourceOnNode): string {
  return `${resource} ${node}`;
}

/** Returns null if there is no streak, or if the resource was reconfigured or its node rebooted. */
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
