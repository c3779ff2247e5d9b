/**
 * Decides which resource the patrol probes next, within a budget of CPU time. Pure.
 *
 * A probe's duration stands for its CPU time, which nobody measures. After each probe its queue
 * pauses until that cost is the queue's share of the time.
 */
import type { MonotonicMs, ResourceId } from "@quorate/core";

/**
 * - `sweep`: all resources at once, without a budget.
 * - `suspect`: a resource that was found running, or of which a watch has seen a sign.
 * - `round`: all resources in turn. An idle node has only these.
 */
export type PatrolQueue = "sweep" | "suspect" | "round";

export interface PatrolTurn {
  readonly resource: ResourceId;
  readonly queue: PatrolQueue;
}

export const ROUND_MS = 60_000;
const RECHECK_MS = 10_000;
const SWEEP_PARALLEL_MAX = 2;
/** Shares of one core. `round` and `slow` together stay below 0.2 %. */
const SHARE = { round: 0.0016, slow: 0.0002, suspect: 0.02 };
/**
 * A longer probe has probably waited, perhaps for dead storage. The rest of its cost delays only
 * its own resource, so that it cannot halt the patrol for hours.
 */
const SHARED_COST_MS_MAX = 250;

export class PatrolSchedule {
  readonly #sweep = new Set<ResourceId>();
  /** When each suspect is due, in the order in which they were added. */
  readonly #suspects = new Map<ResourceId, MonotonicMs>();
  #round = new Set<ResourceId>();
  #nextRoundAtMs: MonotonicMs;
  /** Until when each slow resource is left out of the rounds. */
  readonly #slow = new Map<ResourceId, MonotonicMs>();
  readonly #pausedUntilMs = { suspect: 0, round: 0 };
  readonly #running = new Map<ResourceId, PatrolQueue>();

  /** A node has just been probed when it joins, so the first round waits. */
  constructor(nowMs: MonotonicMs) {
    this.#nextRoundAtMs = nowMs + ROUND_MS;
  }

  sweep(resources: Iterable<ResourceId>): void {
    for (const resource of resources) this.#sweep.add(resource);
  }

  suspect(resource: ResourceId, nowMs: MonotonicMs): void {
    this.#suspects.set(resource, nowMs);
  }

  /** Asks for one more probe of a copy that was found, unless one is planned. */
  recheck(resource: ResourceId, nowMs: MonotonicMs): void {
    if (!this.#suspects.has(resource) && !this.#running.has(resource))
      this.#suspects.set(resource, nowMs + RECHECK_MS);
  }

  /** True while the budget is spent, and nothing is urgent. */
  isPaused(nowMs: MonotonicMs): boolean {
    const isUrgent = this.#sweep.size > 0 || this.#dueSuspect(nowMs) !== undefined;
    return !isUrgent && !this.#isOpen("round", nowMs);
  }

  /** Begins a turn, which `end` must end. Skips the resources that are not `wanted`. */
  next(
    resources: { readonly all: () => Iterable<ResourceId>; wanted(resource: ResourceId): boolean },
    nowMs: MonotonicMs,
  ): PatrolTurn | null {
    if (this.#round.size === 0 && nowMs >= this.#nextRoundAtMs && this.#isOpen("round", nowMs)) {
      for (const [resource, untilMs] of this.#slow)
        if (untilMs <= nowMs) this.#slow.delete(resource);
      this.#round = new Set(resources.all()).difference(this.#slow);
      this.#nextRoundAtMs = nowMs + ROUND_MS;
    }
    for (let turn = this.#take(nowMs); turn !== null; turn = this.#take(nowMs)) {
      if (this.#running.has(turn.resource) || !resources.wanted(turn.resource)) continue;
      this.#running.set(turn.resource, turn.queue);
      return turn;
    }
    return null;
  }

  end({ resource, queue }: PatrolTurn, costMs: number, nowMs: MonotonicMs): void {
    this.#running.delete(resource);
    if (queue === "sweep") return;
    this.charge(queue, Math.min(costMs, SHARED_COST_MS_MAX), nowMs);
    const restMs = costMs - SHARED_COST_MS_MAX;
    if (queue === "round" && restMs > 0)
      this.#slow.set(resource, nowMs + (restMs * (this.#slow.size + 1)) / SHARE.slow);
  }

  charge(queue: "suspect" | "round", costMs: number, nowMs: MonotonicMs): void {
    const fromMs = Math.max(nowMs, this.#pausedUntilMs[queue]);
    this.#pausedUntilMs[queue] = fromMs + costMs / SHARE[queue];
  }

  #take(nowMs: MonotonicMs): PatrolTurn | null {
    const suspect = this.#dueSuspect(nowMs);
    if (suspect !== undefined) {
      this.#suspects.delete(suspect);
      return { resource: suspect, queue: "suspect" };
    }
    if (this.#runningIn("sweep") < SWEEP_PARALLEL_MAX && this.#sweep.size > 0)
      return { resource: shift(this.#sweep), queue: "sweep" };
    if (this.#isOpen("round", nowMs) && this.#round.size > 0)
      return { resource: shift(this.#round), queue: "round" };
    return null;
  }

  /** A suspect waits for its running probe, which may have begun before the copy did. */
  #dueSuspect(nowMs: MonotonicMs): ResourceId | undefined {
    if (!this.#isOpen("suspect", nowMs)) return undefined;
    return this.#suspects
      .entries()
      .find(([resource, dueMs]) => dueMs <= nowMs && !this.#running.has(resource))?.[0];
  }

  #isOpen(queue: "suspect" | "round", nowMs: MonotonicMs): boolean {
    return nowMs >= this.#pausedUntilMs[queue] && this.#runningIn(queue) === 0;
  }

  #runningIn(queue: PatrolQueue): number {
    return [...this.#running.values()].filter((other) => other === queue).length;
  }
}

function shift(resources: Set<ResourceId>): ResourceId {
  const [first] = resources;
  resources.delete(first!);
  return first!;
}
