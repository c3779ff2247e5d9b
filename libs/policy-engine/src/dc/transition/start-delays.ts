/**
 * `start-delay` of single operations (a start, say): the DC waits before it orders them, so that
 * nothing else waits. A decision that is made again because of something else repeats the same
 * operation: its wait goes on then, and does not begin again.
 */
import type { MonotonicMs } from "@quorate/core";
import { startDelayMs } from "@quorate/executor";
import type { Action } from "@quorate/transition";

export class StartDelays {
  /** Due times by key and node, of the decision before and of this one. */
  #before: ReadonlyMap<string, MonotonicMs> = new Map();
  #now = new Map<string, MonotonicMs>();

  /** There is a new decision: what it does not repeat is forgotten. */
  renew(): void {
    this.#before = this.#now;
    this.#now = new Map();
  }

  /** How long an action has still to wait; 0: it may be ordered. */
  waitMs(action: Action, nowMs: MonotonicMs): number {
    const delayMs = action.intervalMs > 0 ? 0 : startDelayMs(action);
    if (delayMs === 0) return 0;
    const key = `${action.key} ${action.node}`;
    const dueAtMs = this.#now.get(key) ?? this.#before.get(key) ?? nowMs + delayMs;
    if (dueAtMs > nowMs) this.#now.set(key, dueAtMs);
    else this.#now.delete(key);
    return Math.max(0, dueAtMs - nowMs);
  }
}
