/** Predicts a series of transitions: plans and simulates until nothing new is left. Pure. */
import type { Cib } from "@quorate/cib";
import { hasDelayedFirstRun } from "@quorate/executor";
import type { Action, Graph } from "@quorate/transition";
import { type Interruption, withFacts } from "../snapshot/facts.ts";
import { type Plan, planTransition } from "./plan-transition.ts";
import { interruptionsIn } from "./rules/placement-cycles.ts";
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
  const interrupted: Interruption[] = [];
  for (let cib = input; ;) {
    const last = planTransition(withFacts(cib, { interrupted }), nowMs, ranked);
    const isNew = hasNewOperations(last.graph, plans.at(-1)?.graph.actions ?? []);
    if (!isNew || plans.length === PLANS_MAX) return { plans, last, cib };
    if (plans.length > 0) interrupted.push(...interruptionsIn(last.graph.actions));
    plans.push(last);
    cib = nextInput(simulatePlan(cib, last, nowMs));
  }
}

/** False if the graph is empty, or only repeats the actions of the previous transition. */
export function hasNewOperations(graph: Graph, previous: readonly Action[]): boolean {
  const done = previous.filter(isReal);
  const unreported = new Set(done.filter(endsBeforeItsResult).map(operationKey));
  const keysOf = (actions: readonly Action[]): ReadonlySet<string> =>
    new Set(actions.map(operationKey).filter((key) => !unreported.has(key)));
  const [planned, before] = [keysOf(graph.actions.filter(isReal)), keysOf(done)];
  const isRepeated = planned.size === before.size && [...planned].every((key) => before.has(key));
  return planned.size > 0 && !isRepeated;
}

/** Such an action stays in every plan until its result is logged, which causes a decision. */
function endsBeforeItsResult(action: Action): boolean {
  return action.task === "cancel" || hasDelayedFirstRun(action);
}

/** The instances of an anonymous clone share their keys, because their numbers may change. */
function operationKey({ task, resource, intervalMs, node }: Action): string {
  return `${task} ${resource} ${intervalMs} ${node}`;
}

function isReal({ kind }: Action): boolean {
  return kind !== "pseudo";
}
