/** Predicts the planner's input once a plan has been carried out. */
import type { Cib } from "@quorate/cib";
import { simulateGraph } from "@quorate/scheduler";
import { isOperation } from "../io/action-to-operation.ts";
import { factsOf, placeKey, withFacts, withNodesOff } from "../snapshot/facts.ts";
import type { Plan } from "./plan-transition.ts";

export function simulatePlan(cib: Cib, plan: Plan, nowMs: number): Cib {
  const { actions } = plan.graph;
  const fencings = actions.filter(({ kind, task }) => kind === "fence" && task !== "on");
  const off = fencings.map(({ node }) => node!);
  const stops = actions.filter(isOperation).filter(({ task }) => task === "stop");
  const stopped = new Set(stops.map(placeKey));
  const successors = factsOf(cib).successors.filter(({ holders }) =>
    holders.some((one) => !stopped.has(placeKey(one)) && !off.includes(one.node)),
  );
  return withFacts(withNodesOff(simulateGraph(cib, plan, nowMs).after, off), { successors });
}
