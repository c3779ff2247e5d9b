/**
 * Backs off the restarts of a resource that keeps failing soon after it starts: no pause the first
 * time, then 1 s, 2 s, 4 s and so on, up to a minute. Only the start of that resource on that node
 * waits. The failure count resets when the resource runs without failure for a while, is cleaned up
 * or reconfigured, or when its node reboots. The count is derived from the log, so a new DC
 * continues the same pause.
 */
import type { MonotonicMs, NodeName, ResourceId, Time, WallMs } from "@quorate/core";
import { isRetry } from "@quorate/executor";
import type { Action } from "@quorate/transition";
import {
  type FailureStreak,
  LOOPING_FAILURES,
  RAN_WELL_MS,
  type Replica,
  type ResourceOnNode,
  STARTING_TASKS,
  activeOn,
  currentStreak,
  streakKey,
} from "@quorate/replica";
import type { DcEffect } from "../io/effects.ts";
import { topOf } from "./related-resources.ts";

const PAUSE_FIRST_MS = 1_000;
const PAUSE_MAX_MS = 60_000;

export interface RestartPause {
  readonly resource: ResourceId;
  readonly node: NodeName;
  readonly failures: number;
  readonly failedAtMs: WallMs;
  readonly untilMs: WallMs;
  /**
   * The remaining wait. The value is always positive, and never longer than the full pause, even
   * with clock skew.
   */
  readonly waitMs: number;
}

/** Returns the pause before the restart that follows this many failures in a row. */
export function pauseAfterMs(failures: number): number {
  return failures < 2 ? 0 : Math.min(PAUSE_FIRST_MS * 2 ** (failures - 2), PAUSE_MAX_MS);
}

/** Returns null if the start need not wait. */
export function restartPause(
  replica: Replica,
  place: ResourceOnNode,
  wallMs: WallMs,
): RestartPause | null {
  const streak = currentStreak(replica, place);
  if (streak === null || streak.count < 2 || streak.startedAtMs !== null) return null;
  const pauseMs = pauseAfterMs(streak.count);
  const untilMs = streak.failedAtMs + pauseMs;
  const waitMs = Math.min(pauseMs, untilMs - wallMs);
  return waitMs <= 0
    ? null
    : { ...place, failures: streak.count, failedAtMs: streak.failedAtMs, untilMs, waitMs };
}

interface PauseContext {
  readonly replica: Replica;
  readonly time: Time;
  readonly emit: (effect: DcEffect) => void;
}

/**
 * Tracks the restart pauses on the DC's monotonic clock, because a failure's timestamp may come
 * from a node whose wall clock was hours ahead.
 */
export class RestartPauses {
  readonly #ends = new Map<
    string,
    { readonly failedAtMs: WallMs; readonly dueAtMs: MonotonicMs }
  >();

  /**
   * Returns how long the start action must still wait, and logs the pause if the action must wait.
   * `plan` has the actions of its transition.
   */
  before(
    action: Action,
    { replica, time, emit }: PauseContext,
    plan: readonly Action[] = [],
  ): number {
    const { task, resource, node } = action;
    if (!STARTING_TASKS.has(task) || resource === null || node === null) return 0;
    // A retry has had its own pause
    if (isRetry(action)) return 0;
    const key = streakKey({ resource, node });
    const pause = restartPause(replica, { resource, node }, time.wallMs);
    if (pause === null) {
      this.#ends.delete(key);
      return 0;
    }
    if (task === "start" && delaysPromotion(replica, resource, plan)) return 0;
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

/**
 * A promotion follows all starts of its clone, since any copy may have the newest data. True if it
 * is that of an instance which runs already, and so would wait only for the pauses of the others.
 */
function delaysPromotion(replica: Replica, resource: ResourceId, plan: readonly Action[]): boolean {
  const top = topOf(replica, resource);
  const nodesOf = (task: string): ReadonlySet<NodeName | null> =>
    new Set(
      plan
        .filter((one) => one.kind === "rsc" && one.task === task)
        .filter((one) => topOf(replica, one.resource!) === top)
        .map(({ node }) => node),
    );
  return !nodesOf("promote").isSubsetOf(nodesOf("start"));
}

/**
 * Returns the resource starts that the scheduler has planned but that are still waiting for their
 * restart pause to end.
 */
export function waitingRestarts(replica: Replica, wallMs: WallMs): readonly RestartPause[] {
  return [...replica.failureRows.values()]
    .flatMap((streak) => restartPause(replica, streak, wallMs) ?? [])
    .filter(({ resource, node }) => {
      const decided = replica.decisions.get(resource)?.at(-1)?.reason.to;
      return decided === node && !activeOn(replica, resource).includes(node);
    })
    .toSorted((a, b) => (streakKey(a) < streakKey(b) ? -1 : 1));
}

/**
 * Returns the restart loops that go on: the next restart is planned, or has yet to prove itself.
 */
export function loopingRestarts(replica: Replica, wallMs: WallMs): readonly FailureStreak[] {
  return [...replica.failureRows.values()]
    .flatMap((streak) => currentStreak(replica, streak) ?? [])
    .filter(({ resource, node, count, failedAtMs, startedAtMs }) => {
      if (count < LOOPING_FAILURES) return false;
      if (startedAtMs !== null) return wallMs - startedAtMs < RAN_WELL_MS;
      const decided = replica.decisions.get(resource)?.at(-1)?.reason.to;
      return decided === node && wallMs - failedAtMs < PAUSE_MAX_MS + RAN_WELL_MS;
    });
}

export function pauseText({ resource, node, failures, untilMs, waitMs }: RestartPause): string {
  const time = new Date(untilMs).toISOString().slice(11, 19);
  const wait = `waits ${Math.ceil(waitMs / 1000)} s, until ${time} UTC`;
  const why = `it failed ${failures} times in a row, at or soon after its start`;
  return `The start of ${resource} on ${node} ${wait}: ${why}`;
}
