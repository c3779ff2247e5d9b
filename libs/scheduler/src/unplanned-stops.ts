/** Computes the stop that a resource would get on a node, although a decision has none there. */
import type { NodeName, ResourceId } from "@quorate/core";
import { type Action, type Graph, withEdges } from "@quorate/transition";
import type { Amendment } from "./model/amendment.ts";
import type { Cluster } from "./model/cluster.ts";
import { displayId } from "./model/resource.ts";
import { unplannedAction } from "./report/graph.ts";
import { workingStateOf } from "./report/working-state.ts";
import type { Decision } from "./types.ts";

export interface UnplannedStop {
  readonly action: Action;
  /**
   * False if the resource or the node is in maintenance, or the resource is unmanaged or blocked.
   */
  readonly isManaged: boolean;
  /** True if it is unmanaged only because a stopped node has a copy. */
  readonly isStranded: boolean;
}

/** Takes the id that the resource's actions have, and may name another task. */
type StopFinder = (resource: ResourceId, node: NodeName, task?: string) => UnplannedStop | null;

const CHANGES = ["stop", "demote", "start", "promote", "migrate_to", "migrate_from"];

export function unplannedStops(decision: Decision): StopFinder {
  return unplannedStopsIn(workingStateOf(decision));
}

/** Adds the stops of copies that are assumed to be stopped, before their resources' changes. */
export function withAssumedStopped(
  graph: Graph,
  cluster: Cluster,
  amendments: readonly Amendment[],
): Graph {
  const due = amendments.filter(
    ({ kind, node, resource }) =>
      kind === "stop" && cluster.amended.of(node, resource).assumed === "assumeStopped",
  );
  if (due.length === 0) return graph;
  const stopOf = unplannedStopsIn(cluster);
  const stops = due
    .filter(({ node }) =>
      cluster.nodes.some(({ name, online, unclean }) => name === node && online && !unclean),
    )
    .flatMap(({ resource, node }) => stopOf(resource, node)?.action ?? [])
    .map((stop, at) => ({ ...stop, id: graph.actions.length + at }));
  const changes = Map.groupBy(
    graph.actions.filter(({ kind, task }) => kind === "rsc" && CHANGES.includes(task)),
    ({ resource }) => resource,
  );
  const edges = stops.flatMap(({ id: first, resource }) =>
    (changes.get(resource) ?? []).map(({ id: next }) => ({ first, next })),
  );
  return withEdges({ ...graph, actions: [...graph.actions, ...stops] }, edges).graph;
}

function unplannedStopsIn(cluster: Cluster): StopFinder {
  const primitives = cluster.allResources.filter(({ kind }) => kind === "primitive");
  const byId = Map.groupBy(primitives, displayId);
  return (id, name, task = "stop") => {
    const node = cluster.nodes.find((known) => known.name === name);
    const instances = byId.get(id) ?? [];
    if (node === undefined || instances.length === 0) return null;
    const resource =
      instances.find(({ runningOn }) => runningOn.includes(node)) ??
      instances.find(({ runningOn }) => runningOn.length === 0) ??
      instances[0]!;
    const isManaged = !node.maintenance && resource.managed;
    const isStranded =
      !node.maintenance && resource.runningOn.some(({ stranded }) => stranded.includes(resource));
    return { action: unplannedAction(cluster, { resource, node, task }), isManaged, isStranded };
  };
}
