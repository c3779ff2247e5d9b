/** Reads the facts that a history shows, for a dry run on a CIB that comes without a ledger. */
import { OCF_EXIT } from "@quorate/ocf";
import { configuredId } from "@quorate/replica";
import type { ClusterState } from "@quorate/scheduler";
import type { Facts } from "../snapshot/facts.ts";

export type VisibleFacts = Pick<Facts, "lastPrimaries" | "copies">;

/** The `known` facts take precedence. */
export function visibleFacts(state: ClusterState, known: VisibleFacts): VisibleFacts {
  const { resources, failedOperations } = state;
  const primaries = resources
    .filter(({ role }) => role === "Promoted")
    .flatMap(({ configId: resource, runningOn }) => runningOn.map((node) => ({ resource, node })));
  const crashes = failedOperations
    .filter(({ task, rc }) => task === "monitor" && rc === OCF_EXIT.notRunning)
    .flatMap(({ resource: id, node }): Facts["copies"] => {
      const copy = resources.find(
        ({ configId, failed, runningOn }) =>
          configId === configuredId(id) && failed && runningOn.includes(node),
      );
      if (copy === undefined) return [];
      const crashedAs = copy.role === "Promoted" ? "promoted" : "started";
      return [{ resource: copy.anonymous ? copy.configId : id, node, state: "crashed", crashedAs }];
    });
  return {
    lastPrimaries: known.lastPrimaries.length > 0 ? known.lastPrimaries : primaries,
    copies: known.copies.length > 0 ? known.copies : crashes,
  };
}
