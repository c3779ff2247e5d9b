/** Grants a plan its follow-up, unless the plan only repeats the one that it follows. Pure. */
import type { Graph } from "@quorate/transition";

export class FollowUps {
  #isAsked = false;
  /** The actions of the previous transition, if it got a follow-up. */
  #followed: string | null = null;

  onPlan(needsFollowUp: boolean): void {
    this.#isAsked = needsFollowUp;
  }

  /** An empty plan ends the series, so a later plan repeats nothing. */
  onEmptyPlan(): void {
    this.#followed = null;
  }

  /** Call once for each transition that ends. */
  isDue({ actions }: Graph, isComplete: boolean): boolean {
    const isAsked = this.#isAsked && isComplete;
    const keys = isAsked ? actions.map(({ key, node }) => `${key} ${node}`).join() : null;
    const isDue = keys !== null && keys !== this.#followed;
    this.#followed = isDue ? keys : null;
    return isDue;
  }
}
