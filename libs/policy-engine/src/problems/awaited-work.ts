/** Finds the resources that wait for the DC's work in progress. */
import type { NodeName, ResourceId } from "@quorate/core";
import { type Replica, configuredId, resourceIndex } from "@quorate/replica";
import type { Action, ActionId, Graph } from "@quorate/transition";
import { tiedTo, topOf } from "../resource-state/related-resources.ts";

export interface WorkInProgress {
  readonly run: { readonly graph: Graph; readonly due: readonly Action[] } | null;
  /** The operations of earlier transitions that still run. */
  readonly leftover: readonly {
    readonly node: NodeName;
    readonly operation: { readonly resource: ResourceId };
  }[];
  /** The top-level resources whose actions were left out of the graph. */
  readonly held: ReadonlySet<ResourceId>;
}

/** Returns top-level resources. An operation on a `silent` node is no work. */
export function awaitingWork(
  { run, leftover, held }: WorkInProgress,
  replica: Replica,
  silent: readonly NodeName[],
): ReadonlySet<ResourceId> {
  const due = (run?.due ?? []).filter(
    ({ kind, node }) => kind === "fence" || !silent.includes(node!),
  );
  const ordered = resourcesOf(withSuccessors(run?.graph.actions ?? [], due));
  // The graph omits what waits for an earlier operation, a probe or the stop of a deleted resource
  const earlier = leftover.flatMap(({ node, operation }) =>
    silent.includes(node) ? [] : operation.resource,
  );
  const probed = resourcesOf(
    due.filter(({ task, intervalMs }) => task === "monitor" && intervalMs === 0),
  );
  const configured = resourceIndex(replica).topOf;
  const isDeleting = resourcesOf(due).some((id) => !configured.has(configuredId(id)));
  return new Set([
    ...ordered.map((id) => topOf(replica, id)),
    ...tiedTo(replica, [...earlier, ...probed]),
    ...((isDeleting || earlier.length > 0) && silent.length === 0 ? held : []),
  ]);
}

function withSuccessors(actions: readonly Action[], first: readonly Action[]): readonly Action[] {
  const followers = actions.map((): ActionId[] => []);
  for (const { id, after } of actions) for (const before of after) followers[before]!.push(id);
  const found = new Set(first.map(({ id }) => id));
  // The loop also visits the ids that it adds
  for (const id of found) for (const next of followers[id]!) found.add(next);
  return actions.filter(({ id }) => found.has(id));
}

function resourcesOf(actions: readonly Action[]): readonly ResourceId[] {
  return actions.flatMap(({ kind, resource }) => (kind === "rsc" ? (resource ?? []) : []));
}
