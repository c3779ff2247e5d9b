/**
 * The loop of a daemon: hands inputs to a pure core, and performs the core's effects in order. What
 * is persisted is on disk before any effect after it happens. Inputs that arrive meanwhile wait.
 * Services and the simulation run this code.
 */
import type { Written } from "./ports.ts";

interface AnyEffect {
  readonly kind: string;
}

type Persist<E extends AnyEffect> = Extract<E, { readonly kind: "persist" }>;
type Other<E extends AnyEffect> = Exclude<E, { readonly kind: "persist" }>;

export interface CoreLoopParts<Input, Effect extends AnyEffect> {
  readonly step: (inputs: readonly Input[]) => readonly Effect[];
  readonly persist: (effect: Persist<Effect>, written: Written) => void;
  readonly perform: (effect: Other<Effect>) => void;
  /** The core has more to do, although nothing has arrived. */
  readonly isPending?: () => boolean;
  /**
   * When the first step after a rest begins: what comes until then goes into it too. Default: at
   * once.
   */
  readonly soon?: (begin: () => void) => void;
  /** All effects of a step are done. */
  readonly onStepDone?: () => void;
  /** A write failed, or the program is wrong. Nothing more is done then. */
  readonly onCrash: (error: unknown) => void;
  /** `offer` sheds load while this many inputs wait. */
  readonly waitingMax: number;
  /** Inputs that one step takes. */
  readonly perStep: number;
}

export class CoreLoop<Input, Effect extends AnyEffect> {
  readonly #parts: CoreLoopParts<Input, Effect>;
  #waiting: Input[] = [];
  /** The waiting inputs that were given to `postLatest`, by kind. */
  readonly #latest = new Map<string, Input>();
  /** Of the present step, in order; those before `#next` are done. */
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

  /** Inputs that wait, and the step that is under way. */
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
   * Queues an input that must not be lost. The caller bounds the number of such inputs: each one
   * answers an effect, such as the end of an agent that the core started.
   */
  post(input: Input): void {
    if (this.#isStopped) return;
    this.#waiting.push(input);
    this.#call();
  }

  /** Queues an input that its sender repeats. Returns false, and drops it, if the queue is full. */
  offer(input: Input): boolean {
    if (this.#waiting.length >= this.#parts.waitingMax) return false;
    this.post(input);
    return true;
  }

  /** Queues an input of which only the newest of its `kind` matters, such as a tick. */
  postLatest(kind: string, input: Input): void {
    if (this.#isStopped) return;
    const older = this.#latest.get(kind);
    const at = older === undefined ? -1 : this.#waiting.lastIndexOf(older);
    if (at >= 0) this.#waiting.splice(at, 1);
    this.#latest.set(kind, input);
    this.post(input);
  }

  /** Takes no more inputs. The step under way is finished. */
  stop(): void {
    this.#isStopped = true;
    this.#waiting = [];
  }

  /** The process is gone: not even the step under way is finished. */
  abandon(): void {
    this.stop();
    this.#isInStep = false;
    this.#effects = [];
  }

  /** Calls `act` when nothing waits and no step is under way. */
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

  /** One effect, the end of a step, or the next one. False when there is nothing to do. */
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
