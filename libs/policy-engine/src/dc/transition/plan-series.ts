/**
 * Follows every complete transition by a confirming decision, until a plan has no new operation.
 * Source: docs/architecture.md, "When the DC plans".
 */
import type { MonotonicMs, ResourceId } from "@quorate/core";
import type { Action, Graph } from "@quorate/transition";
import { interruptionsIn } from "../../planning/rules/placement-cycles.ts";
import { hasNewOperations } from "../../planning/settle.ts";
import { type Interruption, placeKey } from "../../snapshot/facts.ts";

/** After this many confirming plans with new operations, each further one waits for a pause. */
const UNPAUSED_PLANS_MAX = 10;
const PAUSE = { minMs: 1_000, maxMs: 60_000 };

export interface PlanContext {
  readonly isConfirmation: boolean;
  /** True if operations of earlier transitions still run, so that an empty plan is not final. */
  readonly isBusy: boolean;
  /** The resources that the plan has pinned, because they would move again. */
  readonly cycling?: readonly ResourceId[] | undefined;
}

export class PlanSeries {
  /** The actions that a confirming plan must not merely repeat. */
  #previous: readonly Action[] = [];
  /** The number of confirming plans with new operations since the cluster was last settled. */
  #length = 0;
  #isConfirming = false;
  #dueAtMs: MonotonicMs = Infinity;
  readonly #interrupted = new Map<string, Interruption>();
  #cycling: readonly ResourceId[] = [];

  /** True if the series has passed its limit. */
  get isEndless(): boolean {
    return this.#length >= UNPAUSED_PLANS_MAX;
  }

  /** The resources that were pinned when the last series ended. */
  get cycling(): readonly ResourceId[] {
    return this.#cycling;
  }

  /** The fact of that name, for the next confirming plan. */
  get interrupted(): readonly Interruption[] {
    return [...this.#interrupted.values()];
  }

  /** Call when a transition is closed, with the operations that it has sent. */
  onClose(sent: readonly Action[]): void {
    for (const step of this.#isConfirming ? interruptionsIn(sent) : [])
      this.#interrupted.set(`${step.task} ${placeKey(step)}`, step);
  }

  /**
   * Call with the actions of a transition that has done all that the interlock allows, or with none
   * when an operation has outlasted its transition.
   */
  confirm(actions: readonly Action[], nowMs: MonotonicMs): void {
    const pauseMs = PAUSE.minMs * 2 ** (this.#length - UNPAUSED_PLANS_MAX);
    this.#previous = actions;
    this.#dueAtMs = nowMs + (this.isEndless ? Math.min(pauseMs, PAUSE.maxMs) : 0);
  }

  /** Call before every scheduler run, since any decision serves as the confirming one. */
  onInput(): void {
    this.#dueAtMs = Infinity;
  }

  /** Returns true once, when the confirming decision is due. */
  takeDue(nowMs: MonotonicMs): boolean {
    if (nowMs < this.#dueAtMs) return false;
    this.#dueAtMs = Infinity;
    return true;
  }

  /** Call for every plan. Returns false if it has no new operation, and so is not carried out. */
  onPlan(graph: Graph, { isConfirmation, isBusy, cycling = [] }: PlanContext): boolean {
    const isNew = hasNewOperations(graph, isConfirmation ? this.#previous : []);
    this.#isConfirming = isConfirmation;
    if (isNew) this.#length += Number(isConfirmation);
    else if (!isBusy) this.#endSeries(cycling);
    return isNew;
  }

  /** A cycle is remembered, so that a later change moves its resources only once. */
  #endSeries(cycling: readonly ResourceId[]): void {
    this.#length = 0;
    this.#cycling = cycling;
    for (const [key, { resource }] of this.#interrupted)
      if (!cycling.includes(resource)) this.#interrupted.delete(key);
  }
}
