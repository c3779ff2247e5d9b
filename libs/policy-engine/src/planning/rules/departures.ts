/** Decides whether a node may leave. One that left with a managed copy active would be fenced. */
import type { NodeName } from "@quorate/core";
import { isProbe } from "@quorate/executor";
import { configuredId, isUnconfirmed } from "@quorate/replica";
import { type Action, type Edge, type Graph, withPredecessors } from "@quorate/transition";
import { isOperation } from "../../io/action-to-operation.ts";
import { type Place, placesOf } from "../../snapshot/facts.ts";
import type { Hold } from "../graph/hold-back.ts";
import type { Draft, Ruling } from "./rule.ts";

export function holdDepartures(graph: Graph, draft: Draft): Ruling {
  if (!graph.actions.some(isDeparture)) return {};
  return {
    edges: waitsForProbes(graph, draft),
    holds: [holdBesidePins(graph, draft), holdForArrivals(graph, draft)],
  };
}

/** For the nodes on which an operation runs, or is due, that the graph does not have. */
export function holdWhileBusy(graph: Graph, busy: readonly NodeName[]): Hold {
  const reason = "the node may have to stop the resource of a running operation";
  return { reason, actions: departuresOf(graph, busy) };
}

/** The probe of an unconfirmed copy may stay inconclusive for ever. */
function waitsForProbes({ actions }: Graph, { facts }: Draft): readonly Edge[] {
  const unconfirmed = placesOf(facts.copies.filter(isUnconfirmed));
  const probes = actions
    .filter(isOperation)
    .filter((action) => isProbe(action) && !unconfirmed.has(action));
  const fencings = actions.filter(({ kind }) => kind === "fence");
  const urgent = withPredecessors(actions, [...probes, ...fencings]);
  return actions
    .filter((action) => isDeparture(action) && !urgent.has(action.id))
    .flatMap((departure) =>
      probes
        .filter(({ node }) => node === departure.node)
        .map(({ id }) => ({ first: id, next: departure.id })),
    );
}

/** The DC leaves after the other nodes, but does not wait for one that stays. */
function holdBesidePins(graph: Graph, { restrictions, facts, decision }: Draft): Hold {
  const outweighed = placesOf(facts.copies.filter(({ assumed }) => assumed === "stopped"));
  const isManaged = ({ resource, node }: Place): boolean =>
    !decision.state.resources.some(
      ({ managed, runningOn, configId }) =>
        !managed && runningOn.includes(node) && configId === configuredId(resource),
    );
  const nodes = restrictions
    .filter((pin) => pin.kind === "pin" && !outweighed.has(pin) && isManaged(pin))
    .map(({ node }) => node);
  return { reason: "a resource is pinned on the node", skipped: departuresOf(graph, nodes) };
}

/** The DC decides again when `migrate_to` ends, or when its source is fenced. */
function holdForArrivals(graph: Graph, { facts }: Draft): Hold {
  const fenced = graph.actions.filter(({ kind }) => kind === "fence").map(({ node }) => node);
  const targets = facts.arrivals
    .filter(({ source, isSourceLost }) => !isSourceLost || fenced.includes(source))
    .map(({ node }) => node);
  return { reason: "a guest may still arrive on the node", actions: departuresOf(graph, targets) };
}

function departuresOf({ actions }: Graph, nodes: readonly NodeName[]): readonly Action[] {
  return actions.filter((action) => isDeparture(action) && nodes.includes(action.node!));
}

function isDeparture({ task }: Action): boolean {
  return task === "do_shutdown";
}
