/**
 * The client for the scheduler's worker thread. Every request gets a decision or an error, even if
 * the thread crashes or hangs. A scheduler failure must not crash the policy-engine, because the
 * next DC would schedule the same CIB and crash too.
 */
import type { DecisionAbout, EngineInput, ServiceOutlook } from "@quorate/policy-engine";
import { type Cib, type TreeDifference, type XmlElement, differenceOf } from "@quorate/cib";
import { type Logger, TimeLimit, type WorkerHandle, startWorker } from "@quorate/runtime";
import type { DecisionRecord } from "../store/decision-record.ts";
import { unpackDecision } from "./packed-decision.ts";
import { SlicedWork } from "./sliced-work.ts";
import type { CibMessage, ScheduleReply, ScheduleRequest } from "./scheduler-thread.ts";

/**
 * The size of V8's young generation. It holds the objects of a scheduler run with about 1000
 * resources. A larger one would speed up larger runs, but two thirds of it stay resident.
 */
const YOUNG_MB = 96;

/**
 * The maximum number of JIT warm-up runs. Further runs would only wake the thread without making
 * the scheduler faster.
 */
const WARM_UPS_MAX = 60;

export interface SchedulerClient {
  /**
   * Requests a scheduler decision. Within the time limit, the engine gets a `scheduled` or
   * `scheduleFailed` input with the same token. `about` is stored with the decision in the history.
   * If `about` is null, the decision is not stored, and neither is an empty confirmation.
   */
  ask(token: number, cib: Cib, wallMs: number, about?: DecisionAbout | null): void;
  /** Requests a warm-up run (see warm-up.ts). There is no reply. */
  warmUp(cib: Cib, wallMs: number): void;
  /** True if the current thread needs no more warm-up runs. */
  isWarm(): boolean;
  close(): Promise<void>;
}

export interface SchedulerClientOptions {
  readonly log: Logger;
  readonly post: (input: EngineInput) => void;
  /** The entry module of the worker thread. Defaults to scheduler-thread.ts. */
  readonly url?: URL;
  readonly timeoutMs: number;
  /** Receives the record of each decision for the history. */
  readonly keep?: (record: DecisionRecord) => void;
  /** Called after each scheduler run of the DC with the problems that the run could not resolve. */
  readonly onOutlook?: (outlook: ServiceOutlook) => void;
}

export function createSchedulerClient(options: SchedulerClientOptions): SchedulerClient {
  const client = new ThreadClient(options);
  return {
    ask: (token, cib, wallMs, about = null) => client.ask(token, cib, wallMs, about),
    warmUp: (cib, wallMs) => client.warmUp(cib, wallMs),
    isWarm: () => client.isWarm,
    close: () => client.close(),
  };
}

class ThreadClient {
  readonly #options: SchedulerClientOptions;
  readonly #open: Map<number, TimeLimit> = new Map();
  /** The messages to and from the current thread. The time limits of `#open` bound them. */
  readonly #transfers = new SlicedWork();
  /** Shared with the thread, which abandons a confirmation once this token is another one. */
  readonly #newestToken = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  /** The worker thread. Null after a failure, until the next request starts a new thread. */
  #thread: WorkerHandle<ScheduleRequest> | null = null;
  /** The CIB last sent to the thread, or null if none was sent yet. */
  #sent: XmlElement | null = null;
  /** The number of warm-up runs requested from the current thread. */
  #warmUps = 0;
  #closed = false;

  constructor(options: SchedulerClientOptions) {
    this.#options = options;
    this.#thread = this.#start();
  }

  ask(token: number, cib: Cib, wallMs: number, about: DecisionAbout | null): void {
    if (this.#closed) return;
    if (about !== null) Atomics.store(this.#newestToken, 0, token);
    const { timeoutMs } = this.#options;
    const onExpiry = (): void => this.#replace(`it took more than ${timeoutMs} ms`);
    this.#open.set(token, new TimeLimit(timeoutMs, { onExpiry }));
    this.#thread ??= this.#start();
    this.#transfers.add(
      this.#send(cib, (sent) => ({ kind: "schedule", token, cib: sent, wallMs, about })),
    );
  }

  get isWarm(): boolean {
    return this.#warmUps === WARM_UPS_MAX;
  }

  warmUp(cib: Cib, wallMs: number): void {
    if (this.isWarm || this.#transfers.isBusy) return;
    this.#warmUps += 1;
    if (this.#thread !== null)
      this.#transfers.add(this.#send(cib, (sent) => ({ kind: "warmUp", cib: sent, wallMs })));
  }

  async close(): Promise<void> {
    this.#closed = true;
    for (const limit of this.#open.values()) limit.cancel();
    this.#open.clear();
    this.#transfers.clear();
    await this.#thread?.terminate();
  }

  /** Sends the difference from the last CIB. The request carries its last slice. */
  *#send(
    { root, version }: Cib,
    requestOf: (cib: CibMessage) => ScheduleRequest,
  ): Generator<void, void> {
    let difference: TreeDifference = [];
    for (const next of differenceOf(this.#sent, root)) {
      if (difference.length > 0) {
        this.#thread?.post({ kind: "slice", difference });
        yield;
      }
      difference = next;
    }
    this.#sent = root;
    this.#thread?.post(requestOf({ difference, version }));
  }

  #start(): WorkerHandle<ScheduleRequest> {
    this.#sent = null;
    this.#warmUps = 0;
    const thread: WorkerHandle<ScheduleRequest> = startWorker<ScheduleRequest, ScheduleReply>({
      url:
        this.#options.url ??
        new URL(
          `./scheduler-thread${import.meta.url.endsWith(".ts") ? ".ts" : ".js"}`,
          import.meta.url,
        ),
      name: "scheduler",
      data: this.#newestToken,
      youngMb: YOUNG_MB,
      onMessage: (reply) => this.#transfers.add(this.#receive(reply)),
      onExit: ({ code, error }) => {
        if (this.#thread === thread)
          this.#replace(error?.message ?? `its thread exited with code ${code}`);
      },
    });
    return thread;
  }

  *#receive(reply: ScheduleReply): Generator<void, void> {
    if ("record" in reply) return this.#options.keep?.(reply.record);
    if (reply.decision !== null) yield* unpackDecision(reply);
    if (!this.#forget(reply.token)) return;
    const { log, post } = this.#options;
    if (reply.decision === null)
      return post({ kind: "scheduleFailed", token: reply.token, why: reply.problem });
    if (reply.outlook !== null) this.#options.onOutlook?.(reply.outlook);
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

  /** Terminates the thread and fails all pending requests. */
  #replace(why: string): void {
    const { log, post } = this.#options;
    const thread = this.#thread;
    this.#thread = null;
    this.#transfers.clear();
    void thread?.terminate();
    log.error({ why }, "the scheduler thread failed; the next request starts a new one");
    const lost = [...this.#open.keys()];
    for (const token of lost) this.#forget(token);
    for (const token of lost) post({ kind: "scheduleFailed", token, why });
  }
}
