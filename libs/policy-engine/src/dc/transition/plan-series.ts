/**
 * Follows every complete transition by a confirming decision, until a plan has no new operation.
 * Source: docs/architecture.md, "When the DC plans".
 */
import type { MonotonicMs, ResourceId } from "@quorate/core";
import type { Action, Graph } from "@quorate/transition";
import { holdBack } from "../../planning/graph/hold-back.ts";
import { hasNewOperations, interruptionsIn, operationKey } from "../../planning/settle.ts";
import type { Indexed } from "../../resource-state/constrained-resources.ts";
import { tiedTo, topOf } from "../../resource-state/related-resources.ts";

/** After this many confirming plans with new operations, each further one waits for a pause. */
const UNPAUSED_PLANS_MAX = 10;
const PAUSE = { minMs: 1_000, maxMs: 60_000 };

export interface PlanContext {
  readonly isConfirmation: boolean;
  /** True if operations of earlier transitions still run, so that even an empty plan is not final. */
  readonly isBusy: boolean;
}

export class PlanSeries {
  /** The actions that a confirming plan must not merely repeat. */
  #previous: readonly Action[] = [];
  /** The number of confirming plans with new operations since the cluster was last settled. */
  #length = 0;
  #dueAtMs: MonotonicMs = Infinity;
  /** The resource of each stop, demotion and migration of those plans, by operation. */
  readonly #interruptions = new Map<string, ResourceId>();
  readonly #cycling = new Set<ResourceId>();

  /** True if the series has passed its limit. */
  get isEndless(): boolean {
    return this.#length >= UNPAUSED_PLANS_MAX;
  }

  /** The resources that every plan would move again. */
  get cycling(): readonly ResourceId[] {
    return [...this.#cycling].sort();
  }

  /** Call with a complete transition's actions, or with those that the interlock has left undone. */
  onEnd(actions: readonly Action[], nowMs: MonotonicMs): void {
    const pauseMs = PAUSE.minMs * 2 ** (this.#length - UNPAUSED_PLANS_MAX);
    this.#previous = actions;
    this.#dueAtMs = nowMs + (this.isEndless ? Math.min(pauseMs, PAUSE.maxMs) : 0);
  }

  /** Returns true once, when the confirming decision is due. */
  takeDue(nowMs: MonotonicMs): boolean {
    if (nowMs < this.#dueAtMs) return false;
    this.#dueAtMs = Infinity;
    return true;
  }

  /**
   * Some constraints have no stable placement. So confirming plans may interrupt a copy in the same
   * way only once, until a plan leaves it and all tied resources alone.
   */
  withoutCycles(graph: Graph, resources: Indexed, { isConfirmation, isBusy }: PlanContext): Graph {
    if (this.#interruptions.size === 0) return graph;
    const changing = tiedTo(
      resources,
      graph.actions.flatMap(({ resource }) => resource ?? []),
    );
    for (const [key, resource] of isBusy ? [] : this.#interruptions) {
      if (changing.has(topOf(resources, resource))) continue;
      this.#interruptions.delete(key);
      this.#cycling.delete(resource);
    }
    const repeated = (isConfirmation ? interruptionsIn(graph) : []).flatMap(
      (action) => this.#interruptions.get(operationKey(action)) ?? [],
    );
    for (const resource of repeated) this.#cycling.add(resource);
    const hold = { reason: "its placement does not settle", resources: repeated };
    return holdBack(graph, [hold], { resources, followers: "overtake" }).graph;
  }

  /** Call for every plan. Returns false if it has no new operation, and so is not carried out. */
  onPlan(graph: Graph, { isConfirmation, isBusy }: PlanContext): boolean {
    const isNew = hasNewOperations(graph, isConfirmation ? this.#previous : []);
    this.#dueAtMs = Infinity;
    if (!isNew && !isBusy) this.#length = 0;
    if (!isNew || !isConfirmation) return isNew;
    this.#length += 1;
    for (const action of interruptionsIn(graph))
      this.#interruptions.set(operationKey(action), action.resource!);
    return true;
  }
}
