/**
 * Reports an executor that keeps restarting. Its node is not lost if each process lives for a few
 * seconds, or if a failover would not help, but an operation may never finish between restarts.
 */
import type { MonotonicMs, SessionId } from "@quorate/core";
import { type Finding, finding } from "@quorate/health";
import type { TaskContext } from "./task-context.ts";

/**
 * The count of restarts is reset when the committed session has not changed for this long. This
 * exceeds `STABLE_UPTIME_MS`, because a slow disk delays the commit of each new session.
 */
const STABLE_MS = 30_000;
const RESTARTS_MIN = 5;

export class ExecutorRestartWatch {
  readonly #context: TaskContext;
  #session: SessionId | null = null;
  #sessionSinceMs: MonotonicMs = -Infinity;
  #restarts = 0;

  constructor(context: TaskContext) {
    this.#context = context;
  }

  get findings(): readonly Finding[] {
    if (this.#restarts < RESTARTS_MIN) return [];
    return [finding("executor", { node: this.#context.node })];
  }

  tick(): void {
    const { node, engine, timers } = this.#context;
    const nowMs = timers.nowMs();
    if (nowMs - this.#sessionSinceMs >= STABLE_MS) this.#restarts = 0;
    const session = engine.replica.nodes.get(node)?.session ?? null;
    if (session === null || session === this.#session) return;
    if (this.#session !== null) this.#restarts += 1;
    [this.#session, this.#sessionSinceMs] = [session, nowMs];
  }
}
