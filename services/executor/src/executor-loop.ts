/**
 * Feeds the core one input at a time and performs its effects in order: what is persisted is on disk before anything that
 * rests on it happens. Decides nothing itself.
 */
import { QuorateError, type SessionId } from "@quorate/core";
import {
  type ExecutorCore,
  type ExecutorEffect,
  type ExecutorInput,
  type ExecutorReply,
  type ExecutorReport,
  type ExecutorRequest,
  type OperationResult,
  type RunOutcome,
  type StoredRecord,
  isFailure,
} from "@quorate/execution";
import { type Clock, type Logger, Mailbox, type Store, processStartTime } from "@quorate/runtime";
import type { AgentRun, AgentRunner, SpawnRequest } from "./agent-run.ts";
import { type MarkedProcesses, findMarked, killUntilGone, reap } from "./leftover.ts";

export interface LoopPorts {
  readonly core: ExecutorCore;
  readonly session: SessionId;
  readonly store: Store;
  readonly clock: Clock;
  readonly log: Logger;
  readonly run: AgentRunner;
  readonly report: (to: string, report: ExecutorReport) => void;
  readonly result: (result: OperationResult) => void;
  /** Called whenever the loop has got something done; it gets a turn of time at least every tick. */
  readonly progress: () => void;
}

/** Requests that may wait; beyond that the caller is told to come again. Inputs of our own are bounded by the runs there are. */
const REQUESTS_MAX = 500;
const INPUTS_MAX = 10_000;
const SETTLE_POLL_MS = 20;
/** Characters of what an agent said that are logged, the last ones. */
const STDERR_LENGTH_MAX = 4_096;
/** How the shell functions of the field's agents mark it. */
const REPORTS_ERROR = /\b(ERROR|CRIT): /;

interface Said {
  readonly outcome: RunOutcome;
  readonly stderr: string;
}

export class ExecutorLoop {
  readonly #ports: LoopPorts;
  readonly #mailbox: Mailbox<ExecutorInput>;
  readonly #runs = new Map<number, AgentRun>();
  readonly #replies = new Map<number, (reply: ExecutorReply) => void>();
  readonly #stop = new AbortController();
  /** Read when the first run of a former life is looked for: there is one for each resource with a monitor. */
  #marked: MarkedProcesses | null = null;
  #lastToken = 0;
  #ticking = false;

  constructor(ports: LoopPorts) {
    this.#ports = ports;
    this.#mailbox = new Mailbox((input) => this.#handle(input), INPUTS_MAX);
  }

  post(input: ExecutorInput): void {
    this.#mailbox.post(input);
  }

  /** Known at once, and not when its turn comes: a start may be waiting for the disk. */
  quorum(connected: boolean): void {
    this.#ports.core.noteQuorum(connected, this.#ports.clock.nowMs());
    this.post({ kind: "tick" });
  }

  /** One turn of time. Turns do not queue up behind a slow disk. */
  tick(): void {
    if (this.#ticking) return;
    this.#ticking = true;
    this.post({ kind: "tick" });
    void this.#mailbox.idle().then(() => void (this.#ticking = false));
  }

  /** Passes a request on; `answer` is called when the core answers it. @throws QuorateError QUORATE_OVERLOADED. */
  request(
    request: ExecutorRequest,
    from: "bus" | "local",
    answer: (reply: ExecutorReply) => void,
  ): void {
    if (this.#mailbox.size >= REQUESTS_MAX)
      throw new QuorateError("QUORATE_OVERLOADED", `${this.#mailbox.size} requests wait`);
    this.#lastToken += 1;
    this.#replies.set(this.#lastToken, answer);
    this.#mailbox.post({ kind: "request", token: this.#lastToken, from, request });
  }

  /** Waits for the agents that run, so that their results are written down; not longer than `deadlineMs`. What goes on is found again after the next start. */
  async settle(deadlineMs: number): Promise<void> {
    const until = performance.now() + deadlineMs;
    await this.#mailbox.idle();
    while (this.#isBusy() && performance.now() < until) {
      await new Promise((resolve) => setTimeout(resolve, SETTLE_POLL_MS));
      await this.#mailbox.idle();
    }
  }

  #isBusy(): boolean {
    return [...this.#runs.values()].some((run) => run.mayBeLeft?.() !== true);
  }

  /** Takes nothing more; resolves when the input under way is done with. The store may be closed then. */
  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#mailbox.idle();
  }

  async #handle(input: ExecutorInput): Promise<void> {
    if (this.#stop.signal.aborted) return; // the store is about to close; the next life finds what ran
    const { core, clock } = this.#ports;
    const effects = core.step(input, { nowMs: clock.nowMs(), wallMs: clock.wallMs() });
    for (const effect of effects) await this.#perform(effect);
    this.#ports.progress();
  }

  async #perform(effect: ExecutorEffect): Promise<void> {
    switch (effect.kind) {
      case "persist":
        return this.#ports.store.write(effect.records.map(storeChange));
      case "reply":
        this.#replies.get(effect.token)?.(effect.reply);
        this.#replies.delete(effect.token);
        return;
      case "spawn":
        return this.#spawn(effect);
      case "kill":
        return this.#runs.get(effect.callId)?.kill();
      case "reap":
        return this.#reap(effect);
      case "report":
        return this.#ports.report(effect.to, effect.report);
      case "result":
        this.#logResult(effect.result);
        return this.#ports.result(effect.result);
    }
  }

