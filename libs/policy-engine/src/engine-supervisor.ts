/**
 * Restarts the policy engine inside its process. After a failed disk write, the engine stops
 * without sending anything that depends on the write, and restarts from its stored state after a
 * pause. After the store changes identity, the engine restarts at once. Other services in the
 * process, such as membership and the executor, keep running. On any other failure the process
 * exits.
 */
import { type Log, type MonotonicMs, type Timers, isQuorateError } from "@quorate/core";

export interface EngineInstance {
  /** `onStarted` gets null on success, or the error. */
  start(onStarted: (failure: unknown) => void): void;
  end(onEnded: () => void): void;
}

/** The callbacks through which an engine instance asks to be replaced. */
export interface InstanceHooks {
  /** The instance has failed and cannot continue. */
  readonly onFailure: (error: unknown) => void;
  /** The instance should be restarted at once. */
  readonly onRestartRequest: () => void;
}

export interface EngineSupervisorOptions<L extends EngineInstance> {
  readonly timers: Timers;
  readonly log: Log;
  readonly begin: (hooks: InstanceHooks) => L;
  /** Exits the process. */
  readonly crash: (error: unknown) => void;
  readonly pauseMs?: { readonly first: number; readonly max: number };
}

/**
 * The maximum is short because the DC declares a node lost if it does not become ready in time. A
 * node whose disk was repaired must not miss that deadline by waiting here.
 */
const PAUSE_MS = { first: 1_000, max: 4_000 };
/** The backoff resets once an instance has run for this long. */
const BACKOFF_RESET_MS = 60_000;

export class EngineSupervisor<L extends EngineInstance> {
  readonly #options: EngineSupervisorOptions<L>;
  readonly #pauseMs: { readonly first: number; readonly max: number };
  #present: L;
  #nextPauseMs: number;
  #startedAtMs: MonotonicMs;
  #isOver = false;
  #cancelNext = (): void => {};
  /**
   * Callbacks that wait for the current engine instance to stop. Null unless the instance is
   * stopping.
   */
  #whenEnded: (() => void)[] | null = null;

  constructor(options: EngineSupervisorOptions<L>) {
    this.#options = options;
    this.#pauseMs = options.pauseMs ?? PAUSE_MS;
    this.#nextPauseMs = this.#pauseMs.first;
    this.#startedAtMs = options.timers.nowMs();
    this.#present = this.#createInstance();
  }

  get present(): L {
    return this.#present;
  }

  /** Starts the first instance. `onStarted` is not called for restarts. */
  start(onStarted: (failure: unknown) => void): void {
    this.#present.start(onStarted);
  }

  /**
   * Prevents further restarts. Calls `onOver` as soon as no instance is in the middle of stopping.
   */
  stop(onOver: () => void): void {
    this.#isOver = true;
    this.#cancelNext();
    if (this.#whenEnded === null) onOver();
    else this.#whenEnded.push(onOver);
  }

  #createInstance(): L {
    this.#startedAtMs = this.#options.timers.nowMs();
    const isPresent = (): boolean => this.#present === instance && this.#whenEnded === null;
    const instance: L = this.#options.begin({
      onFailure: (error) => {
        if (!isStoreFailure(error)) return this.#options.crash(error);
        if (isPresent()) this.#onWriteFailure(error);
      },
      onRestartRequest: () => {
        if (!isPresent()) return;
        this.#options.log.info({}, "restarting the policy-engine from its stored state");
        this.#end(() => this.#next());
      },
    });
    return instance;
  }

  #onWriteFailure(error: unknown): void {
    const { timers, log } = this.#options;
    if (timers.nowMs() - this.#startedAtMs > BACKOFF_RESET_MS)
      this.#nextPauseMs = this.#pauseMs.first;
    const pauseMs = this.#nextPauseMs;
    this.#nextPauseMs = Math.min(2 * pauseMs, this.#pauseMs.max);
    const message =
      "the policy-engine cannot write to its disk and will restart after a pause; " +
      "the node's other services keep running";
    log.error({ error, pauseMs }, message);
    this.#end(() => {
      this.#cancelNext = timers.after(pauseMs, () => this.#next());
    });
  }

  #end(then: () => void): void {
    this.#whenEnded = [];
    this.#present.end(() => {
      const waiting = this.#whenEnded ?? [];
      this.#whenEnded = null;
      if (!this.#isOver) then();
      for (const callback of waiting) callback();
    });
  }

  #next(): void {
    if (this.#isOver) return;
    const instance = this.#createInstance();
    this.#present = instance;
    instance.start((failure) => {
      if (failure === null || this.#present !== instance) return;
      if (isStoreFailure(failure)) this.#onWriteFailure(failure);
      else this.#options.crash(failure);
    });
  }
}

function isStoreFailure(error: unknown): boolean {
  return isQuorateError(error) && error.code === "QUORATE_STORE_FAILED";
}
