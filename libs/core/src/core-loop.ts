/**
 * A daemon's event loop. It feeds inputs to a pure state machine (the "core") and performs the
 * resulting effects in order. A persist effect reaches the disk before any later effect runs;
 * inputs that arrive meanwhile are queued. Both the services and the simulator run this code.
 */
import type { Written } from "./io-interfaces.ts";

interface AnyEffect {
  readonly kind: string;
}

type Persist<E extends AnyEffect> = Extract<E, { readonly kind: "persist" }>;
type Other<E extends AnyEffect> = Exclude<E, { readonly kind: "persist" }>;

export interface CoreLoopParts<Input, Effect extends AnyEffect> {
  readonly step: (inputs: readonly Input[]) => readonly Effect[];
  readonly persist: (effect: Persist<Effect>, written: Written) => void;
  readonly perform: (effect: Other<Effect>) => void;
  /** True if the core needs another step even without new input. */
  readonly isPending?: () => boolean;
  /**
   * Defers the first step after an idle period, so that several inputs can be handled in one step.
   * If absent, the step begins immediately.
   */
  readonly soon?: (begin: () => void) => void;
  /** Called when all effects of a step have been performed. */
  readonly onStepDone?: () => void;
  /** Called when a write fails or the core throws. The loop then stops for good. */
  readonly onCrash: (error: unknown) => void;
  /** Queue length at which `offer` starts to drop inputs. */
  readonly waitingMax: number;
  /** Maximum number of inputs per step. */
  readonly perStep: number;
}

export class CoreLoop<Input, Effect extends AnyEffect> {
  readonly #parts: CoreLoopParts<Input, Effect>;
  #waiting: Input[] = [];
  /** The waiting inputs that were given to `postLatest`, by kind. */
  readonly #latest = new Map<string, Input>();
  /** Effects of the current step, in order. Entries before `#next` have been performed. */
  #effects: readonly Effect[] = [];
  #next = 0;
  #isInStep = false;
  #isRunning = false;
  #isWriting = false;
  #isStopped = false;
  #isCalled = false;
  #whenIdle: (() => void)[] = [];

  constructor(parts: CoreLoopParts<Input, Effect>) {
    this.#parts = parts;
  }

  /** Number of queued inputs, plus one if a step is in progress. */
  get size(): number {
    return this.#waiting.length + (this.isIdle ? 0 : 1);
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  get isIdle(): boolean {
    return !this.#isRunning && !this.#isWriting;
  }

  /**
   * Queues an input that must not be lost, even if the queue is full. The caller must keep the
   * number of such inputs bounded, by using this method only for results of earlier effects, such
   * as the exit of an agent.
   */
  post(input: Input): void {
    if (this.#isStopped) return;
    this.#waiting.push(input);
    this.#call();
  }

  /**
   * Queues an input that the sender will retry. If the queue is full, drops the input and returns
   * false.
   */
  offer(input: Input): boolean {
    if (this.#waiting.length >= this.#parts.waitingMax) return false;
    this.post(input);
    return true;
  }

  /** Queues an input, such as a tick, and removes any queued input of the same `kind`. */
  postLatest(kind: string, input: Input): void {
    if (this.#isStopped) return;
    const older = this.#latest.get(kind);
    const at = older === undefined ? -1 : this.#waiting.lastIndexOf(older);
    if (at >= 0) this.#waiting.splice(at, 1);
    this.#latest.set(kind, input);
    this.post(input);
  }

  /** Accepts no more inputs, but finishes the current step. */
  stop(): void {
    this.#isStopped = true;
    this.#waiting = [];
  }

  /** Stops immediately, as in a crash, without finishing the current step. */
  abandon(): void {
    this.stop();
    this.#isInStep = false;
    this.#effects = [];
  }

  /** Calls `act` once the queue is empty and no step is in progress. */
  onceIdle(act: () => void): void {
    if (this.isIdle && !this.#isCalled) act();
    else this.#whenIdle.push(act);
  }

  #call(): void {
    const { soon } = this.#parts;
    if (soon === undefined) return this.#run();
    if (this.#isCalled || !this.isIdle) return;
    this.#isCalled = true;
    soon(() => {
      this.#isCalled = false;
      this.#run();
    });
  }

  #run(): void {
    if (!this.isIdle) return;
    this.#isRunning = true;
    try {
      while (!this.#isWriting && this.#takeTurn());
    } catch (error) {
      this.#crash(error);
    }
    this.#isRunning = false;
    if (this.isIdle) for (const act of this.#whenIdle.splice(0)) act();
  }

  /** Performs one effect, ends the step, or starts the next step. Returns false if idle. */
  #takeTurn(): boolean {
    const { step, perform, perStep, isPending, onStepDone } = this.#parts;
    const effect = this.#effects[this.#next];
    if (effect !== undefined) {
      this.#next += 1;
      if (isPersist(effect)) this.#persist(effect);
      else perform(effect as Other<Effect>);
      return true;
    }
    if (this.#isInStep) {
      this.#isInStep = false;
      this.#effects = [];
      onStepDone?.();
      return true;
    }
    const isDue = this.#waiting.length > 0 || isPending?.() === true;
    if (this.#isStopped || !isDue) return false;
    const inputs = this.#waiting;
    this.#waiting = inputs.length > perStep ? inputs.splice(perStep) : [];
    this.#isInStep = true;
    this.#next = 0;
    this.#effects = step(inputs);
    return true;
  }

  #persist(effect: Persist<Effect>): void {
    this.#isWriting = true;
    this.#parts.persist(effect, (failure) => {
      this.#isWriting = false;
      if (failure !== null) this.#crash(failure);
      this.#run();
    });
  }

  #crash(error: unknown): void {
    this.abandon();
    this.#parts.onCrash(error);
  }
}

function isPersist<E extends AnyEffect>(effect: E): effect is Persist<E> {
  return effect.kind === "persist";
}
