/** Makes the stops and demotions of a graph keep the orders that a recent change has removed. */
import type { XmlElement } from "@quorate/cib";
import { isProbe } from "@quorate/executor";
import { type Role, formerUses, gainOf } from "@quorate/interlock";
import { configuredId } from "@quorate/replica";
import {
  type Action,
  type ActionId,
  type Edge,
  type Graph,
  withEdges,
  withPredecessors,
} from "@quorate/transition";
import { isLowering, isOperation } from "../../io/action-to-operation.ts";

export interface FormerEdge extends Edge {
  readonly isBinding: boolean;
}

/** Returns an edge from each former user's action to that of its provider, on whichever nodes. */
export function formerEdges({ actions }: Graph, configuration: XmlElement): readonly FormerEdge[] {
  const uses = [...formerUses(configuration).values()].flat();
  if (uses.length === 0) return [];
  const lowerings = Map.groupBy(actions.filter(isOperation).filter(isLowering), ({ resource }) =>
    configuredId(resource),
  );
  const endsOf = (id: string, role: Role): readonly Action[] =>
    (lowerings.get(id) ?? []).filter(({ task }) => (task === "stop") === (role === "started"));
  return uses.flatMap(({ provider, role, users, userRole, isBinding }) =>
    endsOf(provider, role).flatMap((next) =>
      users
        .flatMap((user) => endsOf(user, userRole))
        .map((first) => ({ first: first.id, next: next.id, isBinding })),
    ),
  );
}

/** Orders a provider's stop or demotion after the probes of its former users on that node. */
export function formerProbeEdges({ actions }: Graph, configuration: XmlElement): readonly Edge[] {
  const uses = formerUses(configuration);
  if (uses.size === 0) return [];
  const operations = actions.filter(isOperation);
  const probes = Map.groupBy(operations.filter(isProbe), ({ resource }) => configuredId(resource));
  return operations.filter(isLowering).flatMap(({ id: next, resource, node }) =>
    (uses.get(configuredId(resource)) ?? [])
      .flatMap(({ users, isBinding }) => (isBinding ? users : []))
      .flatMap((user) => probes.get(user) ?? [])
      .flatMap((probe) => (probe.node === node ? { first: probe.id, next } : [])),
  );
}

/** Adds the binding edges. They replace those of a new order that reverses them. */
export function withBindingEdges(graph: Graph, edges: readonly FormerEdge[]): Graph {
  const binding = edges.filter(({ isBinding }) => isBinding);
  if (binding.length === 0) return graph;
  const { graph: ordered, rejected } = withEdges(graph, binding);
  if (rejected.size === 0) return ordered;
  // A long path may contain edges that both orders have, so the short ones are cut first
  const reversed = [...rejected]
    .map((edge) => ({ edge, length: actionsBetween(ordered.actions, edge.next, edge.first).size }))
    .toSorted((a, b) => a.length - b.length)
    .map(({ edge }) => edge);
  // An edge that was accepted may itself lie on a path that is cut
  return withEdges(reversed.reduce(withoutReversal, ordered), binding).graph;
}

/**
 * Frees the user's action `first` from its wait for `next`. The user's own actions keep their
 * order, and its successors still wait for all that they did.
 */
function withoutReversal(graph: Graph, { first, next }: Edge): Graph {
  const { actions } = graph;
  const user = actions[first]!;
  const between = actionsBetween(actions, next, first);
  // A migration waits for a start. Planning replaces it by a stop
  const isRaising = (one: Action): boolean =>
    one.kind === "fence" || (isOperation(one) && gainOf(one) !== null);
  if (between.size === 0 || [...between].some((id) => isRaising(actions[id]!))) return graph;
  const isOwn = (id: ActionId): boolean =>
    configuredId(actions[id]!.resource ?? "") === configuredId(user.resource!);
  const outside = [...between]
    .flatMap((id) => actions[id]!.after)
    .filter((id) => !between.has(id) && !(isOperation(actions[id]!) && isLowering(actions[id])));
  const removed = new Set<ActionId>();
  const freed = actions.map((one) => {
    const waits = one.after.filter((id) => between.has(id) && !isOwn(id));
    if (!between.has(one.id) || !isOwn(one.id) || waits.length === 0) return one;
    for (const id of waits) removed.add(id);
    return { ...one, after: one.after.filter((id) => !waits.includes(id)) };
  });
  const own = [...between].filter(isOwn);
  const successors = actions.filter(
    ({ id, after }) => !between.has(id) && after.some((one) => own.includes(one)),
  );
  return withEdges({ ...graph, actions: freed }, [
    { first, next },
    ...outside.flatMap((id) => own.map((one) => ({ first: id, next: one }))),
    ...successors.flatMap(({ id }) => [...removed].map((one) => ({ first: one, next: id }))),
  ]).graph;
}

/** Returns the actions on all paths from `start` to `end`. Empty if there is no path. */
function actionsBetween(
  actions: readonly Action[],
  start: ActionId,
  end: ActionId,
): ReadonlySet<ActionId> {
  const earlier = withPredecessors(actions, [actions[end]!]);
  if (!earlier.has(start)) return new Set();
  const edges = [...earlier].flatMap((next) =>
    actions[next]!.after.map((first) => ({ first, next })),
  );
  const from = Map.groupBy(edges, ({ first }) => String(first));
  const found = new Set([start]);
  // The loop also visits the ids that it adds
  for (const id of found) for (const { next } of from.get(String(id)) ?? []) found.add(next);
  return found;
}
