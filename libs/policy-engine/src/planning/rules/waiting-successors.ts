/**
 * A resource that was created with or after a deletion may be the deleted one under a new name. Its
 * probe would find the old copy, and the old name's stop would then end that copy unnoticed. So it
 * is neither probed nor started until that stop. While maintenance delays the stop, only the starts
 * of similar resources wait. For a blocked stop too, only similar ones wait.
 * Source: docs/internals/deleted-resources.md.
 */
import type { ResourceId } from "@quorate/core";
import { isProbe } from "@quorate/executor";
import { type Refusal, gainOf } from "@quorate/interlock";
import { configuredId } from "@quorate/replica";
import { type Action, type Graph, withoutActions, withoutWaitsFor } from "@quorate/transition";
import { type OperationAction, isLowering, isOperation } from "../../io/action-to-operation.ts";
import { type Successor, placeKey } from "../../snapshot/facts.ts";
import type { Hold } from "../graph/hold-back.ts";
import type { Draft, Ruling } from "./rule.ts";

export function holdSuccessors(graph: Graph, { facts }: Draft): Ruling {
  if (facts.successors.length === 0) return {};
  const waiting = new Map(facts.successors.map((one) => [one.id, one]));
  const mustWait = (action: OperationAction): boolean => {
    const rule = waiting.get(primitiveOf(action))?.rule;
    // A broken fence device must be replaceable while the stop waits for a fencing
    if (rule === undefined || action.agent?.class === "stonith") return false;
    return rule === "deleted" ? !isLowering(action) : gainOf(action) !== null;
  };
  const postponed = graph.actions.filter(isOperation).filter(mustWait);
  if (postponed.length === 0) return {};
  const deleted = new Set(facts.deleted);
  const hold: Hold = {
    reason: "a deleted resource has yet to stop",
    isLasting: true,
    actions: postponed,
    // The scheduler orders stops after these probes, and the awaited stop may be among them
    skipped: postponed.filter(isProbe),
    goals: graph.actions.filter(
      (one) => one.kind === "fence" || one.task === "do_shutdown" || deleted.has(primitiveOf(one)),
    ),
  };
  return { holds: [hold], refusals: refusalsOf(postponed, waiting, graph) };
}

/** The wait for a planned stop is no refusal, however long that stop takes. */
function refusalsOf(
  postponed: readonly OperationAction[],
  waiting: ReadonlyMap<ResourceId, Successor>,
  graph: Graph,
): readonly Refusal[] {
  const idsOf = (actions: readonly Action[]): Set<number> => new Set(actions.map(({ id }) => id));
  const free = withoutWaitsFor(graph, idsOf(postponed.filter(isProbe)));
  const rest = withoutActions(free, idsOf(postponed)).actions.filter(isOperation);
  const stops = new Set(rest.filter(({ task }) => task === "stop").map(placeKey));
  return onePerPrimitive(postponed).flatMap(({ task, resource, node }) => {
    const { rule, holders: all } = waiting.get(configuredId(resource))!;
    const holders = all.filter((one) => !stops.has(placeKey(one)));
    return holders.length === 0 ? [] : [{ rule, task, resource, node, holders }];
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
