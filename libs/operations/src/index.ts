export { changedDefinitions, withAdvisedOperations } from "./advised-operations.ts";
export { agentAttributes, parseAgentName, parseFullAgentName, providerOf } from "./agent-name.ts";
export { attributeValue, isPromotable } from "./attribute-value.ts";
export { targetOf } from "./complete-ids.ts";
export { OPERATION_ATTRIBUTES, OPERATION_NAMES } from "./resource-operations.ts";
export { changeConfiguration } from "./change-configuration.ts";
export { areEquivalent, referencedIds } from "./element-equivalence.ts";
export { flattenResources, membersOf } from "./flatten-resources.ts";
export { MEMBER } from "./statement.ts";
export type { ChangeMode, Statement } from "./statement.ts";
export { changesBetween } from "./describe-changes.ts";
export { Draft, DraftElement, pairsIn } from "./draft.ts";
export type { Pairs } from "./draft.ts";
export { place } from "./group-members.ts";
export {
  constraintIntent,
  metaIntent,
  nodeIntent,
  removingEmpty,
  updateIntents,
} from "./intent.ts";
export type {
  AddConstraintIntent,
  CloneSpec,
  CreateIntent,
  Intent,
  MoveIntent,
  NodeIntent,
  OperationSpec,
  Position,
  SetKind,
} from "./intent.ts";
export { readIntents } from "./intent-json.ts";
export { configuredName, knownNode, nodeOf } from "./node-attributes.ts";
export { ChangeRefused, FORCE_ADVICE, warningOf } from "./change-refused.ts";
export { ATTEMPTS_MAX, detailsOf, enablesTwoNode } from "./perform.ts";
export { planApplication } from "./apply-file.ts";
export type { PredictedApplication } from "./apply-file.ts";
export { changeFailureOf } from "./failure-details.ts";
export { awaitMaintenance, performChange } from "./perform-in-order.ts";
export { refuseBlockedStops, removesAll } from "./deleted-stops.ts";
export {
  deletionOf,
  deletionStep,
  sparesUsers,
  stopsBefore,
  stopsFirst,
} from "./ordered-deletion.ts";
export { renameObstacle } from "./rename-obstacle.ts";
export type { Deletion, DeletionStep } from "./ordered-deletion.ts";
export { currentWork } from "./live-cluster.ts";
export type { LiveCluster } from "./live-cluster.ts";
export type {
  Application,
  ChangeHost,
  ChangeRequest,
  Finding,
  Performed,
  Prepared,
} from "./change.ts";
export type { ChangeDetails } from "./perform.ts";
export { applyIntents, edit, plan, replacementBy } from "./plan.ts";
export type { Plan } from "./plan.ts";
export type { Facts, Instance, InstanceState, NodeFacts, Outcome } from "./planning.ts";
export { promotedMonitorWarnings } from "./promoted-monitor.ts";
export {
  constraintsAround,
  constraintsOn,
  keepingSharedParts,
  referencesTo,
  removeWithReferences,
} from "./references.ts";
export {
  BEYOND_THIS_NODE,
  Refusal,
  StatementsRefused,
  UnknownName,
  orRefusal,
  refuse,
  suggestion,
} from "./refusal.ts";
export {
  CLONES,
  RESOURCES,
  allResources,
  ancestorsOf,
  cloneAround,
  nodesOf,
  operationsOf,
  resourceOf,
  withTagsExpanded,
} from "./resources.ts";
export { metaMistakes } from "./set-attributes.ts";
export { isConditional } from "./conditional-change.ts";
export { undoMoveIntent } from "./moves.ts";
export { survivorsOf } from "./surviving-members.ts";
export { TEMPORARY_STOP, restartObstacle, temporaryStop, undoIntents } from "./temporary-stop.ts";
export { propertyNames } from "./set-properties.ts";
export { promotionScores, promotionVeto } from "./promotion-scores.ts";
export type { PromotionScores } from "./promotion-scores.ts";
export type { Observation } from "./live-cluster.ts";
export {
  afterMaintenance,
  applyErrors,
  haveSameDefinitions,
  removalObstacles,
} from "./apply-rules.ts";
export type { Replacement } from "./apply-rules.ts";
export type { KeptState } from "./keep-state.ts";
export { keepLiveState, overwrittenState, someOf } from "./keep-state.ts";
export { requireNoOutages, withdrawnNodes } from "./refuse-outages.ts";
export { overriddenWrites } from "./overridden-writes.ts";
export { defaultProperty, propertyRows, storedProperty } from "./list-properties.ts";
export type { PropertyRow } from "./list-properties.ts";
export { revertedState, undoneWarnings } from "./revert.ts";
