/** Keeps a healthy service running if the restrictions have cost it the start after its stop. */
import { configuredId } from "@quorate/replica";
import { withPredecessors } from "@quorate/transition";
import { isLowering, isOperation } from "../../io/action-to-operation.ts";
import { placeKey } from "../../snapshot/facts.ts";
import { strandedStops } from "../graph/stranded-stops.ts";
import type { Draft, Restriction } from "./rule.ts";

/** A stop on which another resource's stop or a fencing depends is still needed. */
export function pinsOfStranded(draft: Draft): readonly Restriction[] {
  const { unrestricted, restrictions, decision, ordered } = draft;
  if (restrictions.length === 0) return [];
  const { actions } = ordered.graph;
  const healthy = new Set(
    decision.state.resources.flatMap(({ id, configId, anonymous, role, failed, runningOn }) => {
      if (failed || runningOn.length !== 1) return [];
      const place = { resource: anonymous ? configId : id, node: runningOn[0]! };
      return `${role === "Promoted" ? "demote" : "stop"} ${placeKey(place)}`;
    }),
  );
  const stranded = new Set(
    strandedStops(unrestricted.graph, ordered.graph)
      .filter((one) => healthy.has(`${one.task} ${placeKey(one)}`))
      .map(placeKey),
  );
  const ending = actions.filter(isOperation).filter(isLowering);
  const needed = withPredecessors(actions, [
    ...actions.filter(({ kind }) => kind === "fence"),
    ...ending.filter((one) => !stranded.has(placeKey(one))),
  ]);
  const reason = "its start would wait for a resource that is held";
  return ending
    .filter(({ id }) => !needed.has(id))
    .map(({ task, resource, node }) => {
      const provider = restrictions.find(
        (one) =>
          one.provider !== undefined && configuredId(one.resource) === configuredId(resource),
      )?.provider;
      const pin = { kind: "pin", resource, node, reason } as const;
      if (provider === undefined) return pin;
      return { ...pin, refusal: { rule: "provider", task, resource, node, ...provider } };
    });
}
