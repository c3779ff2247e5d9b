/**
 * Remembers the failed starts and promotions that keep each primitive off a node. A **retry** is a
 * start or promotion on such a node, whatever the product calls it.
 */
import type { Attempt } from "./scene.ts";

/** See docs/adr/0054-retries.md. */
export type FailureKind = "ordinary" | "disk" | "timeout" | "refusal";

export interface FailedStart extends Attempt {
  readonly kind: FailureKind;
  /** When it last failed on this node, not counting the retries within one outage. */
  readonly firstAtMs: number;
  /** True if the primitive has had the role on some node since the last failure on this one. */
  hasRunSince: boolean;
}

export class FailedStarts {
  #failures: readonly FailedStart[] = [];
  /** By primitive, the node of a refusal that ends all retries. It outlasts that node's boot. */
  readonly refusals: Map<string, string> = new Map();

  of(id: string): readonly FailedStart[] {
    return this.#failures.filter((one) => one.id === id);
  }

  on(id: string, node: string): FailedStart | undefined {
    return this.of(id).find((one) => one.node === node);
  }

  onFailure(attempt: Attempt, kind: FailureKind, nowMs: number): void {
    const earlier = this.on(attempt.id, attempt.node);
    const firstAtMs = earlier?.hasRunSince === false ? earlier.firstAtMs : nowMs;
    if (kind === "refusal") this.refusals.set(attempt.id, attempt.node);
    else if (this.refusals.get(attempt.id) === attempt.node) this.refusals.delete(attempt.id);
    this.forget(({ id, node }) => id === attempt.id && node === attempt.node);
    this.#failures = [...this.#failures, { ...attempt, kind, firstAtMs, hasRunSince: false }];
  }

  /** Also called for as long as a copy has the role that this task gives it. */
  onRunning(id: string, task: string): void {
    this.refusals.delete(id);
    for (const failure of this.of(id)) failure.hasRunSince ||= failure.task === task;
  }

  forget(matches: (failure: FailedStart) => boolean): void {
    this.#failures = this.#failures.filter((one) => !matches(one));
  }
}
