/**
 * Implements `start-delay` for non-recurring operations. The delay runs on the DC before the
 * command is sent, so that other actions are not blocked. If a new scheduler decision contains the
 * same operation, the delay continues instead of restarting.
 */
import type { MonotonicMs } from "@quorate/core";
import { startDelayMs } from "@quorate/executor";
import type { Action } from "@quorate/transition";

export class StartDelays {
  /** Due times by action key and node, for the previous and the current decision. */
  #before: ReadonlyMap<string, MonotonicMs> = new Map();
  #now = new Map<string, MonotonicMs>();

  /**
   * Call for each new scheduler decision. Delays of actions that are not in that decision are
   * dropped.
   */
  renew(): void {
    this.#before = this.#now;
    this.#now = new Map();
  }

  /** Returns the action's remaining delay, or 0 if it may be sent. */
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
