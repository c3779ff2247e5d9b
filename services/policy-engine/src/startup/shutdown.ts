/** The order in which the parts of a policy engine stop. A part that never started is skipped. */

/** The first shutdown phase: the engine stops accepting work, and finishes the work in progress. */
const STOP_STEPS = [
  "leadership", // hand over leadership first, because the handover needs the loop
  "metrics listener",
  "open listener",
  "local listener",
  "control listeners",
  "background tasks",
  "network watch",
  "node checks",
  "replication checks",
  "rolling ports", // before the wait ends, so that its end is not reported as a failure
  "wait for hooks",
  "wait for database helpers",
  "timers",
  "policy loop",
] as const;

/**
 * The second shutdown phase: the engine closes its parts. Each part is closed before the parts that
 * it depends on.
 */
const CLOSE_STEPS = [
  "attribute listener", // agents use it while the executor of quorate-node waits for them
  "disk monitor",
  "shared files",
  "network file",
  "host key file",
  "secret files",
  "configuration changes", // the subscription would keep the stopped engine in memory
  "local services",
  "fallback routes",
  "analysis",
  "validation",
  "scheduler",
  "decision store",
  "bus connection",
  "bus logins",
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

  /**
   * Runs every closing step even if a step fails, because the next start must be able to open the
   * same store.
   */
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

  /**
   * Removes and returns the actions registered for these steps, so that each action runs at most
   * once.
   */
  #take(steps: readonly Step[]): readonly Action[] {
    const actions = steps.flatMap((step) => this.#actions.get(step) ?? []);
    for (const step of steps) this.#actions.delete(step);
    return actions;
  }
}
