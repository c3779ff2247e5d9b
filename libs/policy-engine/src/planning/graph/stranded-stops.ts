/** Finds the stops that would leave a service down, because its restart is no longer planned. */
import { gainOf } from "@quorate/interlock";
import { configuredId } from "@quorate/replica";
import type { Graph } from "@quorate/transition";
import { type OperationAction, isOperation } from "../../io/action-to-operation.ts";

/** Each task that ends a role, with that role. */
const ENDED_ROLES = [
  ["stop", "started"],
  ["demote", "promoted"],
] as const;

/**
 * Returns the stops and demotions of `rest` that have lost the start, migration or promotion which
 * `planned` has for their resource. A clone that only grows more slowly has none.
 */
export function strandedStops(planned: Graph, rest: Graph): readonly OperationAction[] {
  return ENDED_ROLES.flatMap(([task, role]) => {
    // Anonymous instances share their id. The promoted role also passes between unique ones
    const serviceOf = ({ resource }: OperationAction): string =>
      role === "promoted" ? configuredId(resource) : resource;
    const byService = (
      graph: Graph,
      test: (action: OperationAction) => boolean,
    ): ReadonlyMap<string, readonly OperationAction[]> =>
      Map.groupBy(graph.actions.filter(isOperation).filter(test), serviceOf);
    const isGain = (one: OperationAction): boolean =>
      one.task !== "migrate_to" && gainOf(one)?.role === role;
    const [due, kept] = [byService(planned, isGain), byService(rest, isGain)];
    return [...byService(rest, (one) => one.task === task)].flatMap(([id, ends]) => {
      const gains = kept.get(id) ?? [];
      if (gains.length >= Math.min(ends.length, due.get(id)?.length ?? 0)) return [];
      return ends.filter((end) => !gains.some(({ node }) => node === end.node));
    });
  });
}
