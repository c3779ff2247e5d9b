/** Adds orderings to a transition graph, except those that would close a cycle. */
import type { Action, ActionId, Graph } from "./graph.ts";
import { withPredecessors } from "./predecessors.ts";

export interface Edge {
  readonly first: ActionId;
  readonly next: ActionId;
}

/** If two edges contradict each other, the earlier one is kept. */
export function withEdges(
  graph: Graph,
  edges: readonly Edge[],
): { readonly graph: Graph; readonly rejected: ReadonlySet<Edge> } {
  const rejected = new Set<Edge>();
  const complete = [...graph.actions];
  for (const edge of edges) addEdge(complete, edge);
  // One search for each edge would take too long in a large graph, and cycles are rare
  const stuck = stuckActions(complete);
  if (stuck.size === 0) return { graph: { ...graph, actions: complete }, rejected };
  const actions = [...graph.actions];
  for (const edge of edges) {
    const { first, next } = edge;
    if (stuck.has(first) && withPredecessors(actions, [actions[first]!]).has(next))
      rejected.add(edge);
    else addEdge(actions, edge);
  }
  return { graph: { ...graph, actions }, rejected };
}

function addEdge(actions: Action[], { first, next }: Edge): void {
  const action = actions[next]!;
  if (action.after.includes(first)) return;
  actions[next] = { ...action, after: [...action.after, first].sort((a, b) => a - b) };
}

/** Returns the actions that are in a cycle, or wait for one. */
function stuckActions(actions: readonly Action[]): ReadonlySet<ActionId> {
  const missing = actions.map(({ after }) => after.length);
  const successors = actions.map((): ActionId[] => []);
  for (const { id, after } of actions) for (const one of after) successors[one]!.push(id);
  const ready = [...missing.keys()].filter((id) => missing[id] === 0);
  // The loop also visits the actions that it adds
  for (const id of ready)
    for (const next of successors[id]!) {
      missing[next]! -= 1;
      if (missing[next] === 0) ready.push(next);
    }
  return new Set([...missing.keys()].filter((id) => missing[id]! > 0));
}
