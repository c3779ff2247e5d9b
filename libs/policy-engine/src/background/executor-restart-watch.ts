/**
 * Reports an executor in a crash loop. Each new process answers the DC, so the node is not lost,
 * but the DC may never get an operation through between two restarts.
 */
import type { Finding, MonotonicMs, SessionId } from "@quorate/core";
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
    const { node } = this.#context;
    const text =
      `${node}: its executor keeps restarting, so resources there may not be recovered. ` +
      `Run \`quorate node standby ${node}\`, and read \`journalctl -u quorate-executor\` there`;
    return [{ kind: "executor", severity: "critical", node, resource: null, text }];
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
