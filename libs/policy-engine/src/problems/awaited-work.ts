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

/** The DC asks every second, and a graph may have 100,000 edges. */
const FOLLOWERS = new WeakMap<readonly Action[], readonly (readonly ActionId[])[]>();

function followersIn(actions: readonly Action[]): readonly (readonly ActionId[])[] {
  const known = FOLLOWERS.get(actions);
  if (known !== undefined) return known;
  const followers = actions.map((): ActionId[] => []);
  for (const { id, after } of actions) for (const before of after) followers[before]!.push(id);
  FOLLOWERS.set(actions, followers);
  return followers;
}

function withSuccessors(actions: readonly Action[], first: readonly Action[]): readonly Action[] {
  const followers = followersIn(actions);
  const isFound = new Uint8Array(actions.length);
  const open = first.map(({ id }) => id);
  for (let id = open.pop(); id !== undefined; id = open.pop()) {
    if (isFound[id] === 1) continue;
    isFound[id] = 1;
    for (const next of followers[id]!) open.push(next);
  }
  return actions.filter(({ id }) => isFound[id] === 1);
}

function resourcesOf(actions: readonly Action[]): readonly ResourceId[] {
  const resources = new Set<ResourceId>();
  for (const { kind, resource } of actions)
    if (kind === "rsc" && resource !== null) resources.add(resource);
  return [...resources];
}