  #spawn(request: SpawnRequest): void {
    const { callId } = request;
    const { core, clock } = this.#ports;
    if (!core.mayBegin(request.operation, clock.nowMs()))
      return this.post({ kind: "withheld", callId });
    const run = this.#ports.run(request);
    this.#runs.set(callId, run);
    void run.pid.then((pid) => {
      if (pid !== null && this.#runs.has(callId))
        this.post({ kind: "spawned", callId, pid, startTime: processStartTime(pid) });
    });
    void run.ended.then(({ outcome, lingeringGroup, stderr = "" }) => {
      this.#logStderr(request, { outcome, stderr }, "the agent said");
      void run.lateStderr?.then((late) => {
        this.#logStderr(request, { outcome, stderr: late }, "the agent said when it had ended");
      });
      this.#runs.delete(callId);
      this.post({ kind: "ended", callId, outcome, lingering: lingeringGroup !== null });
      if (lingeringGroup !== null)
        this.#whenGone(callId, killUntilGone(lingeringGroup, this.#stop.signal));
    });
  }

  #reap(effect: Extract<ExecutorEffect, { kind: "reap" }>): void {
    const { resource, task, intervalMs } = effect.operation;
    // A monitor that recurs is looked for although it had ended, as a rule
    if (intervalMs === 0)
      this.#ports.log.warn(
        { resource, task, callId: effect.callId, pid: effect.pid },
        "an agent was running when the executor ended",
      );
    const marked = (): MarkedProcesses => (this.#marked ??= findMarked());
    this.#whenGone(effect.callId, reap(effect, this.#stop.signal, marked));
  }

  #whenGone(callId: number, gone: Promise<void>): void {
    void gone.then(() => {
      if (!this.#stop.signal.aborted) this.post({ kind: "gone", callId });
    });
  }

  /** Agents say most in what nobody needs to know: how a good monitor went. */
  #logStderr(request: SpawnRequest, said: Said, message: string): void {
    const { callId, operation } = request;
    const text = said.stderr.trim();
    if (text === "") return;
    const level = levelOf({ operation, ...said.outcome });
    const loud = level === "info" && REPORTS_ERROR.test(text) ? "error" : level;
    const stderr = text.slice(-STDERR_LENGTH_MAX);
    const { resource, task } = operation;
    this.#ports.log[loud]({ resource, task, callId, stderr }, message);
  }

  /** Parameters are never logged: some are secrets. */
  #logResult(result: OperationResult): void {
    const { operation, callId, status, rc, exitReason, execMs, queueMs } = result;
    const { resource, task, intervalMs } = operation;
    this.#ports.log[levelOf(result)](
      { resource, task, intervalMs, callId, status, rc, exitReason, execMs, queueMs },
      "operation ended",
    );
  }
}

/** What recurring monitors find as it should be comes again and again. */
function levelOf(result: Parameters<typeof isFailure>[0]): "warn" | "debug" | "info" {
  if (isFailure(result)) return "warn";
  return result.operation.intervalMs > 0 ? "debug" : "info";
}

function storeChange({
  key,
  value,
}: StoredRecord): { put: string; value: Uint8Array } | { remove: string } {
  return value === null ? { remove: key } : { put: key, value: Buffer.from(value, "utf8") };
}

/** Everything the store holds, as the core reads it. */
export function storedRecords(store: Store): StoredRecord[] {
  return Array.from(store.range(""), ([key, value]) => ({
    key,
    value: Buffer.from(value).toString("utf8"),
  }));
}
