/** Functions that reduce a transition graph to the actions that may run now. */
import type { NodeName } from "@quorate/core";
import type { Action, ActionId, Graph } from "./graph.ts";

const TASKS_WITHOUT_QUORUM = new Set(["stop", "demote", "cancel"]);

/** Removes the given actions and all actions that depend on them. */
export function withoutActions(graph: Graph, left: ReadonlySet<ActionId>): Graph {
  if (left.size === 0) return graph;
  const out = new Set(left);
  for (let before = -1; out.size > before;) {
    before = out.size;
    for (const { id, after } of graph.actions) if (after.some((one) => out.has(one))) out.add(id);
  }
  const kept = graph.actions.filter(({ id }) => !out.has(id));
  const newId = new Map<ActionId, ActionId>(kept.map(({ id }, index) => [id, index]));
  const actions = kept.map((action, id): Action => ({
    ...action,
    id,
    after: action.after.map((one) => newId.get(one)!),
  }));
  return { ...graph, actions };
}

/** Removes the edges that begin at the given actions. */
export function withoutWaitsFor(graph: Graph, ids: ReadonlySet<ActionId>): Graph {
  if (ids.size === 0) return graph;
  const actions = graph.actions.map((action) => ({
    ...action,
    after: action.after.filter((id) => !ids.has(id)),
  }));
  return { ...graph, actions };
}

/**
 * Returns the part of a graph that a node may execute without quorum (decision "No quorum"): the
 * node's own stop, demote and cancel actions. These actions keep their relative order, even if they
 * were ordered only through removed actions. Without quorum, a node must not start resources or
 * command other nodes.
 */
export function restrictToNode(graph: Graph, node: NodeName): Graph {
  const kept = graph.actions.filter(
    (action) =>
      action.kind === "rsc" && action.node === node && TASKS_WITHOUT_QUORUM.has(action.task),
  );
  const newId = new Map<ActionId, ActionId>(kept.map(({ id }, index) => [id, index]));
  const actions = kept.map((action, index): Action => {
    const after = new Set<ActionId>();
    collectKeptBefore(graph, action, { newId, after, seen: new Set() });
    return { ...action, id: index, after: [...after].sort((a, b) => a - b) };
  });
  // Drop node-action-limit, because the other nodes assume that a node without quorum stops its
  // resources quickly.
  return { actions, batchLimit: graph.batchLimit, recheckAtMs: graph.recheckAtMs };
}

function collectKeptBefore(
  graph: Graph,
  action: Action,
  walk: {
    readonly newId: ReadonlyMap<ActionId, ActionId>;
    readonly after: Set<ActionId>;
    readonly seen: Set<ActionId>;
  },
): void {
  for (const id of action.after) {
    if (walk.seen.has(id)) continue;
    walk.seen.add(id);
    const kept = walk.newId.get(id);
    if (kept === undefined) collectKeptBefore(graph, graph.actions[id]!, walk);
    else walk.after.add(kept);
  }
}
