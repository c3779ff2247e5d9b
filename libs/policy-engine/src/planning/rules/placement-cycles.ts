/**
 * Some constraints have no stable placement, so that every plan moves a resource again. Source:
 * docs/architecture.md, "When the DC plans".
 */
import { configuredId } from "@quorate/replica";
import type { Action } from "@quorate/transition";
import { isOperation } from "../../io/action-to-operation.ts";
import { type Interruption, placeKey } from "../../snapshot/facts.ts";
import type { Draft, Restriction } from "./rule.ts";

export const CYCLING = "its placement does not settle";

const INTERRUPTIONS: ReadonlySet<string> = new Set(["stop", "demote", "migrate_to"]);

/** Keeps a healthy copy as it is, if a confirming plan has interrupted it in this way before. */
export function pinsOfCycling({ facts, decision }: Draft): readonly Restriction[] {
  if (facts.interrupted.length === 0) return [];
  const keyOf = (step: Interruption): string => `${step.task} ${placeKey(step)}`;
  const earlier = new Set(facts.interrupted.map(keyOf));
  const failed = decision.state.resources.flatMap((copy) => (copy.failed ? copy.configId : []));
  return interruptionsIn(decision.graph.actions)
    .filter((step) => earlier.has(keyOf(step)) && !failed.includes(configuredId(step.resource)))
    .map(({ resource, node }) => ({ kind: "pin", resource, node, reason: CYCLING }));
}

export function interruptionsIn(actions: readonly Action[]): readonly Interruption[] {
  return actions
    .filter(isOperation)
    .filter(({ task }) => INTERRUPTIONS.has(task))
    .map(({ task, resource, node }) => ({ task, resource, node }));
}
