/** Predicts a series of transitions: plans and simulates until a plan has no new operation. Pure. */
import type { Cib } from "@quorate/cib";
import { hasDelayedFirstRun } from "@quorate/executor";
import type { Action, Graph } from "@quorate/transition";
import { type Plan, planTransition } from "./plan-transition.ts";
import { simulatePlan } from "./simulate-plan.ts";

export interface Series {
  /** The plans that would be carried out, in order. */
  readonly plans: readonly Plan[];
  /** The plan that ends the series. It has the final placements, and the lasting holds. */
  readonly last: Plan;
  /** The input of `last`. */
  readonly cib: Cib;
}

export interface SettleOptions {
  /** See `schedule`. Default: none. */
  readonly ranked?: "acted" | "none";
  /** Turns the result of each simulated transition into the next input. */
  readonly nextInput?: (after: Cib) => Cib;
}

/** The DC goes on beyond this, but a prediction ends. */
const PLANS_MAX = 8;

export function settle(input: Cib, nowMs: number, options: SettleOptions = {}): Series {
  const { ranked = "none", nextInput = (after) => after } = options;
  const plans: Plan[] = [];
  for (let cib = input; ;) {
    const last = planTransition(cib, nowMs, ranked);
    const isNew = hasNewOperations(last.graph, plans.at(-1)?.graph ?? null);
    if (!isNew || plans.length === PLANS_MAX) return { plans, last, cib };
    plans.push(last);
    cib = nextInput(simulatePlan(cib, last, nowMs));
  }
}

/** False if the graph is empty, or only repeats the one that has just been carried out. */
export function hasNewOperations(graph: Graph, completed: Graph | null): boolean {
  const done = completed === null ? [] : operationsOf(completed);
  const unreported = new Set(done.filter(endsBeforeItsResult).map(keyOf));
  const keysOf = (actions: readonly Action[]): ReadonlySet<string> =>
    new Set(actions.map(keyOf).filter((key) => !unreported.has(key)));
  const [planned, before] = [keysOf(operationsOf(graph)), keysOf(done)];
  const isRepeated = planned.size === before.size && [...planned].every((key) => before.has(key));
  return planned.size > 0 && !isRepeated;
}

/** Such an action stays in every plan until its result is logged, which causes a decision. */
function endsBeforeItsResult(action: Action): boolean {
  return action.task === "cancel" || hasDelayedFirstRun(action);
}

function operationsOf({ actions }: Graph): readonly Action[] {
  return actions.filter(({ kind }) => kind !== "pseudo");
}

function keyOf({ task, key, node }: Action): string {
  return `${task} ${key} ${node}`;
}
