/**
 * One life of the policy-engine after the other. When its disk refuses a write, what is not written
 * is not sent either, and after a pause it begins again with what is on the disk; when its store
 * was made another one, it does so at once. Whoever shares the process with it, above all
 * membership and the executor, goes on. Every other failure ends the process.
 */
import { type Log, type MonotonicMs, type Timers, isQuorateError } from "@quorate/core";

export interface EngineLife {
  /** `onStarted` gets null, or why it cannot start. */
  start(onStarted: (failure: unknown) => void): void;
  end(onEnded: () => void): void;
}

/** What a life tells of itself. */
export interface LifeEnds {
  /** It cannot go on after this. */
  readonly onFailure: (error: unknown) => void;
  /** The next one is to begin now. */
  readonly onRenewal: () => void;
}

export interface LivesOptions<L extends EngineLife> {
  readonly timers: Timers;
  readonly log: Log;
  readonly begin: (ends: LifeEnds) => L;
  /** Ends the process. */
  readonly crash: (error: unknown) => void;
  readonly pauseMs?: { readonly first: number; readonly max: number };
}

const PAUSE_MS = { first: 1_000, max: 30_000 };
/** After a life that lasted so long the pauses begin again. */
const CALM_MS = 60_000;

export class Lives<L extends EngineLife> {
  readonly #options: LivesOptions<L>;
  readonly #pauseMs: { readonly first: number; readonly max: number };
  #present: L;
  #nextPauseMs: number;
  #bornAtMs: MonotonicMs;
  #isOver = false;
  #cancelNext = (): void => {};
  /** Told when the life that ends now has ended. */
  #whenEnded: (() => void)[] | null = null;

  constructor(options: LivesOptions<L>) {
    this.#options = options;
    this.#pauseMs = options.pauseMs ?? PAUSE_MS;
    this.#nextPauseMs = this.#pauseMs.first;
    this.#bornAtMs = options.timers.nowMs();
    this.#present = this.#bear();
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

  #bear(): L {
    this.#bornAtMs = this.#options.timers.nowMs();
    const isPresent = (): boolean => this.#present === life && this.#whenEnded === null;
    const life: L = this.#options.begin({
      onFailure: (error) => {
        if (!isStoreFailure(error)) return this.#options.crash(error);
        if (isPresent()) this.#onRefusal(error);
      },
      onRenewal: () => {
        if (!isPresent()) return;
        this.#options.log.info({}, "the policy-engine begins again with what is stored now");
        this.#end(() => this.#next());
      },
    });
    return life;
  }

  #onRefusal(error: unknown): void {
    const { timers, log } = this.#options;
    if (timers.nowMs() - this.#bornAtMs > CALM_MS) this.#nextPauseMs = this.#pauseMs.first;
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
      for (const tell of waiting) tell();
    });
  }

  #next(): void {
    if (this.#isOver) return;
    const life = this.#bear();
    this.#present = life;
    life.start((failure) => {
      if (failure === null || this.#present !== life) return;
      if (isStoreFailure(failure)) this.#onRefusal(failure);
      else this.#options.crash(failure);
    });
  }
}

function isStoreFailure(error: unknown): boolean {
  return isQuorateError(error) && error.code === "QUORATE_STORE_FAILED";
}
