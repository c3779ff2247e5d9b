/**
 * Adapts a new transition graph to operations that are still running from earlier transitions.
 *
 * - If the graph contains a running operation, the new transition adopts the operation: its
 *   successors wait for the result. The start of a clone instance is never adopted.
 * - Any other running operation is left to finish. Actions for its resource, and for all resources
 *   tied to that resource by constraints, are held back because their state is about to change.
 * - All other actions proceed at once.
 */
import type { ResourceId } from "@quorate/core";
import { type Operation, changesState } from "@quorate/executor";
import { type Action, type ActionId, type Graph, withoutActions } from "@quorate/transition";
import type { OpenOperation } from "./in-flight-operations.ts";
import type { Replica } from "@quorate/replica";
import { tiedTo, topOf } from "./related-resources.ts";

export interface Reconciled {
  readonly graph: Graph;
  readonly adopted: ReadonlyMap<ActionId, OpenOperation>;
  /** Running operations that are not part of the graph. */
  readonly left: readonly OpenOperation[];
  /** Top-level resources that get no actions until the operations in `left` have finished. */
  readonly held: ReadonlySet<ResourceId>;
}

const MIGRATION = ["migrate_source", "migrate_target"] as const;

export function reconcile(
  graph: Graph,
  open: readonly OpenOperation[],
  replica: Replica,
): Reconciled {
  if (open.length === 0) return { graph, adopted: new Map(), left: [], held: new Set() };
  const all = adopt(graph, open);
  const changing = all.left.filter(({ operation }) => changesState(operation.task));
  const held = tiedTo(
    replica,
    changing.map(({ operation }) => operation.resource),
  );
  const without = graph.actions.filter(
    ({ resource }) => resource !== null && held.has(topOf(replica, resource)),
  );
  const rest = withoutActions(graph, new Set(without.map(({ id }) => id)));
  return { graph: rest, held, ...(rest === graph ? all : adopt(rest, open)) };
}

function adopt(graph: Graph, open: readonly OpenOperation[]): Pick<Reconciled, "adopted" | "left"> {
  const adopted = new Map<ActionId, OpenOperation>();
  const left: OpenOperation[] = [];
  for (const one of open) {
    const action = graph.actions.find((other) => !adopted.has(other.id) && isSame(other, one));
    if (action === undefined || isCloneStart(action) || comesAfterChange(graph, action))
      left.push(one);
    else adopted.set(action.id, one);
  }
  return { adopted, left };
}

/**
 * The scheduler counts a clone whose instance is still starting as running. Its graph then orders
 * nothing after that start: no promotion, no notification and no dependent resource.
 */
function isCloneStart({ task, meta }: Action): boolean {
  return task === "start" && meta["clone"] !== undefined;
}

function isSame(action: Action, { node, operation }: OpenOperation): boolean {
  return (
    action.kind === "rsc" &&
    action.node === node &&
    action.resource === operation.resource &&
    action.task === operation.task &&
    action.intervalMs === operation.intervalMs &&
    MIGRATION.every((name) => action.meta[name] === operation.meta[name]) &&
    sameAgent(action, operation) &&
    sameValues(action.parameters, operation.parameters)
  );
}

function sameAgent({ agent }: Action, operation: Operation): boolean {
  const { class: kind, provider, type } = operation.agent;
  return agent?.class === kind && agent.provider === provider && agent.type === type;
}

function sameValues(
  a: Readonly<Record<string, string>>,
  b: Readonly<Record<string, string>>,
): boolean {
  const names = Object.keys(a);
  return names.length === Object.keys(b).length && names.every((name) => a[name] === b[name]);
}

/**
 * True if the action is ordered after another operation that changes the same resource. Such an
 * action cannot be one that is already running: for example, a start that follows a stop is a new
 * start.
 */
function comesAfterChange(graph: Graph, action: Action): boolean {
  const seen = new Set<ActionId>();
  const isChanged = (id: ActionId): boolean => {
    if (seen.has(id)) return false;
    seen.add(id);
    const { resource, kind, task, after } = graph.actions[id]!;
    const changes = resource === action.resource && kind === "rsc" && changesState(task);
    return changes || after.some(isChanged);
  };
  return action.after.some(isChanged);
}
