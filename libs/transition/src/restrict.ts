/** Parts of a graph: what may be done of it now. */
import type { NodeName } from "@quorate/core";
import type { Action, ActionId, Graph } from "./graph.ts";

const ALONE = new Set(["stop", "demote", "cancel"]);

/** Leaves out these actions and everything that would come after them. */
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

/**
 * What one node may do of a graph when it acts alone, without quorum (decision D6). Keeps this
 * node's own stop, demote and cancel actions and the order among them (taken through what is left
 * out). Everything else of the graph is dropped: other nodes cannot be commanded, and nothing
 * starts without quorum.
 */
export function restrictToNode(graph: Graph, node: NodeName): Graph {
  const kept = graph.actions.filter(
    (action) => action.kind === "rsc" && action.node === node && ALONE.has(action.task),
  );
  const newId = new Map<ActionId, ActionId>(kept.map(({ id }, index) => [id, index]));
  const actions = kept.map((action, index): Action => {
    const after = new Set<ActionId>();
    collectKeptBefore(graph, action, { newId, after, seen: new Set() });
    return { ...action, id: index, after: [...after].sort((a, b) => a - b) };
  });
  // Who has lost quorum stops in a hurry: others count on it, and node-action-limit is for work
  // that can wait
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
