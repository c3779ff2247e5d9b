/** The order in which the parts of a policy engine stop. A part that never started is skipped. */

/** First the engine stops taking work. What is in progress is finished. */
const STOP_STEPS = [
  "leadership", // first, as the handover needs the loop
  "metrics listener",
  "open listener",
  "local listener",
  "control listeners",
  "attribute listener",
  "background tasks",
  "timers",
  "policy loop",
] as const;

/** Then the engine releases its resources, each before its dependencies. */
const CLOSE_STEPS = [
  "disk monitor",
  "network file",
  "local services",
  "fallback routes",
  "scheduler",
  "decision store",
  "bus connection",
  "bus configuration",
  "key ring",
  "member list file",
  "log store",
  "database",
] as const;

type Step = (typeof STOP_STEPS | typeof CLOSE_STEPS)[number];
type Action = () => Promise<void> | void;

export class Shutdown {
  readonly #actions = new Map<Step, Action>();

  on(step: Step, action: Action): void {
    this.#actions.set(step, action);
  }

  async stopIntake(): Promise<void> {
    for (const action of this.#take(STOP_STEPS)) await action();
  }

  /** Runs every step even if one fails, because the next start opens the same store. */
  async close(): Promise<void> {
    const failures: unknown[] = [];
    for (const action of this.#take(CLOSE_STEPS)) {
      try {
        await action();
      } catch (error) {
        failures.push(error);
      }
    }
    if (failures.length > 0) throw failures[0];
  }

  /** Each action runs at most once. */
  #take(steps: readonly Step[]): readonly Action[] {
    const actions = steps.flatMap((step) => this.#actions.get(step) ?? []);
    for (const step of steps) this.#actions.delete(step);
    return actions;
  }
}
