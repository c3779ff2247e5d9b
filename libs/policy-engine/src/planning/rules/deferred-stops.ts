/**
 * A copy that only a failed probe suggests costs no node while the confirmed copies serve. Its
 * failed stop is deferred, and tried again when one of them has to be replaced.
 * Source: docs/internals/interlock.md.
 */
import type { NodeName, ResourceId } from "@quorate/core";
import { type PossibleCopy, limitOf } from "@quorate/interlock";
import { configuredId } from "@quorate/replica";
import { unplannedStops } from "@quorate/scheduler";
import { gainsIn } from "../../io/action-to-operation.ts";
import type { Draft, Restriction } from "./rule.ts";
import { corrections, judged } from "./uncertain-copies.ts";

const REASON = "its probe and stop have failed there";

/**
 * A second failure may cost the node. So each resource has one such stop at a time, a corrected
 * definition is probed first, and no node is fenced to make room for a start on itself.
 */
export function retriesOfDeferred(draft: Draft): readonly Restriction[] {
  const deferred = judged(draft).filter(({ needs }) => needs === "later stop");
  if (deferred.length === 0) return [];
  const stopOf = unplannedStops(draft.unrestricted);
  const gains = Map.groupBy(gainsIn(draft.decision.graph), ({ resource }) => resource);
  const corrected = new Set(corrections(draft).map(({ resource }) => resource));
  return [...Map.groupBy(deferred, ({ resource }) => resource)].flatMap(([resource, copies]) => {
    const restriction = (kind: "ban" | "stop", node: NodeName): readonly Restriction[] => [
      { kind, resource, node, reason: REASON },
    ];
    const own = gains.get(resource) ?? [];
    const target = copies.find(({ node }) => own.some((gain) => gain.node === node));
    if (target !== undefined) return restriction("ban", target.node);
    const isNeeded = own.some((gain) => replacesLostCopy(gain, draft));
    if (!isNeeded || corrected.has(resource) || awaitsFencing(resource, draft)) return [];
    const next = copies.find(({ node }) => stopOf(resource, node)?.isManaged === true);
    return next === undefined ? [] : restriction("stop", next.node);
  });
}

/** False for a planned move, and for a role without a limit, which no doubt holds up. */
function replacesLostCopy({ resource, role }: PossibleCopy, draft: Draft): boolean {
  const { configuration, decision } = draft;
  const { nodes, resources } = decision.state;
  const id = configuredId(resource);
  const isHealthy = (node: NodeName): boolean =>
    nodes.some(({ name, unclean }) => name === node && !unclean);
  const serving = resources
    .filter(({ configId, failed }) => configId === id && !failed)
    .filter((copy) => role === "started" || copy.role === "Promoted")
    .filter(({ runningOn }) => runningOn.some(isHealthy));
  const { total } = limitOf(configuration, id, role);
  return total !== Infinity && serving.length < total;
}

/** True if a node is about to be fenced for a failed stop of the resource. */
function awaitsFencing(resource: ResourceId, { facts, unrestricted: { state } }: Draft): boolean {
  const failedStops = [
    ...facts.copies.filter(({ needs }) => needs === "fencing"),
    ...state.failedOperations.filter(({ task }) => task === "stop"),
  ].filter((failed) => configuredId(failed.resource) === configuredId(resource));
  return state.nodes.some(
    ({ name, online, unclean }) =>
      online && unclean && failedStops.some(({ node }) => node === name),
  );
}
