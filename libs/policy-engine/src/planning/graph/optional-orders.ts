/**
 * Handles the optional orders of resources whose actions are held back. Such an order ties nothing,
 * but it has edges in the graph. Removing all that follows them could stop a resource, and drop its
 * restart. So either the edges go, or the later resource is held back entirely.
 */
import type { ResourceId } from "@quorate/core";
import type { Action, ActionId, Graph } from "@quorate/transition";
import type { Indexed } from "../../resource-state/constrained-resources.ts";
import type { LedgerAbsence } from "../../resource-state/ledger-absence.ts";
import { linkedSets, tiedSets, tiedTo, topOf } from "../../resource-state/related-resources.ts";

type Held = ReadonlySet<ResourceId>;
type EdgeTest = (first: Action, next: Action) => boolean;

/** Lets other resources overtake the actions in `left`, and those that depend on them. */
export function withoutOptionalWaits(
  graph: Graph,
  left: ReadonlySet<ActionId>,
  replica: Indexed,
): Graph {
  const waiting = withSuccessors(
    withoutOptionalEdges(graph, replica, () => true),
    left,
  );
  return withoutOptionalEdges(graph, replica, ({ id }) => waiting.has(id));
}

/** Lets a resource that is confined to other nodes overtake those that await a node's fencing. */
export function withoutOptionalFencingWaits(
  graph: Graph,
  replica: Indexed,
  absence: LedgerAbsence,
): Graph {
  const fencings = graph.actions.filter(({ kind, task }) => kind === "fence" && task !== "on");
  if (fencings.length === 0) return graph;
  const waits = fencings.map(({ id, node }) => ({
    waiting: withSuccessors(graph, [id]),
    isAbsent: ({ resource }: Action) => absence.isConfined(resource!, node!),
  }));
  return withoutOptionalEdges(graph, replica, (first, next) =>
    waits.some(
      ({ waiting, isAbsent }) => waiting.has(first.id) && !isAbsent(first) && isAbsent(next),
    ),
  );
}

/** Adds the resources that have an action after one of `held`, and those tied to them. */
export function withOptionalFollowers({ actions }: Graph, held: Held, replica: Indexed): Held {
  if (held.size === 0) return held;
  const [isOptional, setOf] = [optionalEdges(replica), tiedSets(replica)];
  const keyOf = ({ resource }: Action): ResourceId => setOf(topOf(replica, resource!));
  const followers = new Map<ResourceId, Set<ResourceId>>();
  for (const action of actions)
    for (const first of action.after.map((id) => actions[id]!)) {
      if (!isOptional(first, action)) continue;
      const known = followers.get(keyOf(first)) ?? new Set<ResourceId>();
      followers.set(keyOf(first), known.add(keyOf(action)));
    }
  const sets = new Set([...held].map(setOf));
  // The loop also visits the sets that it adds
  for (const set of sets) for (const next of followers.get(set) ?? []) sets.add(next);
  return tiedTo(replica, [...held, ...sets]);
}

function withSuccessors({ actions }: Graph, ids: Iterable<ActionId>): ReadonlySet<ActionId> {
  const successors = actions.map((): ActionId[] => []);
  for (const { id, after } of actions) for (const one of after) successors[one]!.push(id);
  const found = new Set(ids);
  // The loop also visits the actions that it adds
  for (const one of found) for (const next of successors[one]!) found.add(next);
  return found;
}

function withoutOptionalEdges(graph: Graph, replica: Indexed, isDropped: EdgeTest): Graph {
  const isOptional = optionalEdges(replica);
  const actions = graph.actions.map((action) => {
    const after = action.after.filter((id) => {
      const first = graph.actions[id]!;
      return !isOptional(first, action) || !isDropped(first, action);
    });
    return after.length === action.after.length ? action : { ...action, after };
  });
  return { ...graph, actions };
}

/** The returned function tells whether only optional orders link the resources of two actions. */
function optionalEdges(replica: Indexed): EdgeTest {
  const [tied, linked] = [tiedSets(replica), linkedSets(replica)];
  return (first, next) => {
    if (first.resource === null || next.resource === null) return false;
    const [a, b] = [topOf(replica, first.resource), topOf(replica, next.resource)];
    return tied(a) !== tied(b) && linked(a) === linked(b);
  };
}
