/**
 * The executor's event loop. It feeds requests and agent events into the core, and performs the
 * core's effects on the store, the agents and the DC. All decisions are made in executor-core.ts.
 */
import {
  CoreLoop,
  DiskWait,
  type Log,
  QuorateError,
  type ResourceId,
  Ticker,
  type Timers,
  WakeTimer,
  type Written,
} from "@quorate/core";
import type {
  ExecutorEffect,
  ExecutorInput,
  RunOutcome,
  SecretReading,
  SpawnRequest,
  StoredRecord,
} from "./effect.ts";
import type { ExecutorCore } from "./executor-core.ts";
import { isFailure } from "./failure.ts";
import { groupEffects } from "./group-effects.ts";
import { isLook } from "./looks.ts";
import type { ExecutorReply, ExecutorReport, ExecutorRequest, OperationResult } from "./types.ts";
import type { WatchTarget } from "./watch-target.ts";

export type ReapRequest = Extract<ExecutorEffect, { readonly kind: "reap" }>;

export interface RunningAgent {
  /** Kills the agent's process group. `onEnded` is called afterwards. */
  kill(): void;
  /**
   * True if executor shutdown need not wait for this run, because it has no running process and can
   * be retried later.
   */
  mayBeLeft(): boolean;
}

/** Callbacks for one agent run. None is called before `run` has returned. */
export interface AgentListener {
  /** The agent process has started. `pid` and `startTime` identify it even if the pid is reused. */
  readonly onSpawned: (pid: number, startTime: string | null) => void;
  /** Called once. If `isLingering` is true, some processes are still alive and `onGone` follows. */
  readonly onEnded: (outcome: RunOutcome, isLingering: boolean) => void;
  readonly onGone: () => void;
}

export interface AgentPort {
  run(request: SpawnRequest, listener: AgentListener): RunningAgent;
  /** Kills any processes left by a previous executor incarnation, then calls `onGone`. */
  reap(request: ReapRequest, onGone: () => void): void;
  /** Kills the agents that were run with this session, and does not wait for them. */
  reapLooks(session: string): void;
}

export interface WatchListener {
  /** Called once, within about a second, even if nothing can be watched. */
  readonly onReady: () => void;
  /** `event` says what happened, such as "process 4711 exited". It may be a false alarm. */
  readonly onEvent: (event: string) => void;
}

export interface WatchPort {
  /** Replaces the resource's watch. */
  watch(resource: ResourceId, targets: readonly WatchTarget[], listener: WatchListener): void;
  unwatch(resource: ResourceId): void;
}

export interface SecretPort {
  /** Calls `onRead` once, after it has returned, and also if the disk hangs. */
  read(name: string, onRead: (reading: SecretReading) => void): void;
}

export interface ExecutorPorts {
  readonly timers: Timers;
  /** Defers a step so that inputs arriving together are batched. See CoreLoop. */
  readonly soon?: (begin: () => void) => void;
  readonly log: Log;
  readonly store: { write(records: readonly StoredRecord[], written: Written): void };
  readonly agents: AgentPort;
  readonly secrets: SecretPort;
  /** Without it, only the regular monitors find failures. */
  readonly watches?: WatchPort;
  /** Sends a report to the DC. Delivery may fail; the core resends until acknowledged. */
  readonly report: (to: string, report: ExecutorReport) => void;
  readonly result: (result: OperationResult) => void;
  /** Follows the results of a `repeatResults`, on the same ordered path. */
  readonly repeatEnd: () => void;
  /**
   * Signals that the executor loop is alive. Called after each step, and so at least once per tick.
   * While a stalled disk blocks the loop, `diskWaitMs` is how long the loop has been blocked;
   * otherwise `diskWaitMs` is 0.
   */
  readonly progress: (diskWaitMs: number) => void;
  readonly onCrash: (error: unknown) => void;
}

/**
 * Maximum number of queued requests. Further requests are refused, and their callers must retry.
 * Other kinds of input need no limit, because each agent run produces only a few.
 */
const REQUESTS_MAX = 500;
const INPUTS_PER_STEP = 32;
/** Timer resolution for monitor intervals, time budgets and report retries. */
const TICK_MS = 100;
/** In idle mode, ticks only signal liveness, and monitors have a timer of their own. */
const IDLE_TICK_MS = 500;

const NOT_STARTED: RunOutcome = { status: "error", rc: 1, exitReason: "" };

type From = "bus" | "local";

