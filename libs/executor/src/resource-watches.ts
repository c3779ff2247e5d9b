/**
 * Decides when a resource is watched, and when an event runs its monitor early. Source: ADR 0036.
 *
 * - A watch belongs to the resource's most frequent monitor, and ends with it. So nothing is
 *   watched during a stop, reload, migration or maintenance.
 * - A watch is set up before that monitor runs. The monitor sees what happened earlier, and the
 *   watch what happens later, so no failure is lost between them.
 * - An early run does not wait for a new set-up. If it passes, the daemon may have been replaced,
 *   so one more run follows, which sets the watch up again.
 */
import type { MonotonicMs, ResourceId } from "@quorate/core";
import { operationKey } from "./store-records.ts";
import type { Operation } from "./types.ts";
import type { WatchTarget } from "./watch-target.ts";

/**
 * The least time between two early runs. It doubles with each run, and returns to the minimum once
 * a resource has stayed quiet for `quietMs` beyond twice its pause.
 */
const PAUSE = { minMs: 250, maxMs: 30_000, quietMs: 5_000 };

interface Watch {
  readonly monitor: Operation;
  /** The first event since the monitor last began. */
  event: string | null;
  /** The event that caused the latest early run, until the run that follows it has ended. */
  cause: string | null;
  /** True from the beginning of an early run until the watch is set up again. */
  isOutdated: boolean;
  /** True if the monitor's last run failed. There is then nothing to find. */
  hasFailed: boolean;
  /** When the monitor is due without an event. A run that begins before then is early. */
  regularAtMs: MonotonicMs;
}

interface Backoff {
  readonly lastRunMs: MonotonicMs;
  readonly pauseMs: number;
}

export interface EarlyRun {
  readonly monitor: Operation;
  readonly atMs: MonotonicMs;
}

export class ResourceWatches {
  readonly #watches = new Map<ResourceId, Watch>();
  /** Outlives the watch, so that restarting a resource does not end its back-off. */
  readonly #backoffs = new Map<ResourceId, Backoff>();

  /** Call when a recurring operation begins. Returns what to watch before it runs, if anything. */
  begin(
    operation: Operation,
    targetsOf: () => readonly WatchTarget[],
    nowMs: MonotonicMs,
  ): readonly WatchTarget[] {
    const watch = this.#watches.get(operation.resource);
    if (watch !== undefined && operation.intervalMs >= watch.monitor.intervalMs) {
      if (!isOf(watch, operation)) return [];
      if (watch.event !== null) return this.#beginEarly(watch, nowMs);
      if (!watch.isOutdated || watch.hasFailed) return [];
      watch.isOutdated = false;
      return targetsOf();
    }
    const targets = targetsOf();
    const fresh = {
      event: null,
      cause: null,
      isOutdated: false,
      hasFailed: false,
      regularAtMs: nowMs,
    };
    if (targets.length > 0) this.#watches.set(operation.resource, { monitor: operation, ...fresh });
    return targets;
  }

  /** Records an event. Returns null if the resource is not watched. */
  notice(resource: ResourceId, event: string, nowMs: MonotonicMs): EarlyRun | null {
    const watch = this.#watches.get(resource);
    if (watch === undefined) return null;
    watch.event ??= event;
    return { monitor: watch.monitor, atMs: this.#earliestMs(resource, nowMs) };
  }

  /** Returns the event that announced the result of the operation's current run, or null. */
  causeOf(operation: Operation): string | null {
    const watch = this.#watchOf(operation);
    return watch?.cause ?? watch?.event ?? null;
  }

  /** Call when a recurring operation has ended. Returns when it is due again. */
  end(operation: Operation, hasFailed: boolean, nowMs: MonotonicMs): MonotonicMs {
    const regularMs = nowMs + operation.intervalMs;
    const watch = this.#watchOf(operation);
    if (watch === null) return regularMs;
    watch.regularAtMs = regularMs;
    watch.hasFailed = hasFailed;
    watch.isOutdated ||= hasFailed;
    const needsSetUp = watch.isOutdated && !hasFailed;
    if (!needsSetUp) watch.cause = null;
    if (!needsSetUp && watch.event === null) return regularMs;
    return Math.min(regularMs, this.#earliestMs(operation.resource, nowMs));
  }

  /** Returns when the regular monitor is due, or null unless a run that began then is early. */
  regularAfter(operation: Operation, startedMs: MonotonicMs): MonotonicMs | null {
    const regularAtMs = this.#watchOf(operation)?.regularAtMs ?? startedMs;
    return regularAtMs > startedMs ? regularAtMs : null;
  }

  /** Ends the watches of the matching monitors, and returns their resources. */
  remove(which: (monitor: Operation) => boolean): ResourceId[] {
    const ended = [...this.#watches].filter(([, { monitor }]) => which(monitor));
    for (const [resource] of ended) this.#watches.delete(resource);
    return ended.map(([resource]) => resource);
  }

  /** Ends a resource's back-off, after a cleanup or its deletion. */
  forget(resource: ResourceId): void {
    this.#backoffs.delete(resource);
  }

  #beginEarly(watch: Watch, nowMs: MonotonicMs): [] {
    const { resource } = watch.monitor;
    const last = this.#backoffs.get(resource);
    const isLoop = last !== undefined && nowMs - last.lastRunMs < 2 * last.pauseMs + PAUSE.quietMs;
    const pauseMs = isLoop ? Math.min(2 * last.pauseMs, PAUSE.maxMs) : PAUSE.minMs;
    this.#backoffs.set(resource, { lastRunMs: nowMs, pauseMs });
    watch.cause = watch.event;
    watch.event = null;
    watch.isOutdated = true;
    return [];
  }

  #earliestMs(resource: ResourceId, nowMs: MonotonicMs): MonotonicMs {
    const last = this.#backoffs.get(resource);
    return last === undefined ? nowMs : Math.max(nowMs, last.lastRunMs + last.pauseMs);
  }

  #watchOf(operation: Operation): Watch | null {
    const watch = this.#watches.get(operation.resource);
    return watch !== undefined && isOf(watch, operation) ? watch : null;
  }
}

function isOf({ monitor }: Watch, operation: Operation): boolean {
  return operationKey(monitor) === operationKey(operation);
}
