/**
 * The scheduler's thread as the policy-engine uses it. Whatever becomes of the thread, every
 * question is answered: with a decision, or with why there is none. A scheduler that fails or hangs
 * must not take the policy-engine with it: the next DC would ask the same question.
 */
import type { DecisionAbout, EngineInput } from "@quorate/policy-engine";
import { type Cib, type XmlElement, differenceOf } from "@quorate/cib";
import type { Finding } from "@quorate/core";
import { type Logger, TimeLimit, type WorkerHandle, startWorker } from "@quorate/runtime";
import type { DecisionRecord } from "../store/decision-record.ts";
import type { CibMessage, ScheduleReply, ScheduleRequest } from "./scheduler-thread.ts";

/**
 * All that a decision about some 4000 resources makes: what is moved into the old space in the
 * midst of it stays there for long.
 */
const YOUNG_MB = 384;

/** More of them make no decision quicker, and each wakes the thread. */
const REHEARSALS_MAX = 60;

export interface SchedulerDesk {
  /** Answered by `scheduled` or `scheduleFailed` with the same token, within the time limit. */
  /** `about`: what to keep in the history with it; null: nothing is kept. */
  ask(token: number, cib: Cib, wallMs: number, about?: DecisionAbout | null): void;
  /** See rehearsal.ts; nothing is answered. */
  rehearse(cib: Cib, wallMs: number): void;
  close(): Promise<void>;
}

export interface SchedulerDeskOptions {
  readonly log: Logger;
  readonly post: (input: EngineInput) => void;
  /** Entry module of the thread; by default the scheduler's. */
  readonly url?: URL;
  readonly timeoutMs: number;
  /** What is to be kept of a decision. */
  readonly keep?: (record: DecisionRecord) => void;
  /** What a decision of the DC leaves to be wrong. */
  readonly onFindings?: (findings: readonly Finding[]) => void;
}

export function createSchedulerDesk(options: SchedulerDeskOptions): SchedulerDesk {
  const desk = new Desk(options);
  return {
    ask: (token, cib, wallMs, about = null) => desk.ask(token, cib, wallMs, about),
    rehearse: (cib, wallMs) => desk.rehearse(cib, wallMs),
    close: () => desk.close(),
  };
}

class Desk {
  readonly #options: SchedulerDeskOptions;
  readonly #open: Map<number, TimeLimit> = new Map();
  /** Started when it is needed: after a failure, with the next question. */
  #thread: WorkerHandle<ScheduleRequest> | null = null;
  /** The document that the thread has; null: none yet. */
  #told: XmlElement | null = null;
  /** Asked of the present thread. */
  #rehearsals = 0;
  #closed = false;

  constructor(options: SchedulerDeskOptions) {
    this.#options = options;
    this.#thread = this.#start();
  }

  ask(token: number, cib: Cib, wallMs: number, about: DecisionAbout | null): void {
    if (this.#closed) return;
    const { timeoutMs } = this.#options;
    const onExpiry = (): void => this.#replace(`it took more than ${timeoutMs} ms`);
    this.#open.set(token, new TimeLimit(timeoutMs, { onExpiry }));
    this.#thread ??= this.#start();
    this.#thread.post({ kind: "schedule", token, cib: this.#tell(cib), wallMs, about });
  }

  rehearse(cib: Cib, wallMs: number): void {
    if (this.#rehearsals === REHEARSALS_MAX) return;
    this.#rehearsals += 1;
    this.#thread?.post({ kind: "rehearse", cib: this.#tell(cib), wallMs });
  }

  async close(): Promise<void> {
    this.#closed = true;
    for (const limit of this.#open.values()) limit.cancel();
    this.#open.clear();
    await this.#thread?.terminate();
  }

  /** To be posted: the thread counts on it from now on. */
  #tell({ root, version }: Cib): CibMessage {
    const difference =
      this.#told === null
        ? { kind: "new" as const, element: root }
        : differenceOf(this.#told, root);
    this.#told = root;
    return { difference, version };
  }

  #start(): WorkerHandle<ScheduleRequest> {
    this.#told = null;
    this.#rehearsals = 0;
    const thread: WorkerHandle<ScheduleRequest> = startWorker<ScheduleRequest, ScheduleReply>({
      url:
        this.#options.url ??
        new URL(
          `./scheduler-thread${import.meta.url.endsWith(".ts") ? ".ts" : ".js"}`,
          import.meta.url,
        ),
      name: "scheduler",
      data: null,
      youngMb: YOUNG_MB,
      onMessage: (reply) => this.#onReply(reply),
      onExit: ({ code, error }) => {
        if (this.#thread === thread)
          this.#replace(error?.message ?? `its thread ended with code ${code}`);
      },
    });
    return thread;
  }

  #onReply(reply: ScheduleReply): void {
    if ("record" in reply) return this.#options.keep?.(reply.record);
    if (!this.#forget(reply.token)) return;
    const { log, post } = this.#options;
    if (reply.decision === null)
      return post({ kind: "scheduleFailed", token: reply.token, why: reply.problem });
    if (reply.findings !== null) this.#options.onFindings?.(reply.findings);
    log.debug(
      { request: reply.token, actions: reply.decision.graph.actions.length },
      "scheduler answered",
    );
    post({ kind: "scheduled", token: reply.token, decision: reply.decision });
  }

  #forget(token: number): boolean {
    this.#open.get(token)?.cancel();
    return this.#open.delete(token);
  }

  /** Gives the thread up, and every question with it. */
  #replace(why: string): void {
    const { log, post } = this.#options;
    const thread = this.#thread;
    this.#thread = null;
    void thread?.terminate();
    log.error({ why }, "the scheduler's thread is given up; another starts with the next question");
    const lost = [...this.#open.keys()];
    for (const token of lost) this.#forget(token);
    for (const token of lost) post({ kind: "scheduleFailed", token, why });
  }
}
