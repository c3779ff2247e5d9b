// The working state and its queries, for libs/health
export { workingStateOf } from "./report/working-state.ts";
export { thresholdReached } from "./assign/initial-scores.ts";
export { asDependent } from "./constraints/effective-colocations.ts";
export { ORDER, type StoredOrdering } from "./model/action.ts";
export { type AssumedAttribute, type Cluster } from "./model/cluster.ts";
export { isAvailable } from "./model/node.ts";
export {
  cloneOf,
  displayId,
  isFenceDevice,
  leavesOf,
  leavesOfAll,
  mayChange,
  promotionOf,
  wholeOf,
} from "./model/resource.ts";
export { INFINITY } from "./model/score.ts";
export { type Node, type PlannedAction, type Resource } from "./model/working-types.ts";
export { countsFailures } from "./read/history/fail-counts.ts";
export { operationOptions } from "./read/operations.ts";
export { isDrbdFenceConstraint } from "./why/data-safety-constraints.ts";
export { blockedText } from "./why/obstacles.ts";

export { injectOperation } from "./inject-operation.ts";
export type { PretendedResult } from "./inject-operation.ts";
export { moveOutlook } from "./move-progress.ts";
export type { MoveOutlook } from "./move-progress.ts";
export { dateExpressionPasses, parseDate } from "./read/dates.ts";
export { parseRole } from "./model/role.ts";
export { expandTemplate } from "./read/templates.ts";
export { PENDING_NAMES } from "./read/to-public-cluster-state.ts";
export { FENCING_DISABLED_WARNING } from "./report/warnings.ts";
export { type Variations, readState, readStateInSteps, schedule } from "./schedule.ts";
export { simulateGraph } from "./simulate.ts";
export type { Simulation } from "./simulate.ts";
export type {
  Amounts,
  Assignment,
  Candidate,
  ClusterState,
  Decision,
  FailCount,
  FailedOperation,
  FencingDecision,
  NodeState,
  ResourceState,
  ResourceTree,
  Role,
  ScoreTerm,
  SummaryAction,
} from "./types.ts";
export { explainResource } from "./why/explain-resource.ts";
export type { ResourceExplanation, WhyQuestion } from "./why/explain-resource.ts";
export {
  type PublishedExplanation,
  explanationLines,
  publishedExplanation,
} from "./why/format-explanation.ts";
export { compareOutlines, outlineOf } from "./decision-as-text.ts";
export type { DecisionOutline, OutlineDifference } from "./decision-as-text.ts";
export { asFreshCluster, fullNodes } from "./fresh-cluster.ts";
export { NO_INJECTION, inject, modificationText } from "./inject-events.ts";
export type { Injection, Modification, OperationSpec } from "./inject-events.ts";
export { lossScopes } from "./loss-scopes.ts";
export { type PermittedNodes, permittedNodes } from "./permitted-nodes.ts";
export { type Placements, nodesOf, placementsOf } from "./placements.ts";
export { withoutNegativeProbes } from "./without-probes.ts";
export { simulateCib } from "./simulation-report.ts";
export type { Execution, SimulationReport } from "./simulation-report.ts";
export { withAssumedDigests } from "./masked-digests.ts";
export { cloneMetaOf, startCalls, startCallsInSteps } from "./start-calls.ts";
export { afterDrbdResync } from "./why/data-safety-constraints.ts";
export {
  withConstraint,
  withNodeDown,
  withQuorum,
  withoutConstraint,
  withoutFailures,
} from "./why/cib-edits.ts";
export type { Amendment } from "./model/amendment.ts";
export { type CopyCheck, copyChecks, probesOnInSteps } from "./unplanned-monitors.ts";
export { unplannedStops } from "./unplanned-stops.ts";
export { FENCE_DUE, SYSTEM_SHUTDOWN } from "./read/nodes.ts";
