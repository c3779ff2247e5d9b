/**
 * Marks the probes and stops whose failures must not fence a node, and gives those failures their
 * own exit codes for the log. The marks travel with each operation, so every later DC translates
 * an executor's history in the same way. Source: docs/internals/interlock.md.
 */
import type { Cib } from "@quorate/cib";
import { FAILED_STOP_LEVEL, type NodeName } from "@quorate/core";
import {
  BLOCKS_META,
  CRASHED_META,
  HOLDER_META,
  INTERIM_META,
  type Interim,
  type OperationResult,
  RETRY_META,
  SPARE_META,
  conditionsOf,
  failedStopRule,
  hasHolder,
  isFailure,
  isProbe,
  isRecheck,
  isRejection,
  isSameDefinition,
} from "@quorate/executor";
import { OCF_EXIT, ocfExitName } from "@quorate/ocf";
import {
  type Replica,
  crashOf,
  hasInconclusiveProbe,
  holderAt,
  isInconclusive,
  holderDefinition,
  holdersOf,
  isArrival,
  isMereTypo,
  lastKnownCib,
  resourceHistory,
  stopConditions,
} from "@quorate/replica";
import type { Action, Graph } from "@quorate/transition";
import { type OperationAction, isOperation, operationOf } from "../../io/action-to-operation.ts";
import { withSecretMark } from "../../io/secret-mark.ts";
import type { Grants } from "./grants.ts";

export function withOperationMarks(graph: Graph, replica: Replica, grants: Grants): Graph {
  const known = lastKnownCib(replica);
  const actions = graph.actions.map((planned): Action => {
    if (!isOperation(planned)) return planned;
    const action = underArrivedDefinition(planned, graph, replica);
    const marks = marksOf(action, replica, grants);
    if (marks === null) return action;
    const marked = { ...action, meta: { ...action.meta, ...marks } };
    return isProbe(action) && !hasInconclusiveProbe(replica, action)
      ? underHeldDefinition(marked, replica, known)
      : marked;
  });
  return { ...graph, actions: actions.map((one) => withSecretMark(one, replica.featureLevel)) };
}

/**
 * Returns the results as the log must have them. The inconclusive probe of a holder counts as
 * cancelled: the history has no such operation, so the last known state stands.
 */
export function resultsForLog(
  results: readonly OperationResult[],
  replica: Replica,
  node: NodeName,
): readonly OperationResult[] {
  return results.map((reported) => {
    const holder = holderAt(replica, { resource: reported.operation.resource, node });
    const result = withMarksApplied(reported, holder?.role === "promoted");
    const isKept = !isInconclusive(result) || holder === undefined;
    return isKept ? result : { ...result, status: "cancelled" };
  });
}

/** True if another node runs the resource under the definition of this probe. */
function runsElsewhere(probe: OperationAction, replica: Replica): boolean {
  if (replica.featureLevel < FAILED_STOP_LEVEL) return false;
  const running = holdersOf(replica.ledger, probe.resource).flatMap(
    (holder) => holderDefinition(replica, holder) ?? [],
  );
  if (running.length === 0) return false;
  const own = operationOf(probe, { transition: 0, session: "" });
  return running.some((definition) => isSameDefinition(definition, own));
}

/** `isPromoted` is true if the ledger has a promoted holder on the result's node. */
function withMarksApplied(result: OperationResult, isPromoted: boolean): OperationResult {
  const { operation, rc } = result;
  if (!isFailure(result)) return result;
  if (operation.task === "stop") return withStopRuleApplied(result);
  // Code 6 would stop the resource on all nodes, and code 2 would hide a copy on this one
  if (SPARE_META in operation.meta && rc === OCF_EXIT.notConfigured && !isRecheck(operation))
    return recoded(result, OCF_EXIT.error);
  if (!isRecheck(operation) || rc === OCF_EXIT.promotedFailed) return result;
  // "Not configured" would stop the resource on all nodes
  if (isRejection(rc)) return recoded(result, OCF_EXIT.invalidParameter);
  if (!hasHolder(operation)) return recoded(result, OCF_EXIT.possiblyRunning);
  // The probe replaces the record of the promotion, and the copy still needs its demotion
  const keepsRole = isPromoted && rc !== OCF_EXIT.possiblyRunning;
  return keepsRole ? recoded(result, OCF_EXIT.promotedFailed) : result;
}

