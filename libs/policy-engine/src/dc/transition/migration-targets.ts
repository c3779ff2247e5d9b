/**
 * Postpones the departure of a node to which a guest may still be migrating. The DC decides again
 * when `migrate_to` ends, or when its source is fenced.
 */
import { type Replica, migrationsFromLostNodes } from "@quorate/replica";
import { type Graph, withoutActions } from "@quorate/transition";
import type { OpenOperation } from "./in-flight-operations.ts";

export function withoutTargetsLeaving(
  graph: Graph,
  open: readonly OpenOperation[],
  replica: Replica,
): Graph {
  const departures = graph.actions.filter(({ task }) => task === "do_shutdown");
  if (departures.length === 0) return graph;
  const running = open.filter(({ operation }) => operation.task === "migrate_to");
  const fenced = graph.actions.filter(({ kind }) => kind === "fence").map(({ node }) => node);
  const unseen = migrationsFromLostNodes(replica).filter(
    ({ from, isInPlan }) => !isInPlan && fenced.includes(from),
  );
  const targets = new Set([
    ...running.map(({ operation }) => operation.meta["migrate_target"]),
    ...unseen.map(({ to }) => to),
  ]);
  const early = departures.filter(({ node }) => targets.has(node!));
  return withoutActions(graph, new Set(early.map(({ id }) => id)));
}
