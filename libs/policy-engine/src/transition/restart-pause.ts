/**
 * A resource that fails again and again soon after its start is started again after a growing
 * pause: at once the first time, then after 1 s, 2 s, 4 s and so on up to a minute. Only this start
 * waits, and only on this node. The count begins again when the resource ran well for a while, was
 * cleaned up or configured otherwise, and when its node has a new life.
 * Derived from the log, so that a new DC goes on with the same pause.
 */
import { attribute, children, digestElement } from "@quorate/cib";
import type { MonotonicMs, NodeName, ResourceId, Time, WallMs } from "@quorate/core";
import type { OperationResult } from "@quorate/executor";
import type { Action } from "@quorate/transition";
import { activeOn } from "./activity.ts";
import type { DcEffect } from "../effects.ts";
import type { FailureRow, Replica } from "../state/replica.ts";
import { configuredId, resourceIndex } from "../state/resource-index.ts";

const PAUSE_FIRST_MS = 1_000;
const PAUSE_MAX_MS = 60_000;
/** A resource that was seen to run for so long before it failed is started again at once. */
const RAN_WELL_MS = 30_000;
/** A failure so long after the one before has nothing to do with it. */
const FORGOTTEN_MS = 10 * 60_000;
const BEGINNING: ReadonlySet<string> = new Set(["start", "promote"]);

export interface RestartPause {
  readonly resource: ResourceId;
  readonly node: NodeName;
  readonly failures: number;
  readonly failedAtMs: WallMs;
  readonly untilMs: WallMs;
  /** More than 0, and never more than the pause itself, whatever the clocks say. */
  readonly waitMs: number;
}

interface Place {
  readonly resource: ResourceId;
  readonly node: NodeName;
}

/** Every result of an operation passes here when it is applied. */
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
  const begins = BEGINNING.has(task);
  if (!begins && !(task === "monitor" && intervalMs > 0)) return;
  const place = { resource, node };
  const key = keyOf(place);
  const row = presentRow(replica, place);
  if (!failed) {
    if (begins && row !== null) replica.failureRows.set(key, { ...row, startedAtMs: atMs });
    return;
  }
  if (row !== null && !begins && row.startedAtMs === null) return; // more news of the same failure
  // A monitor can only vouch for the time up to the run before
  const seenWellMs = atMs - result.execMs - intervalMs - (row?.startedAtMs ?? atMs);
  const goesOn = row !== null && seenWellMs < RAN_WELL_MS && atMs - row.failedAtMs < FORGOTTEN_MS;
  for (const [other, { failedAtMs }] of replica.failureRows) {
    if (atMs - failedAtMs >= FORGOTTEN_MS) replica.failureRows.delete(other);
  }
  const bootId = replica.nodes.get(node)?.bootId ?? null;
  const definition = definitionOf(replica, resource);
  const count = goesOn ? row.count + 1 : 1;
  replica.failureRows.set(key, {
    ...place,
    bootId,
    definition,
    count,
    failedAtMs: atMs,
    startedAtMs: null,
  });
}

/** `node` null: on every node. */
export function forgetFailures(
  replica: Replica,
  isMeant: (resource: ResourceId) => boolean,
  node: NodeName | null,
): void {
  for (const [key, row] of replica.failureRows) {
    if (isMeant(row.resource) && (node === null || node === row.node))
      replica.failureRows.delete(key);
  }
}

/** Null: a start there need not wait. */
export function restartPause(replica: Replica, place: Place, wallMs: WallMs): RestartPause | null {
  const row = presentRow(replica, place);
  if (row === null || row.count < 2 || row.startedAtMs !== null) return null;
  const pauseMs = Math.min(PAUSE_FIRST_MS * 2 ** (row.count - 2), PAUSE_MAX_MS);
  const untilMs = row.failedAtMs + pauseMs;
  const waitMs = Math.min(pauseMs, untilMs - wallMs);
  return waitMs <= 0
    ? null
    : { ...place, failures: row.count, failedAtMs: row.failedAtMs, untilMs, waitMs };
}

interface PauseContext {
  readonly replica: Replica;
  readonly time: Time;
  readonly emit: (effect: DcEffect) => void;
}

/**
 * The pauses that the DC keeps. Each ends by its own monotonic clock at the latest: the failure may
 * carry the time of a node whose clock was hours ahead.
 */
export class RestartPauses {
  readonly #ends = new Map<
    string,
    { readonly failedAtMs: WallMs; readonly dueAtMs: MonotonicMs }
  >();

  /** How long an action has still to wait for such a pause, which is logged. */
  before(action: Action, { replica, time, emit }: PauseContext): number {
    const { task, resource, node } = action;
    if (!BEGINNING.has(task) || resource === null || node === null) return 0;
    const key = keyOf({ resource, node });
    const pause = restartPause(replica, { resource, node }, time.wallMs);
    if (pause === null) {
      this.#ends.delete(key);
      return 0;
    }
    const { failures, failedAtMs } = pause;
    const known = this.#ends.get(key);
    const isSame = known?.failedAtMs === failedAtMs;
    const dueAtMs = isSame ? known.dueAtMs : time.nowMs + pause.waitMs;
    this.#ends.set(key, { failedAtMs, dueAtMs });
    const waitMs = Math.min(pause.waitMs, dueAtMs - time.nowMs);
    if (waitMs <= 0) return 0;
    const fields = { resource, node, failures, waitMs };
    emit({ kind: "log", level: "warn", message: pauseText({ ...pause, waitMs }), fields });
    return waitMs;
  }
}

/** Starts that wait, and that the last decision about their resource asked for. */
export function waitingRestarts(replica: Replica, wallMs: WallMs): readonly RestartPause[] {
  return [...replica.failureRows.values()]
    .flatMap((row) => restartPause(replica, row, wallMs) ?? [])
    .filter(({ resource, node }) => {
      const decided = replica.decisions.get(resource)?.at(-1)?.reason.to;
      return decided === node && !activeOn(replica, resource).includes(node);
    })
    .toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
}

export function pauseText({ resource, node, failures, untilMs, waitMs }: RestartPause): string {
  const time = new Date(untilMs).toISOString().slice(11, 19);
  const wait = `waits ${Math.ceil(waitMs / 1000)} s, until ${time} UTC`;
  const why = `it failed ${failures} times in a row, at or soon after its start`;
  return `The start of ${resource} on ${node} ${wait}: ${why}`;
}

function keyOf({ resource, node }: Place): string {
  return `${resource} ${node}`;
}

/** Null also when the resource or the life of its node is another one than then. */
function presentRow(replica: Replica, place: Place): FailureRow | null {
  const row = replica.failureRows.get(keyOf(place));
  if (row === undefined || row.bootId !== (replica.nodes.get(place.node)?.bootId ?? null))
    return null;
  return row.definition === definitionOf(replica, place.resource) ? row : null;
}

/** All that stands for the resource: with what it is in, and with its template. */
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
