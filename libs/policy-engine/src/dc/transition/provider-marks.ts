/**
 * Marks the probes that may fail only because a provider is stopped, as that of a container does
 * without its engine. Source: docs/internals/interlock.md.
 */
import { FAILED_STOP_LEVEL } from "@quorate/core";
import { UNPROVIDED_META, isProbe } from "@quorate/executor";
import {
  type Replica,
  holderAt,
  isKnownStopped,
  isProbeOutdated,
  isUnusedInBoot,
  lastKnownCib,
  providersAt,
  wasFoundActive,
} from "@quorate/replica";
import { type Action, type Edge, type Graph, withEdges } from "@quorate/transition";
import { isOperation } from "../../io/action-to-operation.ts";
import { type Place, placeKey, placesOf } from "../../snapshot/facts.ts";

/**
 * A provider whose own probe is due is assumed to be stopped, so that both probes run in parallel.
 * Any other answer outdates that of the dependent, before the plan acts on it. `found` has the
 * places at which a look has seen a copy.
 */
export function withProviderMarks(graph: Graph, replica: Replica, found: readonly Place[]): Graph {
  const all = graph.actions.filter(isOperation).filter(isProbe);
  if (all.length === 0 || replica.featureLevel < FAILED_STOP_LEVEL) return graph;
  const probes = new Map(all.map((probe) => [placeKey(probe), probe]));
  const source = { cib: lastKnownCib(replica), notes: replica.notes };
  const seen = placesOf(found);
  const mayBeStopped = (provider: Place): boolean =>
    holderAt(replica, provider) === undefined &&
    (probes.has(placeKey(provider)) || isKnownStopped(source, provider));
  const actions: Action[] = [...graph.actions];
  const edges: Edge[] = [];
  for (const probe of all) {
    const providers = providersAt(source.cib, probe);
    if (!providers.some(mayBeStopped) || seen.has(probe) || !isUnusedInBoot(replica, probe))
      continue;
    if (providers.some((provider) => wasFoundActive(source, provider))) continue;
    actions[probe.id] = { ...probe, meta: { ...probe.meta, [UNPROVIDED_META]: "true" } };
    if (!isProbeOutdated(source, probe)) continue;
    // Otherwise the probe would be repeated for as long as that of its provider takes
    for (const first of providers.flatMap((provider) => probes.get(placeKey(provider)) ?? []))
      edges.push({ first: first.id, next: probe.id });
  }
  return edges.length === 0 ? { ...graph, actions } : withEdges({ ...graph, actions }, edges).graph;
}
