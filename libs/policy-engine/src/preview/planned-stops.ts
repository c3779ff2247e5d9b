/** Finds the order of the stops in a transition graph. Pure. */
import type { NodeName, ResourceId } from "@quorate/core";
import type { Action, ActionId, Graph } from "@quorate/transition";

/** Returns, for each primitive and node, how many stops must run one after another before it. */
export function plannedStops({ actions }: Graph): Map<ResourceId, Map<NodeName, number>> {
  const isStop = ({ task, node, agent }: Action): boolean =>
    task === "stop" && node !== null && agent !== null;
  const followers = Map.groupBy(
    actions.flatMap((action) => action.after.map((id) => ({ id, action }))),
    ({ id }) => id,
  );
  const awaited = new Map(actions.map(({ id, after }) => [id, after.length]));
  const depths = new Map<ActionId, number>();
  const stops = new Map<ResourceId, Map<NodeName, number>>();
  const ready = actions.filter(({ after }) => after.length === 0);
  for (const action of ready) {
    const depth = depths.get(action.id) ?? 0;
    if (isStop(action)) {
      const byNode = stops.get(action.resource!) ?? new Map<NodeName, number>();
      stops.set(action.resource!, byNode.set(action.node!, depth));
    }
    for (const { action: next } of followers.get(action.id) ?? []) {
      depths.set(next.id, Math.max(depths.get(next.id) ?? 0, depth + Number(isStop(action))));
      awaited.set(next.id, awaited.get(next.id)! - 1);
      if (awaited.get(next.id) === 0) ready.push(next);
    }
  }
  return stops;
}
