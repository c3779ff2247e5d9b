/**
 * A resource's state is unverified while a probe of it is due or running. The scheduler plans as if
 * every probe will find what the history says, and reads no history as "stopped". The DC acts on
 * that assumption only once the probes have confirmed it. Source:
 * docs/adr/0044-unverified-states.md.
 */
import { attribute } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { CONFIRMS_META, type OperationResult, WITHOUT_PROVIDER, isProbe } from "@quorate/executor";
import { type Replica, historiesOf, historyOf, mayBeActive, nodeState } from "@quorate/replica";
import { type Action, type ActionId, type Graph, withPredecessors } from "@quorate/transition";
import { mandatorySets, tiedSets, topOf } from "../../resource-state/related-resources.ts";
import { recoveredResources } from "./recovered-resources.ts";

const NOT_RUNNING = 7;

/**
 * True for a probe after which the DC must decide again. Only an expected absence or a marked
 * confirmation leaves the plan valid: a probe that finds a copy also records its role and
 * parameters, and an assumed absence may need another probe.
 */
export function outdatesPlan({ status, rc, operation, exitReason }: OperationResult): boolean {
  const isAssumed = exitReason.startsWith(WITHOUT_PROVIDER);
  const isAbsent = rc === NOT_RUNNING && operation.targetRc === NOT_RUNNING && !isAssumed;
  const isConfirmed = rc === 0 && operation.meta[CONFIRMS_META] !== undefined;
  return status === "done" && isProbe(operation) && !isAbsent && !isConfirmed;
}

/**
 * Orders every operation after the probes of the resources that are tied to its own. The actions
 * that a fencing, an unfencing or a probe depends on do not wait. A finite colocation only affects
 * the choice of a node, so it holds up the move of a healthy resource, but not a recovery.
 */
export function withProbesFirst(graph: Graph, replica: Replica): Graph {
  const probes = graph.actions.filter((action) => action.kind === "rsc" && isProbe(action));
  if (probes.length === 0) return graph;
  const keysOf = barrierKeys(graph, replica);
  const awaitedKeys = new Set([...keysOf.values()].map(({ awaited }) => awaited));
  // One pseudo action for each set of resources keeps the number of edges linear
  const barriers = new Map<string, Action & { readonly after: ActionId[] }>();
  for (const probe of probes)
    for (const key of keysOf.get(probe.resource!)!.fed) {
      if (!awaitedKeys.has(key)) continue;
      if (!barriers.has(key)) {
        const id = graph.actions.length + barriers.size;
        const point = { id, kind: "pseudo", task: "probed", key } as const;
        barriers.set(key, { ...probe, ...point, node: null, agent: null, after: [] });
      }
      barriers.get(key)!.after.push(probe.id);
    }
  const fencings = graph.actions.filter(({ kind }) => kind === "fence");
  const exempt = withPredecessors(graph.actions, [...probes, ...fencings]);
  const actions = graph.actions.map((action) => {
    if (action.kind !== "rsc" || exempt.has(action.id)) return action;
    const barrier = barriers.get(keysOf.get(action.resource!)!.awaited);
    if (barrier === undefined) return action;
    return { ...action, after: [...new Set([...action.after, barrier.id])].sort((a, b) => a - b) };
  });
  return { ...graph, actions: [...actions, ...barriers.values()] };
}

interface BarrierKeys {
  /** The barrier for which the resource's operations wait. */
  readonly awaited: string;
  /** The barriers that wait for its probes. */
  readonly fed: readonly string[];
}

/** Has an entry for each resource with an operation in the graph. */
function barrierKeys(graph: Graph, replica: Replica): ReadonlyMap<ResourceId, BarrierKeys> {
  const [tied, mandatory] = [tiedSets(replica), mandatorySets(replica)];
  const recovering = new Set(
    recoveredResources(graph, replica).map((id) => mandatory(topOf(replica, id))),
  );
  const keys = new Map<ResourceId, BarrierKeys>();
  for (const { kind, resource } of graph.actions) {
    if (kind !== "rsc" || keys.has(resource!)) continue;
    const top = topOf(replica, resource!);
    const [set, tiedKey] = [mandatory(top), `${tied(top)}_probed_0`];
    const awaited = recovering.has(set) ? `${set}_probed_for_recovery_0` : tiedKey;
    keys.set(resource!, { awaited, fed: awaited === tiedKey ? [awaited] : [awaited, tiedKey] });
  }
  return keys;
}

/**
 * Returns the part of an executor's history that the DC may commit. An old "stopped" must not take
 * the place of a probe that is due because the CIB has no history.
 */
export function withoutStaleAbsences(
  results: readonly OperationResult[],
  replica: Replica,
  node: NodeName,
): readonly OperationResult[] {
  const { cib, featureLevel } = replica;
  const state = nodeState(cib, node);
  if (state === null) return results;
  const recorded = historyOf(state).filter(({ children }) => children.length > 0);
  const known = new Set(recorded.map((history) => attribute(history, "id")));
  const unknown = results.filter(({ operation }) => !known.has(operation.resource));
  const absent = historiesOf(unknown, featureLevel).filter((history) => !mayBeActive(history));
  const stale = new Set(absent.map((history) => attribute(history, "id")));
  return results.filter(({ operation }) => !stale.has(operation.resource));
}
