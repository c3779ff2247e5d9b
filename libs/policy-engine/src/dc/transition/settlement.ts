/**
 * Tells the replicas when the cluster has settled after a change that removed orders, so that they
 * forget those orders. Source: docs/internals/deleted-resources.md.
 */
import type { LogIndex, ResourceId } from "@quorate/core";
import { type Replica, type Settled, configuredId } from "@quorate/replica";
import type { Action } from "@quorate/transition";
import type { DecisionInBrief } from "../../io/effects.ts";
import { topOf } from "../../resource-state/related-resources.ts";
import type { AdaptedPlan } from "./graph-passes.ts";

export class Settlement {
  readonly #replica: Replica;
  /** The last entry that the scheduler's input reflects. */
  #index: LogIndex = 0;
  /** The primitives whose actions are still to come. Null if there is nothing to report. */
  #waiting: Set<ResourceId> | null = null;

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  /** Call before every scheduler run. */
  onInput(): void {
    this.#index = this.#replica.applied;
    this.#waiting = null;
  }

  onPlan(decision: DecisionInBrief, plan: AdaptedPlan): void {
    const replica = this.#replica;
    const providers = replica.notes.formerOrders.map(({ provider }) => provider);
    if (providers.length === 0) return;
    const planned = new Set(plan.graph.actions.map(keyOf));
    // The change takes effect on an unmanaged resource only when it is managed again
    const unmanaged = (decision.state?.resources ?? []).filter(({ managed }) => !managed);
    this.#waiting = new Set([
      ...unmanaged.map(({ configId }) => configId),
      ...(decision.postponed ?? []).map(configuredId),
      ...providers.filter((id) => plan.held.has(topOf(replica, id))),
    ]);
    this.onUnfinished([
      ...decision.graph.actions.filter((one) => !planned.has(keyOf(one))),
      ...(decision.refusals ?? []),
      ...decision.actions.filter(({ blocked, from }) => blocked && from !== null),
    ]);
  }

  /** Call with the actions that a transition has left undone. */
  onUnfinished(actions: readonly Pick<Action, "resource">[]): void {
    for (const { resource } of actions)
      if (resource !== null) this.#waiting?.add(configuredId(resource));
  }

  /**
   * Call while the DC has nothing to do or decide. Returns at most one report for each decision.
   */
  take(): Settled | null {
    const [index, waiting] = [this.#index, this.#waiting];
    if (waiting === null) return null;
    this.#waiting = null;
    const providers = this.#replica.notes.formerOrders
      .filter((order) => order.index <= index)
      .map(({ provider }) => provider);
    if (providers.every((id) => waiting.has(id))) return null;
    return { index, except: [...new Set(providers.filter((id) => waiting.has(id)))] };
  }
}

function keyOf({ key, node }: Action): string {
  return `${key} ${node}`;
}
