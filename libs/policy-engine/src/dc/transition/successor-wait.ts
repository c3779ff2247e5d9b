/**
 * A resource that was created with or after a deletion may be the deleted one under a new name. Its
 * probe would find the old copy, and the old name's stop would then end that copy unnoticed. So it
 * is neither probed nor started until that stop. While maintenance delays the stop, only the starts
 * of similar resources wait. Source: docs/internals/deleted-resources.md.
 */
import type { ResourceId } from "@quorate/core";
import { isProbe } from "@quorate/executor";
import { type Refusal, gainOf } from "@quorate/interlock";
import { type Holder, configuredId } from "@quorate/replica";
import { type Action, type Graph, withPredecessors, withoutActions } from "@quorate/transition";
import { type OperationAction, isLowering, isOperation } from "../../io/action-to-operation.ts";
import {
  type DeletionState,
  possibleNewNames,
  waitingSuccessors,
} from "../../snapshot/deleted-holders.ts";
import { type HeldPlan, strandedPrimitives } from "./hold-back.ts";

export function withoutWaitingSuccessors(
  graph: Graph,
  replica: DeletionState,
): HeldPlan & { readonly refusals: readonly Refusal[] } {
  const successors = waitingSuccessors(replica);
  const waiting = new Map([...possibleNewNames(replica), ...successors]);
  if (waiting.size === 0) return { graph, held: new Set(), refusals: [] };
  const postponed = graph.actions
    .filter(isOperation)
    .filter((one) => waiting.has(primitiveOf(one)))
    .filter((one) => (successors.has(primitiveOf(one)) ? !isLowering(one) : gainOf(one) !== null))
    // A broken fence device must be replaceable while the stop waits for a fencing
    .filter(({ agent }) => agent?.class !== "stonith");
  // The scheduler orders stops after these probes, and the awaited stop may be among them
  const probes = new Set(postponed.filter(isProbe).map(({ id }) => id));
  const actions = graph.actions.map((one) => ({
    ...one,
    after: one.after.filter((id) => !probes.has(id)),
  }));
  const rest = withoutActions({ ...graph, actions }, new Set(postponed.map(({ id }) => id)));
  return {
    graph: withoutStrandingStops(graph, rest, replica),
    held: new Set(postponed.map(primitiveOf)),
    refusals: refusalsOf(onePerPrimitive(postponed), waiting, rest).map((one): Refusal =>
      successors.has(configuredId(one.resource)) ? one : { ...one, rule: "renamed" },
    ),
  };
}

/** A resource whose start must wait keeps running, unless a deleted one needs its stop. */
function withoutStrandingStops(planned: Graph, rest: Graph, replica: DeletionState): Graph {
  const stranded = new Set(strandedPrimitives(planned, rest).map(configuredId));
  const deleted = new Set(replica.deletions.flatMap((one) => one.primitives.map(({ id }) => id)));
  const isGoal = (one: Action): boolean =>
    one.kind === "fence" || one.task === "do_shutdown" || deleted.has(primitiveOf(one));
  const needed = withPredecessors(rest.actions, rest.actions.filter(isGoal));
  const spared = rest.actions.filter(
    (one) => stranded.has(primitiveOf(one)) && !needed.has(one.id),
  );
  if (spared.length === 0) return rest;
  return withoutStrandingStops(
    planned,
    withoutActions(rest, new Set(spared.map(({ id }) => id))),
    replica,
  );
}

/** The wait for a planned stop is no refusal, however long that stop takes. */
function refusalsOf(
  postponed: readonly OperationAction[],
  waiting: ReadonlyMap<ResourceId, readonly Holder[]>,
  { actions }: Graph,
): readonly Refusal[] {
  const stops = actions.filter(isOperation).filter(({ task }) => task === "stop");
  const planned = new Set(stops.map(({ resource, node }) => `${resource} ${node}`));
  return postponed.flatMap((action) => {
    const holders: Refusal["holders"] = waiting
      .get(primitiveOf(action))!
      .filter(({ resource, node }) => !planned.has(`${resource} ${node}`))
      .map(({ resource, node, role, grant }) => ({
        resource,
        node,
        role,
        basis: grant === undefined ? "active" : "granted",
      }));
    const { task, resource, node } = action;
    return holders.length === 0 ? [] : [{ rule: "deleted", task, resource, node, holders }];
  });
}

/** Prefers a start to a probe. */
function onePerPrimitive(actions: readonly OperationAction[]): readonly OperationAction[] {
  const ranked = [...actions.filter(isProbe), ...actions.filter(({ task }) => task === "start")];
  return [...new Map(ranked.map((one) => [primitiveOf(one), one])).values()];
}

function primitiveOf({ resource }: Action): ResourceId {
  return configuredId(resource ?? "");
}
