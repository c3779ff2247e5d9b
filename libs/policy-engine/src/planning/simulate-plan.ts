/** Predicts the planner's input once every action of a plan has succeeded. */
import type { Cib, XmlElement } from "@quorate/cib";
import type { WallMs } from "@quorate/core";
import { isProbe, isRetry } from "@quorate/executor";
import { OCF_EXIT } from "@quorate/ocf";
import {
  changeNodeState,
  configuredId,
  dropRecurring,
  historyOf,
  isUnconfirmed,
  recordResult,
  transitionOf,
  withFailedMonitor,
  withHistory,
} from "@quorate/replica";
import {
  type ClusterState,
  simulateGraph,
  withNodeDown,
  withoutFailures,
} from "@quorate/scheduler";
import type { Action } from "@quorate/transition";
import { cancelledBy, isOperation, operationOf } from "../io/action-to-operation.ts";
import { type Place, factsOf, placesOf, withFacts, withNodesOff } from "../snapshot/facts.ts";
import type { Plan } from "./plan-transition.ts";

/** The actions that change a history, in the order in which they run on one copy. */
const TASKS = [
  ["probe", "cancel", "demote", "migrate_to", "stop", "delete", "lrm_delete"],
  ["start", "migrate_from", "reload", "reload-agent", "promote", "recurring"],
].flat();

export function simulatePlan(cib: Cib, plan: Plan, nowMs: WallMs): Cib {
  const { actions } = plan.graph;
  const fencings = actions.filter(({ kind, task }) => kind === "fence" && task !== "on");
  const off = fencings.map(({ node }) => node!);
  const stops = actions.filter(isOperation).filter(({ task }) => task === "stop");
  const [facts, stopped] = [factsOf(cib), placesOf(stops)];
  const successors = facts.successors.filter(({ holders }) =>
    holders.some((holder) => !stopped.has(holder) && !off.includes(holder.node)),
  );
  // The probe of an unconfirmed copy is expected to prove nothing again
  const unconfirmed = placesOf(facts.copies.filter(isUnconfirmed));
  const changes = actions
    .filter((action): action is Action & Place => rankOf(action) >= 0)
    .filter((action) => !isProbe(action) || !unconfirmed.has(action));
  const resolved = placesOf(
    changes.filter(({ task, intervalMs }) => intervalMs === 0 && task !== "cancel"),
  );
  const copies = facts.copies.filter((copy) => !resolved.has(copy));
  const unfenced = withUnfencings(cib, plan);
  const recorded = withFailuresCleared(withResults(unfenced, changes, plan.state, nowMs), plan);
  const fenced = off.reduce((input, node) => withNodeDown(node)(input), recorded);
  return withNodesOff(withFacts(fenced, { successors, copies }), off);
}

function withUnfencings(cib: Cib, { graph }: Plan): Cib {
  const actions = graph.actions
    .filter(({ kind, task }) => kind === "fence" && task === "on")
    .map((action) => ({ ...action, after: [] }));
  return actions.length === 0 ? cib : simulateGraph(cib, { graph: { ...graph, actions } }).after;
}

/** Records the results with the state machine's own code. */
function withResults(
  cib: Cib,
  changes: readonly (Action & Place)[],
  state: ClusterState,
  nowMs: WallMs,
): Cib {
  const promoted = placesOf(
    state.resources
      .filter(({ role }) => role === "Promoted")
      .flatMap(({ id, configId, anonymous, runningOn }) =>
        runningOn.map((node) => ({ resource: anonymous ? configId : id, node })),
      ),
  );
  const exitCodeOf = (action: Action & Place): number => {
    const findsCopy = isProbe(action) && action.targetRc === OCF_EXIT.ok;
    return findsCopy && promoted.has(action) ? OCF_EXIT.promoted : action.targetRc;
  };
  const ordered = changes.toSorted((a, b) => rankOf(a) - rankOf(b));
  return [...Map.groupBy(ordered, ({ node }) => node)].reduce(
    (input, [node, actions]) =>
      changeNodeState(input, node, (nodeState) => {
        const histories = new Map<string, XmlElement | null>(
          historyOf(nodeState).map((history) => [history.attributes["id"]!, history]),
        );
        for (const action of actions) {
          const before = histories.get(action.resource) ?? null;
          histories.set(action.resource, historyAfter(before, action, exitCodeOf(action), nowMs));
        }
        return withHistory(
          nodeState,
          [...histories.values()].filter((kept) => kept !== null),
        );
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
  const unstopped = placesOf(state.failedOperations.filter(({ task }) => task === "stop"));
  return graph.actions.reduce((cleared, action) => {
    const { task, resource, node } = action;
    const clears = task === "clear_failcount" || (task === "start" && isRetry(action));
    if (!clears || resource === null || node === null) return cleared;
    if (unstopped.has({ resource, node })) return cleared;
    return withoutFailures(configuredId(resource), node)(cleared);
  }, cib);
}
