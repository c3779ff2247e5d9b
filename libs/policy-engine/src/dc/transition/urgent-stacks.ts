/** Decides which operations of a graph may wait only briefly for a look. */
import type { ResourceId } from "@quorate/core";
import type { Replica } from "@quorate/replica";
import type { Graph } from "@quorate/transition";
import { isLowering, isOperation } from "../../io/action-to-operation.ts";
import { isAtSystemShutdown } from "../../node-state/leave-request.ts";
import { mandatorySets, topOf } from "../../resource-state/related-resources.ts";
import { failedResources, gainingResources } from "./recovered-resources.ts";

/**
 * Returns a test for the first resource of a stack. It is true for a recovery, and for the stops of
 * a machine that shuts down. A start that follows a client's change, as after `enable`, is neither.
 */
export function urgentStacks(
  graph: Graph,
  replica: Replica,
  followsChange: boolean,
): (top: ResourceId) => boolean {
  const isFencing = graph.actions.some(({ kind, task }) => kind === "fence" && task !== "on");
  const gaining = gainingResources(graph).filter(
    (id) => !followsChange || isFencing || replica.displaced.has(topOf(replica, id)),
  );
  const leaving = graph.actions
    .filter(isOperation)
    .filter((action) => isLowering(action) && isAtSystemShutdown(replica.cib, action.node))
    .map(({ resource }) => resource);
  // The dependents of a recovered clone are in other stacks, and its recovery waits for their stops
  const setOf = mandatorySets(replica);
  const urgent = new Set(
    [...failedResources(graph, replica), ...gaining, ...leaving].map((id) =>
      setOf(topOf(replica, id)),
    ),
  );
  return (top) => urgent.has(setOf(top));
}