export class ExecutorLoop {
  readonly #core: ExecutorCore;
  readonly #ports: ExecutorPorts;
  readonly #loop: CoreLoop<ExecutorInput, ExecutorEffect>;
  readonly #diskWait: DiskWait;
  readonly #runs = new Map<number, RunningAgent>();
  readonly #answers = new Map<number, (reply: ExecutorReply) => void>();
  /** The authority of the last claim that was answered, and so is on disk. */
  #claimed: SpawnRequest["authority"] | null = null;
  #lastToken = 0;
  /** The number of calls that wait for their secrets. */
  #readers = 0;
  #isStopped = false;
  #isIdleMode = false;
  readonly #ticker: Ticker;
  readonly #deadline: WakeTimer;

  constructor(core: ExecutorCore, ports: ExecutorPorts) {
    this.#core = core;
    this.#ports = ports;
    const { timers } = ports;
    this.#diskWait = new DiskWait(timers);
    this.#ticker = new Ticker(timers, () => this.#tick());
    this.#deadline = new WakeTimer(timers, () => this.#tick());
    this.#loop = new CoreLoop({
      step: (inputs) => {
        const time = { nowMs: timers.nowMs(), wallMs: timers.wallMs() };
        const steps = inputs.map((input) => core.step(input, time));
        return steps.length > 1 ? groupEffects(steps) : steps.flat();
      },
      persist: ({ records }, written) => ports.store.write(records, this.#diskWait.track(written)),
      perform: (effect) => this.#perform(effect),
      onStepDone: () => {
        ports.progress(0);
        this.#planTicks();
      },
      onCrash: (error) => ports.onCrash(error),
      waitingMax: REQUESTS_MAX,
      perStep: INPUTS_PER_STEP,
      ...(ports.soon === undefined ? {} : { soon: ports.soon }),
    });
  }

  /** Restores the stored state and starts the tick timer. */
  start(): void {
    this.#post({ kind: "restored" });
    this.#ticker.start(TICK_MS);
  }

  /**
   * Applies a quorum change immediately, bypassing the input queue, because a start operation may
   * be waiting for the disk.
   */
  quorum(isConnected: boolean, isIdleMode: boolean = false): void {
    if (this.#isStopped) return;
    this.#isIdleMode = isIdleMode;
    this.#core.noteQuorum(isConnected, this.#ports.timers.nowMs());
    this.#loop.postLatest("tick", { kind: "tick" });
  }

  /**
   * Queues a request and calls `answer` with the core's reply.
   * @throws QuorateError QUORATE_OVERLOADED
   */
  request(request: ExecutorRequest, from: From, answer: (reply: ExecutorReply) => void): void {
    if (this.#isStopped) return;
    const { size } = this.#loop;
    if (size >= REQUESTS_MAX)
      throw new QuorateError("QUORATE_OVERLOADED", `${size} requests are already queued`);
    this.#lastToken += 1;
    const token = this.#lastToken;
    this.#answers.set(token, answer);
    this.#post({ kind: "request", token, from, request });
  }

  /** Makes the next monitors write to the disk, so that a stall or an error of it shows. */
  doubtDisk(): void {
    if (this.#isStopped || !this.#ticker.isRunning) return;
    this.#loop.postLatest("diskInDoubt", { kind: "diskInDoubt" });
  }

  /** True if inputs are pending, or if stopping now would lose the result of a running agent. */
  get isBusy(): boolean {
    if (this.#loop.size > 0 || this.#readers > 0) return true;
    return [...this.#runs.values()].some((run) => !run.mayBeLeft());
  }

  /** Stops the tick timer, which drives the recurring monitors. */
  stopTicks(): void {
    this.#ticker.stop();
    this.#deadline.stop();
  }

  /**
   * Stops accepting input. Calls `onStopped` when the current step is done and the store can be
   * closed.
   */
  stop(onStopped: () => void): void {
    this.#isStopped = true;
    this.stopTicks();
    this.#loop.stop();
    this.#loop.onceIdle(onStopped);
  }

  /** Stops at once and drops pending work, as if the process had been killed. */
  abandon(): void {
    this.#isStopped = true;
    this.#loop.abandon();
  }

  #post(input: ExecutorInput): void {
    if (!this.#isStopped) this.#loop.post(input);
  }

  #planTicks(): void {
    if (!this.#ticker.isRunning) return;
    const dueMs = this.#isIdleMode ? this.#core.nextTickMs : Number.NEGATIVE_INFINITY;
    const leftMs = dueMs - this.#ports.timers.nowMs();
    this.#ticker.setPeriod(leftMs > 0 ? IDLE_TICK_MS : TICK_MS);
    this.#deadline.set(leftMs > 0 && leftMs < IDLE_TICK_MS ? dueMs : null);
  }

  /** Skips the tick while the loop is busy, so that ticks do not pile up behind a slow disk. */
  #tick(): void {
    if (this.#loop.isIdle) return this.#post({ kind: "tick" });
    const { stalledMs } = this.#diskWait;
    if (stalledMs > 0) this.#ports.progress(stalledMs);
  }

  #perform(effect: Exclude<ExecutorEffect, { readonly kind: "persist" }>): void {
    switch (effect.kind) {
      case "reply": {
        if (effect.reply.kind === "claimed") this.#claimed = effect.reply.authority;
        const answer = this.#answers.get(effect.token);
        this.#answers.delete(effect.token);
        return answer?.(effect.reply);
      }
      case "spawn":
        return this.#watchAndSpawn(effect);
      case "readSecrets":
        return this.#readSecrets(effect);
      case "unwatch":
        return this.#ports.watches?.unwatch(effect.resource);
      case "kill":
        return this.#runs.get(effect.callId)?.kill();
      case "reap":
        return this.#ports.agents.reap(effect, () =>
          this.#post({ kind: "gone", callId: effect.callId }),
        );
      case "reapLooks":
        return this.#ports.agents.reapLooks(effect.session);
      case "report":
        return this.#ports.report(effect.to, effect.report);
      case "result":
        this.#logResult(effect.result);
        return this.#ports.result(effect.result);
      case "repeat":
        return effect.results.forEach((result) => this.#ports.result(result));
      case "repeatEnd":
        return this.#ports.repeatEnd();
    }
  }

  #readSecrets({ callId, names }: Extract<ExecutorEffect, { kind: "readSecrets" }>): void {
    const readings = new Map<string, SecretReading>();
    this.#readers += 1;
    for (const name of names)
      this.#ports.secrets.read(name, (reading) => {
        readings.set(name, reading);
        if (readings.size < names.length) return;
        this.#readers -= 1;
        this.#post({ kind: "secretsRead", callId, readings });
      });
  }

  #watchAndSpawn(request: SpawnRequest): void {
    const { callId, operation, watch } = request;
    const { resource } = operation;
    const { watches } = this.#ports;
    if (watch === undefined || watches === undefined) return this.#spawn(request);
    const waiting: RunningAgent = {
      kill: () => {
        this.#runs.delete(callId);
        this.#post({ kind: "ended", callId, outcome: NOT_STARTED, lingering: false });
      },
      mayBeLeft: () => true,
    };
    this.#runs.set(callId, waiting);
    watches.watch(resource, watch, {
      onReady: () => {
        if (this.#isStopped || this.#runs.get(callId) !== waiting) return;
        this.#runs.delete(callId);
        // Another DC may have claimed the executor meanwhile
        this.#spawn({ ...request, authority: this.#claimed ?? request.authority });
      },
      onEvent: (event) => this.#noticed(resource, event),
    });
  }

  /** At most one event per resource waits in the queue. */
  #noticed(resource: ResourceId, event: string): void {
    if (this.#isStopped || !this.#ticker.isRunning) return;
    this.#ports.log.debug({ resource, event }, "watch event");
    this.#loop.postLatest(`noticed/${resource}`, { kind: "noticed", resource, event });
  }

  #spawn(request: SpawnRequest): void {
    const { callId, operation } = request;
    const { agents, timers } = this.#ports;
    if (!this.#core.mayBegin(operation, timers.nowMs()))
      return this.#post({ kind: "withheld", callId });
    const run = agents.run(request, {
      onSpawned: (pid, startTime) => {
        if (this.#runs.has(callId)) this.#post({ kind: "spawned", callId, pid, startTime });
      },
      onEnded: (outcome, lingering) => {
        this.#runs.delete(callId);
        this.#post({ kind: "ended", callId, outcome, lingering });
      },
      onGone: () => this.#post({ kind: "gone", callId }),
    });
    this.#runs.set(callId, run);
    // A spawn blocks the thread, and one step may have many
    this.#ports.progress(0);
  }

  /** Logs a result without the operation's parameters, which may contain secrets. */
  #logResult(result: OperationResult): void {
    const { operation, callId, status, rc, exitReason, execMs, queueMs } = result;
    const { resource, task, intervalMs } = operation;
    const outcome = { callId, status, rc, exitReason, execMs, queueMs };
    this.#ports.log[levelOf(result)]({ resource, task, intervalMs, ...outcome }, "operation ended");
  }
}

/**
 * Returns the log level for a result. Looks and successful recurring monitors are frequent, so
 * they use debug.
 */
export function levelOf(result: Parameters<typeof isFailure>[0]): "warn" | "debug" | "info" {
  if (isLook(result.operation)) return "debug";
  if (isFailure(result)) return "warn";
  return result.operation.intervalMs > 0 ? "debug" : "info";
}
