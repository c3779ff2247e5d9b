/**
 * Follows every complete transition by a confirming decision, until a plan has no new operation.
 * Source: docs/architecture.md, "When the DC plans".
 */
import type { MonotonicMs } from "@quorate/core";
import type { Graph } from "@quorate/transition";
import { hasNewOperations } from "../../planning/settle.ts";

/** After this many confirming plans with new operations, each further one waits for a pause. */
const UNPAUSED_PLANS_MAX = 10;
const PAUSE = { minMs: 1_000, maxMs: 60_000 };

export class PlanSeries {
  /** The graph of the last complete transition. */
  #completed: Graph | null = null;
  /** The number of confirming plans with new operations since the cluster was last settled. */
  #length = 0;
  #dueAtMs: MonotonicMs = Infinity;

  /** True if the series has passed its limit. */
  get isEndless(): boolean {
    return this.#length >= UNPAUSED_PLANS_MAX;
  }

  onComplete(graph: Graph, nowMs: MonotonicMs): void {
    const pauseMs = PAUSE.minMs * 2 ** (this.#length - UNPAUSED_PLANS_MAX);
    this.#completed = graph;
    this.#dueAtMs = nowMs + (this.isEndless ? Math.min(pauseMs, PAUSE.maxMs) : 0);
  }

  /** Returns true once, when the confirming decision is due. */
  takeDue(nowMs: MonotonicMs): boolean {
    if (nowMs < this.#dueAtMs) return false;
    this.#dueAtMs = Infinity;
    return true;
  }

  /** Call for every plan. Returns false if the cluster is settled, so that the plan is not run. */
  onPlan(graph: Graph, isConfirmation: boolean): boolean {
    const isNew = hasNewOperations(graph, isConfirmation ? this.#completed : null);
    this.#dueAtMs = Infinity;
    this.#length = isNew ? this.#length + Number(isConfirmation) : 0;
    return isNew;
  }
}
