/**
 * A promotion follows all starts of its clone. So a replica that keeps dying, and whose restart
 * waits for a pause, is left out of the plan that promotes another. The next plan starts it.
 */
import { INTERIM_META, type Interim } from "@quorate/executor";
import type { Graph } from "@quorate/transition";
import { isOperation } from "../../io/action-to-operation.ts";
import { topOf } from "../../resource-state/related-resources.ts";
import { placesOf } from "../../snapshot/facts.ts";
import type { Draft, Restriction, Ruling } from "./rule.ts";

const REASON = "its restart is paused, and would delay a promotion";

export function bansOfPausedReplicas(draft: Draft): readonly Restriction[] {
  const { facts, decision, resources, nowMs } = draft;
  const paused = facts.pausedRestarts.filter(({ untilMs }) => nowMs < untilMs);
  if (paused.length === 0) return [];
  const byTask = Map.groupBy(decision.graph.actions.filter(isOperation), ({ task }) => task);
  const starts = placesOf(byTask.get("start") ?? []);
  const promotions = Map.groupBy(byTask.get("promote") ?? [], ({ resource }) =>
    topOf(resources, resource),
  );
  return paused
    .filter((place) => starts.has(place))
    .filter(({ resource, node }) =>
      promotions.get(topOf(resources, resource))?.every((one) => one.node !== node),
    )
    .map(({ resource, node }) => ({ kind: "ban", resource, node, reason: REASON }));
}

/** The start that was left out is no sign of a placement that does not settle. */
export function decideAfterPromotions({ actions }: Graph, draft: Draft): Ruling {
  const { restrictions, resources } = draft;
  const clones = restrictions.flatMap(({ reason, resource }) =>
    reason === REASON ? topOf(resources, resource) : [],
  );
  if (clones.length === 0) return {};
  const marks = actions
    .filter(isOperation)
    .filter(
      ({ task, resource }) => task === "promote" && clones.includes(topOf(resources, resource)),
    )
    .map(({ id }) => ({ action: id, meta: { [INTERIM_META]: "decision" satisfies Interim } }));
  return { marks };
}
