/**
 * The send window for results going to the DC. Results are numbered from 1 in each command session
 * and kept until the DC acknowledges them. Every report begins with the oldest unacknowledged
 * result, so the next report makes up for a lost report.
 */
import type { MonotonicMs } from "@quorate/core";
import { isFailure } from "./failure.ts";
import { operationKey } from "./store-records.ts";
import type { OperationResult } from "./types.ts";

interface Pending {
  readonly sequence: number;
  readonly result: OperationResult;
}

export interface ReportBatch {
  /** Sequence number of the last result in the batch. */
  readonly sequence: number;
  readonly results: readonly OperationResult[];
}

const REPEAT_MS = 500;
const BATCH_MAX = 32;
/** A busy executor sends new results once it has this many, or the oldest has waited this long. */
const GATHER = { results: 16, ms: 100 };
/** An executor is busy if it expects this many results soon, and has reported this recently. */
const BUSY = { expectedMin: 4, reportedWithinMs: 500 };
/**
 * Maximum total length of the operation parameters in one report, in characters. The limit exists
 * because a report must fit into one bus message and one Raft log entry. The first result is
 * included even if it exceeds the limit.
 */
const BATCH_LENGTH_MAX = 192 * 1024;
/**
 * Limit on unacknowledged results. Above this limit, the oldest result that a newer result has
 * superseded is dropped.
 */
const PENDING_MAX = 512;

export class ReportWindow {
  #pending: Pending[] = [];
  #lastSequence = 0;
  #sentSequence = 0;
  #sentAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  /** Unlike `#sentAtMs`, only a claim resets this time. */
  #reportedAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #gathersSinceMs: MonotonicMs | null = null;

  get isGathering(): boolean {
    return this.#gathersSinceMs !== null;
  }

  get isEmpty(): boolean {
    return this.#pending.length === 0;
  }

  get results(): OperationResult[] {
    return this.#pending.map(({ result }) => result);
  }

  add(result: OperationResult): void {
    this.#lastSequence += 1;
    this.#pending.push({ sequence: this.#lastSequence, result });
    this.#sentAtMs = Number.NEGATIVE_INFINITY;
    if (this.#pending.length > PENDING_MAX) this.#dropSuperseded();
  }

  has(transitionKey: string, resource: string): boolean {
    return this.#pending.some(
      ({ result: { operation } }) =>
        operation.transitionKey === transitionKey && operation.resource === resource,
    );
  }

  /**
   * Drops the results up to `sequence`, which the DC has committed to the Raft log. Ignores a
   * sequence number that was never sent, because such an acknowledgement must belong to another
   * session.
   */
  acknowledge(sequence: number): void {
    if (sequence > this.#sentSequence) return;
    this.#pending = this.#pending.filter((pending) => pending.sequence > sequence);
    // any remaining results are unsent, so send them now
    if (sequence >= this.#sentSequence) this.#sentAtMs = Number.NEGATIVE_INFINITY;
  }

  /**
   * Schedules all unacknowledged results for immediate resending, after a DC has taken control of
   * the executor. If `renumber` is true, the results are numbered from 1 again for a new session.
   */
  restart(renumber: boolean): void {
    this.#sentAtMs = Number.NEGATIVE_INFINITY;
    this.#reportedAtMs = Number.NEGATIVE_INFINITY;
    if (!renumber) return;
    this.#sentSequence = 0;
    this.#pending = this.#pending.map(({ result }, index) => ({ sequence: index + 1, result }));
    this.#lastSequence = this.#pending.length;
  }

  /**
   * Returns the batch to send now, or null. New results are sent at once, unless they can travel
   * with the `expected` ones that will soon follow. Unacknowledged results are resent every 500 ms.
   */
  due(nowMs: MonotonicMs, expected: number): ReportBatch | null {
    if (this.#pending.length === 0 || nowMs - this.#sentAtMs < REPEAT_MS) return null;
    this.#gathersSinceMs ??= nowMs;
    if (nowMs - this.#gathersSinceMs < GATHER.ms && this.#mayGather(nowMs, expected)) return null;
    this.#gathersSinceMs = null;
    this.#sentAtMs = nowMs;
    this.#reportedAtMs = nowMs;
    const batch = this.#batch();
    this.#sentSequence = batch.at(-1)!.sequence;
    return { sequence: this.#sentSequence, results: batch.map(({ result }) => result) };
  }

  /** Every report costs a synced write on all nodes. A result that ends the plan never waits. */
  #mayGather(nowMs: MonotonicMs, expected: number): boolean {
    if (expected < BUSY.expectedMin || nowMs - this.#reportedAtMs >= BUSY.reportedWithinMs)
      return false;
    const unsent = this.#pending.filter(({ sequence }) => sequence > this.#sentSequence);
    const hasFailure = unsent.some(({ result }) => result.status !== "done" || isFailure(result));
    return unsent.length < GATHER.results && !hasFailure;
  }

  #batch(): readonly Pending[] {
    let length = 0;
    const end = this.#pending.findIndex(({ result }, index) => {
      length += lengthOf(result);
      return index === BATCH_MAX || (index > 0 && length > BATCH_LENGTH_MAX);
    });
    return end < 0 ? this.#pending : this.#pending.slice(0, end);
  }

  #dropSuperseded(): void {
    const newer = new Set<string>();
    let oldest = -1;
    for (let i = this.#pending.length - 1; i >= 0; i--) {
      const key = operationKey(this.#pending[i]!.result.operation);
      if (newer.has(key)) oldest = i;
      newer.add(key);
    }
    if (oldest >= 0) this.#pending.splice(oldest, 1);
  }
}

function lengthOf({ operation }: OperationResult): number {
  const texts = [operation.parameters, operation.meta].flatMap((each) =>
    Object.entries(each).flat(),
  );
  return texts.reduce((sum, text) => sum + text.length, 0);
}