function withStopRuleApplied(result: OperationResult): OperationResult {
  const { operation, rc } = result;
  const rule = failedStopRule(conditionsOf(operation), rc);
  if (rule === undefined || rc === OCF_EXIT.neverRun) return result;
  const meta = { ...operation.meta, [BLOCKS_META]: rule.name };
  return recoded({ ...result, operation: { ...operation, meta } }, OCF_EXIT.stopBlocked);
}

/**
 * An executor that has no history of a holder has lost its store, and knows no definition. `known`
 * includes the histories that a cleanup has erased, because their executors still have them.
 */
function underHeldDefinition(probe: OperationAction, replica: Replica, known: Cib): Action {
  const held = holderDefinition(replica, probe);
  if (held === undefined || resourceHistory(known, probe.node, probe.resource) !== null)
    return probe;
  return { ...probe, agent: held.agent, parameters: held.parameters };
}

/** A guest arrives under the definition of its `migrate_to`, which the target has never seen. */
function underArrivedDefinition(
  action: OperationAction,
  graph: Graph,
  replica: Replica,
): OperationAction {
  const { resource, node, task } = action;
  if (task !== "migrate_from" && task !== "stop" && !isProbe(action)) return action;
  const arrival = holdersOf(replica.ledger, resource).find(
    (holder) => isArrival(holder) && holder.resource === resource && holder.node === node,
  );
  const held = arrival && holderDefinition(replica, action);
  if (held === undefined) return action;
  // If the source's definition is still the configured one, the target's differs only by a rule
  const isUnchanged = graph.actions
    .filter(isOperation)
    .some(
      (other) =>
        other.resource === resource &&
        other.node === arrival?.source &&
        isSameDefinition({ agent: other.agent!, parameters: other.parameters }, held),
    );
  if (isUnchanged || isSameDefinition({ ...action, agent: action.agent! }, held)) return action;
  // Only the next decision can see that the guest runs under an outdated definition
  const meta = { ...action.meta, [INTERIM_META]: "decision" satisfies Interim };
  return { ...action, agent: held.agent, parameters: held.parameters, meta };
}

function marksOf(
  action: OperationAction,
  replica: Replica,
  grants: Grants,
): Record<string, string> | null {
  if (action.task === "stop") {
    if (BLOCKS_META in action.meta) return null;
    const conditions = stopConditions(replica, action).filter(
      (name) => name !== "failed-probe" || !(RETRY_META in action.meta),
    );
    return conditions.length === 0 ? null : { [BLOCKS_META]: conditions.join(" ") };
  }
  if (!isProbe(action) && action.task !== "start") return null;
  // The unsent grants of the last transition are in the ledger until their revocation is applied
  const isHeld = holdersOf(replica.ledger, action.resource).some(
    (one) => one.node === action.node && one.resource === action.resource && grants.counts(one),
  );
  if (!isHeld && isProbe(action) && runsElsewhere(action, replica)) return { [SPARE_META]: "true" };
  if (!isHeld || isMereTypo(replica, action)) return null;
  // Its former definition may no longer be callable, which leaves no doubt after a crash
  const crash = isProbe(action) ? crashOf(replica, action) : undefined;
  const isDown = crash !== undefined && crash.isUnwatched !== true;
  return { [HOLDER_META]: "true", ...(isDown && { [CRASHED_META]: "true" }) };
}

function recoded(result: OperationResult, rc: number): OperationResult {
  if (result.rc === rc) return result;
  const { status, exitReason } = result;
  const code = `the agent exited with ${result.rc}, ${ocfExitName(result.rc)}`;
  const original = status === "timeout" ? "the agent timed out" : code;
  const reason = exitReason === "" ? original : `${exitReason}; ${original}`;
  return { ...result, status: "done", rc, exitReason: status === "lost" ? exitReason : reason };
}
