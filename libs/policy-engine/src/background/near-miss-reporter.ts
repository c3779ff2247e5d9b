/**
 * Submits warnings about near misses: heartbeat gaps that almost got a node declared lost.
 * near-miss-warnings.ts decides which gaps deserve a warning.
 */
import { NearMissWarnings } from "../problems/near-miss-warnings.ts";
import { type TaskContext, isDc, timeOf } from "./task-context.ts";

export class NearMissReporter {
  readonly #context: TaskContext;
  readonly #warnings: NearMissWarnings;
  #isSubmitting = false;

  constructor(context: TaskContext) {
    this.#context = context;
    this.#warnings = new NearMissWarnings(context.node);
  }

  tick(): void {
    const context = this.#context;
    const { engine, log } = context;
    const misses = engine.report?.nearMisses;
    if (misses === undefined || this.#isSubmitting) return;
    const now = { misses, isDc: isDc(context), ...timeOf(context) };
    const warning = this.#warnings.next(engine.replica, now);
    if (warning === null) return;
    this.#isSubmitting = true;
    context.submit(warning, (error) => {
      this.#isSubmitting = false;
      if (error !== null)
        log.warn({ why: error.message }, "cannot submit a near-miss warning; retrying");
    });
  }
}
