/** Recognizes a plan whose own success changes what the scheduler decides. */
import { INTERIM_META, isProbe } from "@quorate/executor";
import { configuredId } from "@quorate/replica";
import type { Decision } from "@quorate/scheduler";
import type { Action } from "@quorate/transition";
import { isOperation } from "../io/action-to-operation.ts";
import { type Place, placeKey } from "../snapshot/facts.ts";

export function needsFollowUp(decision: Decision): boolean {
  return (
    decision.graph.actions.some(({ meta }) => meta[INTERIM_META] === "decision") ||
    fencesRestrictingHistory(decision) ||
    mayFreeStuckStart(decision) ||
    stopsFailedCopy(decision) ||
    repeatsFailedProbe(decision)
  );
}

/** The scheduler counts a node's failures and unmanaged copies until that node has been fenced. */
function fencesRestrictingHistory({ fencing, state }: Decision): boolean {
  const fenced = new Set(fencing.flatMap(({ op, node }) => (op === "on" ? [] : node)));
  if (fenced.size === 0) return false;
  return (
    state.nodes.some(({ name, maintenance }) => maintenance && fenced.has(name)) ||
    state.failedOperations.some(({ node }) => fenced.has(node)) ||
    state.resources.some(
      ({ managed, blocked, runningOn }) =>
        (!managed || blocked) && runningOn.some((node) => fenced.has(node)),
    )
  );
}

/** A start can be stuck behind a restart that is only due because another resource starts. */
function mayFreeStuckStart({ graph, stuck = [] }: Decision): boolean {
  return stuck.some(isGain) && graph.actions.some(isGain);
}

/** A failure that keeps its resource from starting may no longer count once the stop is recorded. */
function stopsFailedCopy({ graph, state }: Decision): boolean {
  if (state.failedOperations.length === 0) return false;
  const failed = new Set(state.failedOperations.map(({ resource }) => configuredId(resource)));
  const operations = Map.groupBy(
    graph.actions.filter(isOperation).filter(({ resource }) => failed.has(configuredId(resource))),
    ({ resource }) => configuredId(resource),
  );
  return [...operations.values()].some(
    (own) => count(own, "stop") > count(own, "start", "migrate_from"),
  );
}

/** A failed probe bans its node until another one has replaced it, as after a maintenance. */
function repeatsFailedProbe({ graph, state }: Decision): boolean {
  const keyOf = ({ resource, node }: Place): string =>
    placeKey({ resource: configuredId(resource), node });
  const failed = new Set(state.failedOperations.filter(isProbe).map(keyOf));
  if (failed.size === 0) return false;
  return graph.actions.filter(isOperation).some((one) => isProbe(one) && failed.has(keyOf(one)));
}

function count(actions: readonly Action[], ...tasks: readonly string[]): number {
  return actions.filter(({ task }) => tasks.includes(task)).length;
}

function isGain(action: Action): boolean {
  return isOperation(action) && (action.task === "start" || action.task === "promote");
}
