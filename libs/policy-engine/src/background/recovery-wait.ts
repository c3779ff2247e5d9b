/** Makes a background check wait while a recovery needs the processors, for a bounded time. */
import type { MonotonicMs } from "@quorate/core";
import type { TaskContext } from "./task-context.ts";

type EngineState = Pick<TaskContext["engine"], "replica" | "isInTransition">;

/** A recovery that takes longer may be stuck, and the check may show why. */
const WAIT_MS_MAX = 300_000;

export class RecoveryWait {
  #sinceMs: MonotonicMs | null = null;

  /** Call at every tick of the check, whether it is due or not. Any transition counts. */
  mustWait({ replica, isInTransition }: EngineState, nowMs: MonotonicMs): boolean {
    const isRecovering =
      isInTransition === true ||
      [...replica.nodes.values()].some(({ condition }) => condition === "fencing");
    this.#sinceMs = isRecovering ? (this.#sinceMs ?? nowMs) : null;
    return this.#sinceMs !== null && nowMs - this.#sinceMs < WAIT_MS_MAX;
  }
}
