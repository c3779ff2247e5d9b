/**
 * One FIFO queue of commands per resource.
 *
 * Invariants:
 * - Each resource has at most one run at a time.
 * - No run starts while processes of the resource's previous run are alive.
 * - At most `parallelMax` runs are active in total. Paused runs do not count.
 */
import type { MonotonicMs, ResourceId, WallMs } from "@quorate/core";
import { isProbe } from "./history.ts";
import type { Operation } from "./types.ts";

/** A queued command. */
export interface Job {
  readonly operation: Operation;
  readonly acceptedAtMs: MonotonicMs;
  /** The time by which the command should have started. Null means no deadline. */
  readonly expiresAtMs: MonotonicMs | null;
}

/**
 * A running operation. `repeat` is true for the second and later runs of a recurring monitor; the
 * DC does not wait for the results of those runs.
 */
export interface Run {
  readonly callId: number;
  readonly operation: Operation;
  readonly repeat: boolean;
  readonly startedAtMs: WallMs;
  readonly startedNowMs: MonotonicMs;
  readonly queueMs: number;
  /** True once the run has been cancelled. Its exit code is then ignored. */
  cancelled: boolean;
}

interface ResourceQueue {
  readonly waiting: { readonly ordinal: number; readonly job: Job }[];
  run: Run | null;
  /** Call id of a finished run whose processes are still alive. */
  blockedBy: number | null;
}

/** Maximum number of queued commands per resource. The DC rarely sends more than two at once. */
const WAITING_MAX = 32;
const WAITING_TOTAL_MAX = 1_024;
/** Starts and probes leave one slot in this many free, so that hung ones block no stop or monitor. */
const RESERVE_EVERY = 8;
/** A run that has lasted this long is not expected to end soon. */
const SLOW_RUN_MS = 1_000;

export class ResourceQueues {
  readonly #parallelMax: number;
  readonly #isPaused: (run: Run) => boolean;
  readonly #queues = new Map<ResourceId, ResourceQueue>();
  #ordinal = 0;

  constructor(parallelMax: number, isPaused: (run: Run) => boolean) {
    this.#parallelMax = parallelMax;
    this.#isPaused = isPaused;
  }

