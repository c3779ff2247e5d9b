/**
 * The schedule of recurring monitors. A monitor is due one interval after its previous run ended.
 */
import type { MonotonicMs, ResourceId } from "@quorate/core";
import { operationKey } from "./store-records.ts";
import type { Operation } from "./types.ts";

interface Entry {
  readonly operation: Operation;
  readonly dueAtMs: MonotonicMs;
}

export class RecurringMonitors {
  readonly #entries = new Map<string, Entry>();
  /** No monitor is due before this time, so most steps need not look at any. */
  #notBeforeMs: MonotonicMs = Number.POSITIVE_INFINITY;

  set(operation: Operation, dueAtMs: MonotonicMs): void {
    this.#entries.set(operationKey(operation), { operation, dueAtMs });
    this.#notBeforeMs = Math.min(this.#notBeforeMs, dueAtMs);
  }

  /**
   * Returns when the monitor with this operation key is next due, or null if it is not scheduled.
   */
  dueAtMs(operation: Operation): MonotonicMs | null {
    return this.#entries.get(operationKey(operation))?.dueAtMs ?? null;
  }

  /** Reschedules a monitor, unless it has been removed or replaced in the meantime. */
  reschedule(operation: Operation, dueAtMs: MonotonicMs): void {
    if (this.has(operation)) this.set(operation, dueAtMs);
  }

  /** Makes a scheduled monitor due at `dueAtMs`, unless it is due earlier. */
  advance(operation: Operation, dueAtMs: MonotonicMs): void {
    this.reschedule(operation, Math.min(dueAtMs, this.dueAtMs(operation) ?? dueAtMs));
  }

  /** True if this exact operation, with the same transition key, is scheduled. */
  has(operation: Operation): boolean {
    return (
      this.#entries.get(operationKey(operation))?.operation.transitionKey ===
      operation.transitionKey
    );
  }

  of(resource: ResourceId): Operation[] {
    const all = Array.from(this.#entries.values(), ({ operation }) => operation);
    return all.filter((operation) => operation.resource === resource);
  }

  remove(which: (operation: Operation) => boolean): void {
    for (const { operation } of this.#entries.values())
      if (which(operation)) this.#entries.delete(operationKey(operation));
  }

  /** When the next monitor is due; Infinity if none is scheduled. */
  get nextDueMs(): MonotonicMs {
    let nextMs = Number.POSITIVE_INFINITY;
    for (const { dueAtMs } of this.#entries.values()) nextMs = Math.min(nextMs, dueAtMs);
    return nextMs;
  }

  /** Returns the monitors that are due, most overdue first. */
  due(nowMs: MonotonicMs): Operation[] {
    if (nowMs < this.#notBeforeMs) return [];
    this.#notBeforeMs = this.nextDueMs;
    const due = [...this.#entries.values()].filter((entry) => entry.dueAtMs <= nowMs);
    return due.toSorted((a, b) => a.dueAtMs - b.dueAtMs).map(({ operation }) => operation);
  }
}
