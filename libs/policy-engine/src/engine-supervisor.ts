/**
 * One life of the policy-engine after the other. When its disk refuses a write, what is not written
 * is not sent either, and after a pause it begins again with what is on the disk; when its store
 * was made another one, it does so at once. Whoever shares the process with it, above all
 * membership and the executor, goes on. Every other failure ends the process.
 */
import { type Log, type MonotonicMs, type Timers, isQuorateError } from "@quorate/core";

export interface EngineInstance {
  /** `onStarted` gets null, or why it cannot start. */
  start(onStarted: (failure: unknown) => void): void;
  end(onEnded: () => void): void;
}

/** What a life tells of itself. */
export interface InstanceHooks {
  /** It cannot go on after this. */
  readonly onFailure: (error: unknown) => void;
  /** The next one is to begin now. */
  readonly onRestartRequest: () => void;
}

export interface EngineSupervisorOptions<L extends EngineInstance> {
  readonly timers: Timers;
  readonly log: Log;
  readonly begin: (hooks: InstanceHooks) => L;
  /** Ends the process. */
  readonly crash: (error: unknown) => void;
  readonly pauseMs?: { readonly first: number; readonly max: number };
}

const PAUSE_MS = { first: 1_000, max: 30_000 };
/** After a life that lasted so long the pauses begin again. */
const BACKOFF_RESET_MS = 60_000;

export class EngineSupervisor<L extends EngineInstance> {
  readonly #options: EngineSupervisorOptions<L>;
  readonly #pauseMs: { readonly first: number; readonly max: number };
  #present: L;
  #nextPauseMs: number;
  #startedAtMs: MonotonicMs;
  #isOver = false;
  #cancelNext = (): void => {};
  /** Told when the life that ends now has ended. */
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

  /** Of the first life: later ones tell nobody. */
  start(onStarted: (failure: unknown) => void): void {
    this.#present.start(onStarted);
  }

  /** No other life begins. `onOver`: none is just ending. */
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
        this.#options.log.info({}, "the policy-engine begins again with what is stored now");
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
      "the policy-engine cannot write to its disk: it begins again after a pause, and the node " +
      "goes on without it";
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
