export type { Action, ActionId, ActionKind, Graph } from "./graph.ts";
export { withPredecessors } from "./predecessors.ts";
export { restrictToNode, withoutActions, withoutWaitsFor } from "./restrict-graph.ts";
export { Walk } from "./walk.ts";
export type { WalkEffect } from "./walk.ts";
export { AWAITED_ATTRIBUTE } from "./graph.ts";
export { type Edge, withEdges } from "./add-edges.ts";