  isFull(resource: ResourceId): boolean {
    return (
      (this.#queues.get(resource)?.waiting.length ?? 0) >= WAITING_MAX ||
      this.waiting().length >= WAITING_TOTAL_MAX
    );
  }

  /**
   * True if no resource has a running or queued operation, or processes left from an earlier run.
   */
  isEmpty(): boolean {
    return this.#queues.size === 0;
  }

  /**
   * True if the resource has no running or queued operation, and no processes left from an earlier
   * run.
   */
  isIdle(resource: ResourceId): boolean {
    return !this.#queues.has(resource);
  }

  /**
   * True if the concurrency limit allows another run to start. Recurring monitors may use only half
   * of the limit, and not the last slot, so that hung monitors cannot delay a stop.
   */
  hasFreeSlot(repeat: boolean): boolean {
    const runs = this.runs().filter((run) => !this.#isPaused(run));
    if (runs.length >= this.#parallelMax) return false;
    if (!repeat) return true;
    const repeats = runs.filter((run) => run.repeat);
    return !this.#isLastSlot(runs) && repeats.length < Math.ceil(this.#parallelMax / 2);
  }

  /** With at least two reserved slots, only a stop, demotion or notification gets the last one. */
  #isLastSlot(active: readonly Run[]): boolean {
    return this.#parallelMax >= 2 * RESERVE_EVERY && active.length === this.#parallelMax - 1;
  }

  hasWaiting(resource: ResourceId): boolean {
    return (this.#queues.get(resource)?.waiting.length ?? 0) > 0;
  }

  hasOverdue(resource: ResourceId, nowMs: MonotonicMs): boolean {
    return this.#queues.get(resource)?.waiting.some(({ job }) => isOverdue(job, nowMs)) ?? false;
  }

  add(job: Job): void {
    this.#ordinal += 1;
    this.#queueOf(job.operation.resource).waiting.push({ ordinal: this.#ordinal, job });
  }

  /**
   * Removes and returns the oldest command whose resource has nothing running. Returns null if
   * there is no such command or the concurrency limit is reached.
   */
  takeNext(): Job | null {
    if (!this.hasFreeSlot(false)) return null;
    const active = this.runs().filter((run) => !this.#isPaused(run));
    const mayStart =
      active.filter(isStartOrProbe).length <
      this.#parallelMax - Math.floor(this.#parallelMax / RESERVE_EVERY);
    const isLastSlot = this.#isLastSlot(active);
    let first: ResourceQueue | null = null;
    for (const queue of this.#queues.values()) {
      if (queue.run !== null || queue.blockedBy !== null || queue.waiting.length === 0) continue;
      const { job } = queue.waiting[0]!;
      if (!mayStart && isStartOrProbe(job)) continue;
      if (isLastSlot && !["stop", "demote", "notify"].includes(job.operation.task)) continue;
      if (first === null || queue.waiting[0]!.ordinal < first.waiting[0]!.ordinal) first = queue;
    }
    const job = first?.waiting.shift()?.job ?? null;
    if (job !== null) this.#removeIfIdle(job.operation.resource);
    return job;
  }

  begin(run: Run): void {
    this.#queueOf(run.operation.resource).run = run;
  }

  running(resource: ResourceId): Run | null {
    return this.#queues.get(resource)?.run ?? null;
  }

  runs(): Run[] {
    return [...this.#queues.values()].flatMap((queue) => queue.run ?? []);
  }

  /** Returns the number of running commands that will probably have a result soon. */
  expectedResults(nowMs: MonotonicMs): number {
    let count = 0;
    for (const { run } of this.#queues.values())
      if (run !== null && !run.repeat && nowMs - run.startedNowMs < SLOW_RUN_MS) count += 1;
    return count;
  }

  run(callId: number): Run | null {
    return this.runs().find((run) => run.callId === callId) ?? null;
  }

  /**
   * Ends a run. If its processes are still alive (`lingering`), the resource stays blocked until
   * `release` is called.
   */
  end(run: Run, lingering: boolean): void {
    const queue = this.#queueOf(run.operation.resource);
    queue.run = null;
    if (lingering) queue.blockedBy = run.callId;
    this.#removeIfIdle(run.operation.resource);
  }

  /** True if processes of the resource's last run are still alive. */
  isBlocked(resource: ResourceId): boolean {
    return (this.#queues.get(resource)?.blockedBy ?? null) !== null;
  }

  block(resource: ResourceId, callId: number): void {
    this.#queueOf(resource).blockedBy = callId;
  }

  /**
   * Unblocks the resource that was waiting for the leftover processes of run `callId` to exit.
   * Returns the resource's id, or null if the run blocked no resource.
   */
  release(callId: number): ResourceId | null {
    for (const [resource, queue] of this.#queues) {
      if (queue.blockedBy !== callId) continue;
      queue.blockedBy = null;
      this.#removeIfIdle(resource);
      return resource;
    }
    return null;
  }

  /** Returns the queued operations, oldest first. */
  waiting(): Operation[] {
    const all = [...this.#queues.values()].flatMap((queue) => queue.waiting);
    return all.toSorted((a, b) => a.ordinal - b.ordinal).map(({ job }) => job.operation);
  }

  /** Removes the matching queued commands and returns them, oldest first. */
  remove(which: (job: Job) => boolean): Job[] {
    const removed: { ordinal: number; job: Job }[] = [];
    for (const [resource, queue] of this.#queues) {
      const gone = queue.waiting.filter(({ job }) => which(job));
      if (gone.length === 0) continue;
      removed.push(...gone);
      queue.waiting.splice(0, Infinity, ...queue.waiting.filter((entry) => !gone.includes(entry)));
      this.#removeIfIdle(resource);
    }
    return removed.toSorted((a, b) => a.ordinal - b.ordinal).map(({ job }) => job);
  }

  #queueOf(resource: ResourceId): ResourceQueue {
    let queue = this.#queues.get(resource);
    if (queue === undefined)
      this.#queues.set(resource, (queue = { waiting: [], run: null, blockedBy: null }));
    return queue;
  }

  #removeIfIdle(resource: ResourceId): void {
    const queue = this.#queues.get(resource);
    if (
      queue !== undefined &&
      queue.run === null &&
      queue.blockedBy === null &&
      queue.waiting.length === 0
    )
      this.#queues.delete(resource);
  }
}

function isStartOrProbe({ operation }: Job | Run): boolean {
  return operation.task === "start" || isProbe(operation);
}

export function isOverdue({ expiresAtMs }: Job, nowMs: MonotonicMs): boolean {
  return expiresAtMs !== null && expiresAtMs <= nowMs;
}
