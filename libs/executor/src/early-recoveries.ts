/**
 * Repeats the failed steps of a recovery that a watch has brought forward. Without the watch they
 * would have run after the next regular monitor, when the disturbance might have been over. So only
 * an attempt that begins at that time or later is final. Source: ADR 0036.
 *
 * Invariants:
 * - All attempts are one run, which the DC sees as an operation in progress.
 * - No attempt begins later than the operation's timeout after the first.
 * - A failed start is repeated or cancelled only after a successful stop.
 */
import type { MonotonicMs, ResourceId } from "@quorate/core";
import { OCF_EXIT } from "@quorate/ocf";
import type { RunOutcome } from "./effect.ts";
import { isFailure } from "./failure.ts";
import { isLastingFailure, leavesStopped, onFailOf } from "./lasting-failure.ts";
import type { Run } from "./resource-queues.ts";
import { isRestartStep } from "./restart-permits.ts";
import type { Operation } from "./types.ts";
import { watchesKernelObject } from "./watch-target.ts";

/** The pause doubles, which keeps a unit below systemd's limit of five starts in 10 s. */
const PAUSE = { minMs: 1_000, maxMs: 4_000 };

export type NextStep =
  | { readonly kind: "wait" }
  | { readonly kind: "spawn"; readonly operation: Operation }
  /** After `cancel` the failure does not count, and the DC decides again. */
  | { readonly kind: "end" | "cancel"; readonly outcome: RunOutcome };

interface Recovery {
  /** When the regular monitor would have run. */
  readonly regularAtMs: MonotonicMs;
  /** True if no address or mount has failed. A failover then takes precedence over a repeat. */
  readonly isOfDaemon: boolean;
  /** Null until the recovery's stop has begun. */
  readonly stop: Operation | null;
}

interface Retry {
  readonly failure: RunOutcome;
  readonly pauseMs: number;
  /** When the attempt after that failure is due. */
  readonly atMs: MonotonicMs;
  phase: "stopping" | "paused" | "running";
}

const WAIT: NextStep = { kind: "wait" };

export class EarlyRecoveries {
  readonly #recoveries = new Map<ResourceId, Recovery>();
  readonly #retries = new WeakMap<Run, Retry>();

  /** Call when the failure of an early monitor is reported. */
  open(monitor: Operation, regularAtMs: MonotonicMs): void {
    // A crashed primary often refuses to start, and the next promotion waits for that result
    if (monitor.targetRc !== OCF_EXIT.ok || onFailOf(monitor) === "ignore") return;
    const isOfDaemon = !watchesKernelObject(monitor);
    this.#recoveries.set(monitor.resource, { regularAtMs, isOfDaemon, stop: null });
  }

  /** Call when a stop begins. A stop that precedes the failed resource's own is a dependent's. */
  onStop(stop: Operation, nowMs: MonotonicMs): void {
    const causes = [...this.#recoveries]
      .filter(([resource, recovery]) => resource === stop.resource || recovery.stop === null)
      .map(([, recovery]) => recovery)
      .filter(({ regularAtMs }) => regularAtMs > nowMs);
    if (causes.length === 0) return this.forget(stop.resource);
    this.#recoveries.set(stop.resource, {
      regularAtMs: Math.max(...causes.map(({ regularAtMs }) => regularAtMs)),
      isOfDaemon: causes.every(({ isOfDaemon }) => isOfDaemon),
      stop,
    });
  }

  forget(resource: ResourceId): void {
    this.#recoveries.delete(resource);
  }

  /** Call when an agent has exited. `isLingering` is true if some of its processes are alive. */
  afterAgent(run: Run, outcome: RunOutcome, isLingering: boolean, nowMs: MonotonicMs): NextStep {
    const { operation } = run;
    const retry = this.#retries.get(run);
    if (retry?.phase === "stopping") {
      const isStopped = outcome.status === "done" && outcome.rc === OCF_EXIT.ok && !isLingering;
      if (!isStopped) return { kind: "end", outcome: retry.failure };
      retry.phase = "paused";
      return WAIT;
    }
    const end = { kind: "end", outcome } as const;
    const recovery = this.#recoveries.get(operation.resource);
    if (recovery === undefined || run.cancelled || isLingering) return end;
    const { regularAtMs, stop } = recovery;
    if (!isFailure({ operation, ...outcome })) {
      if (operation.intervalMs > 0 && stop !== null) this.forget(operation.resource);
      return end;
    }
    const isEarly = (retry?.atMs ?? run.startedNowMs) < regularAtMs;
    if (!isEarly || stop === null || run.repeat || !isRepeatable(operation, outcome, recovery))
      return end;
    const pauseMs = retry === undefined ? PAUSE.minMs : Math.min(2 * retry.pauseMs, PAUSE.maxMs);
    const atMs = Math.min(nowMs + pauseMs, regularAtMs);
    const phase = operation.task === "start" ? "stopping" : "paused";
    this.#retries.set(run, { failure: outcome, pauseMs, atMs, phase });
    if (phase === "paused") return WAIT;
    const { agent, parameters } = operation;
    return { kind: "spawn", operation: { ...stop, agent, parameters } };
  }

  /** True if the run is between two attempts. */
  isPaused(run: Run): boolean {
    return this.#retries.get(run)?.phase === "paused";
  }

  /** Call for every paused run at every step. `mustYield` ends the run. */
  resume(
    run: Run,
    { mustYield, hasSlot }: { mustYield: boolean; hasSlot: boolean },
    nowMs: MonotonicMs,
  ): NextStep {
    const { operation } = run;
    const retry = this.#retries.get(run);
    if (retry?.phase !== "paused") return WAIT;
    if (mustYield || run.cancelled || nowMs - run.startedNowMs >= operation.timeoutMs) {
      // A failed stop leaves the state unknown, and no DC knows of the stop of a restart in place
      const counts = operation.task === "stop" || isRestartStep(operation);
      return { kind: counts ? "end" : "cancel", outcome: retry.failure };
    }
    if (nowMs < retry.atMs || !hasSlot) return WAIT;
    retry.phase = "running";
    return { kind: "spawn", operation };
  }
}

function isRepeatable(
  operation: Operation,
  { status, rc }: RunOutcome,
  { isOfDaemon }: Recovery,
): boolean {
  if (status === "error" || onFailOf(operation) === "ignore") return false;
  if (operation.task === "start")
    return !isOfDaemon || isRestartStep(operation) || leavesStopped(operation, rc);
  if (operation.intervalMs === 0) return operation.task === "stop";
  // An address starts on a link that is down, so each further restart would add to its fail count
  return watchesKernelObject(operation) || isLastingFailure(operation, rc);
}
