/** Predicts the planner's input once a plan has been carried out, and every action has succeeded. */
import type { Cib, XmlElement } from "@quorate/cib";
import type { WallMs } from "@quorate/core";
import { isProbe } from "@quorate/executor";
import { OCF_EXIT } from "@quorate/ocf";
import {
  changeNodeState,
  configuredId,
  dropRecurring,
  historyOf,
  recordResult,
  transitionOf,
  withFailedMonitor,
  withHistory,
} from "@quorate/replica";
import { simulateGraph, withNodeDown, withoutFailures } from "@quorate/scheduler";
import type { Action } from "@quorate/transition";
import { cancelledBy, isOperation, operationOf } from "../io/action-to-operation.ts";
import { factsOf, placeKey, withFacts, withNodesOff } from "../snapshot/facts.ts";
import type { Plan } from "./plan-transition.ts";

/** The actions that change a history, in the order in which they run on one copy. */
const TASKS = [
  ...["probe", "cancel", "demote", "migrate_to", "stop", "delete", "lrm_delete"],
  ...["start", "migrate_from", "reload", "reload-agent", "promote", "recurring"],
];

export function simulatePlan(cib: Cib, plan: Plan, nowMs: WallMs): Cib {
  const { actions } = plan.graph;
  const fencings = actions.filter(({ kind, task }) => kind === "fence" && task !== "on");
  const off = fencings.map(({ node }) => node!);
  const stops = actions.filter(isOperation).filter(({ task }) => task === "stop");
  const stopped = new Set(stops.map(placeKey));
  const successors = factsOf(cib).successors.filter(({ holders }) =>
    holders.some((holder) => !stopped.has(placeKey(holder)) && !off.includes(holder.node)),
  );
  const recorded = withFailuresCleared(withResults(withUnfencings(cib, plan), plan, nowMs), plan);
  const fenced = off.reduce((input, node) => withNodeDown(node)(input), recorded);
  return withFacts(withNodesOff(fenced, off), { successors });
}

function withUnfencings(cib: Cib, { graph }: Plan): Cib {
  const actions = graph.actions
    .filter(({ kind, task }) => kind === "fence" && task === "on")
    .map((action) => ({ ...action, after: [] }));
  return actions.length === 0 ? cib : simulateGraph(cib, { graph: { ...graph, actions } }).after;
}

/** Records the results with the state machine's own code. */
function withResults(cib: Cib, { graph, state }: Plan, nowMs: WallMs): Cib {
  const promoted = new Set(
    state.resources
      .filter(({ role }) => role === "Promoted")
      .flatMap(({ id, configId, anonymous, runningOn }) =>
        runningOn.map((node) => placeKey({ resource: anonymous ? configId : id, node })),
      ),
  );
  const exitCodeOf = (action: Action): number => {
    const findsCopy = isOperation(action) && isProbe(action) && action.targetRc === OCF_EXIT.ok;
    return findsCopy && promoted.has(placeKey(action)) ? OCF_EXIT.promoted : action.targetRc;
  };
  const ordered = graph.actions
    .filter((action) => rankOf(action) >= 0)
    .sort((a, b) => rankOf(a) - rankOf(b));
  return [...Map.groupBy(ordered, ({ node }) => node!)].reduce(
    (input, [node, actions]) =>
      changeNodeState(input, node, (nodeState) => {
        const histories = new Map<string, XmlElement | null>(
          historyOf(nodeState).map((history) => [history.attributes["id"]!, history]),
        );
        for (const action of actions) {
          const before = histories.get(action.resource!) ?? null;
          histories.set(action.resource!, historyAfter(before, action, exitCodeOf(action), nowMs));
        }
        return withHistory(nodeState, [...histories.values()].filter((kept) => kept !== null));
      }),
    cib,
  );
}

function rankOf(action: Action): number {
  const { kind, task, intervalMs, node, resource } = action;
  if (kind === "pseudo" || node === null || resource === null) return -1;
  if (isProbe(action)) return TASKS.indexOf("probe");
  return TASKS.indexOf(intervalMs > 0 && task !== "cancel" ? "recurring" : task);
}

function historyAfter(
  history: XmlElement | null,
  action: Action,
  rc: number,
  nowMs: WallMs,
): XmlElement | null {
  if (action.task === "delete" || action.task === "lrm_delete") return null;
  if (action.task === "cancel") {
    const { task, intervalMs } = cancelledBy(action);
    return history && dropRecurring(history, task, intervalMs);
  }
  const next = (numberOf: (entry: XmlElement) => number): number =>
    1 + Math.max(0, ...(history?.children ?? []).map((entry) => numberOf(entry) || 0));
  const operation = operationOf(action, { transition: next(transitionOf), session: "simulated" });
  const callId = next(({ attributes }) => Number(attributes["call-id"]));
  const times = { startedAtMs: nowMs, rcChangedAtMs: nowMs, execMs: 0, queueMs: 0 };
  const result = { operation, callId, status: "done", rc, exitReason: "", ...times } as const;
  return withFailedMonitor(recordResult(history, result), history);
}

/** The state machine forgets a failure with its fail count, unless the stop has failed too. */
function withFailuresCleared(cib: Cib, { graph, state }: Plan): Cib {
  const unstopped = new Set(
    state.failedOperations.filter(({ task }) => task === "stop").map(placeKey),
  );
  return graph.actions.reduce((cleared, { task, resource, node }) => {
    if (task !== "clear_failcount" || resource === null || node === null) return cleared;
    if (unstopped.has(placeKey({ resource, node }))) return cleared;
    return withoutFailures(configuredId(resource), node)(cleared);
  }, cib);
}
