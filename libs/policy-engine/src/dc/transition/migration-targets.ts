/**
 * Postpones the departure of a node to which a guest may still be migrating. The DC decides again
 * when `migrate_to` ends, or when its source is fenced.
 */
import { type Replica, isLost } from "@quorate/replica";
import { type Graph, withoutActions } from "@quorate/transition";
import type { Grants } from "./grants.ts";

export function withoutTargetsLeaving(graph: Graph, grants: Grants, replica: Replica): Graph {
  const departures = graph.actions.filter(({ task }) => task === "do_shutdown");
  if (departures.length === 0) return graph;
  const fenced = graph.actions.filter(({ kind }) => kind === "fence").map(({ node }) => node);
  const willEnd = (source: string): boolean => !isLost(replica, source) || fenced.includes(source);
  const migrations = grants.holders.filter(
    ({ grant, source }) => grant !== undefined && source !== undefined && willEnd(source),
  );
  const early = departures.filter(({ node }) => migrations.some((one) => one.node === node));
  return withoutActions(graph, new Set(early.map(({ id }) => id)));
}
