export { INITIAL_CIB_REQUEST, cibRefusal } from "./apply/apply-cib.ts";
export { SETTLED_REVISION_DOCUMENT } from "./apply/apply-documents.ts";
export { FIRST_LEVEL_REQUEST } from "./apply/apply-feature-level.ts";
export { asLost, markDisplaced } from "./apply/apply-view.ts";
export { applyCommand } from "./apply/apply.ts";
export { hasGapAfter } from "./events/outbox-trim.ts";
export { CAUGHT_UP_ATTRIBUTE, hasCaughtUpMark } from "./state/caught-up-mark.ts";
export type {
  Command,
  CommandOutcome,
  FenceOrder,
  LostNode,
  MemberChange,
  OffTime,
  ResourceReason,
  ProposedMember,
  ViewMember,
} from "./state/command.ts";
export type {
  DrillChange,
  DrilledStart,
  FenceDrill,
  FenceDrillOutcome,
  FenceDrillPhase,
  FenceDrillRequest,
  FenceDrillResult,
  QuarantinedPlug,
} from "./state/drill-state.ts";
export { isLastingDisproof } from "./state/plug-readings.ts";
export type { PlugReading } from "./state/plug-readings.ts";
export { serversOfDeadDisks } from "./state/dead-disks.ts";
export { NO_DRILLS } from "./state/drill-state.ts";
export { draft, ownAlarm } from "./state/event-draft.ts";
export { withFailedMonitor } from "./state/failed-monitors.ts";
export { isStanding, roleLostAtMs } from "./state/failed-starts.ts";
export type { FailedStart, FailedStarts } from "./state/ledger-notes.ts";
export {
  LOOPING_FAILURES,
  RAN_WELL_MS,
  STARTING_TASKS,
  currentStreak,
  streakKey,
} from "./state/failure-streaks.ts";
export type { ResourceOnNode } from "./state/failure-streaks.ts";
export { hasFenceIntent } from "./state/fence-intents.ts";
export { FENCE_REQUEST } from "./state/fence-request.ts";
export { votersOf } from "./state/member-list.ts";
export type { MemberList, Roster } from "./state/member-list.ts";
export { cleanupRefusal } from "./apply/apply-cleanup.ts";
export { type KnownState, lastKnownCib } from "./state/local-marks.ts";
export {
  allHolders,
  grantFor,
  holdersOf,
  isArrival,
  isObserved,
  needsGrant,
} from "./state/holder-ledger.ts";
export type { Grant, Holder } from "./state/holder-ledger.ts";
export { recordClaim, recordLedgerResult, releaseNode } from "./state/ledger-updates.ts";
export { isForgottenMonitor } from "./state/cleaned-history.ts";
export { unseededStart } from "./state/seed-deletions.ts";
export type { Settled } from "./state/command.ts";
export type { FormerOrder } from "./state/former-orders.ts";
export { seedLedger } from "./state/seed-ledger.ts";
export { historiesOf } from "./state/reported-history.ts";
export {
  asUnverified,
  isUnverified,
  mayBeActive,
  transitionOf,
} from "./state/unverified-history.ts";
export { dropRecurring, recordResult } from "./state/operation-history.ts";
export {
  createReplica,
  isLost,
  newNodeRecord,
  replicaDigest,
  resetNodes,
} from "./state/replica.ts";
export type {
  DeadLetter,
  DecisionRecord,
  Displaced,
  FenceRecord,
  StoredDocument,
  NodeCondition,
  FailureStreak,
  NodeRecord,
  Replica,
  View,
} from "./state/replica.ts";
export {
  activeOn,
  hasFailedStart,
  isActive,
  isStartedOn,
  isActiveOn,
  isPromotedOn,
} from "./state/resource-activity.ts";
export { configuredId, resourceIndex } from "./state/resource-index.ts";
export { withRunMarks } from "./state/rolling-marks.ts";
export {
  NODE_OUTCOMES,
  RUN_CONTROLS,
  RUN_KINDS,
  RUN_PHASES,
  RUN_STATES,
  TASK_ACTIONS,
  TASK_OUTCOMES,
  isAtRest,
  isOpenRun,
  openRunText,
  runCommand,
  runStatusCommand,
  runTitle,
} from "./state/rolling-run.ts";
export type {
  NodeTask,
  RollingRun,
  RunChange,
  RunControl,
  RunKindName,
  RunMove,
  RunNode,
  RunOptions,
  RunPhase,
  RunProgress,
  RunTurn,
  TaskAction,
  TaskReport,
} from "./state/rolling-run.ts";
export { WORK_LIMITS, neededNodes, nodesOfWork, stepAt } from "./state/run-work.ts";
export type { PlannedStep, RunWork, StepResult, Work } from "./state/run-work.ts";
export { refusalOfWork } from "./apply/apply-run-work.ts";
export { captureState, comparableState, restoreReplica, stateOf } from "./state/snapshot-state.ts";
export { nextSlice, stateText, treeText } from "./state/state-text.ts";
export type { ReplicaState } from "./state/snapshot-state.ts";
export {
  changeNodeState,
  changeResourceHistory,
  historyOf,
  lastFailureOf,
  resourceHistory,
  nodeAttribute,
  nodeState,
  setNodeStatus,
  transientAttribute,
  transientAttributes,
  withConfiguredNodes,
  withTransientAttributes,
} from "./state/status-section.ts";
export { addedNodeErrors } from "./state/added-nodes.ts";
export { REACHED, UNREACHED } from "./state/unreachable-nodes.ts";
export { configurationAt, isSameEpoch, revisionsOf } from "./state/cib-history.ts";
export type { CibRevision } from "./state/cib-history.ts";
export {
  PATCH_PART_LENGTH,
  changedAttributes,
  createCibPatch,
  patchParts,
  patchedCib,
  revisionIndex,
} from "./state/cib-patch.ts";
export type { CibPatch, PatchPart } from "./state/cib-patch.ts";
export { elementOf, treeOf } from "./state/tree-patch.ts";
export type { Tree } from "./state/tree-patch.ts";
export { reasonFields } from "./state/node-reason.ts";
export { miswiringOfRun } from "./events/miswiring.ts";
export type { DeletedPrimitive, PendingDeletion } from "./state/pending-deletion.ts";
export { updateDeletions } from "./state/deletions.ts";
export { type LinkEnd, type OrderLink, orderLinks } from "./state/order-links.ts";
export { lastOperationOf } from "./state/unverified-history.ts";
export { definitionCopier } from "./state/last-definition.ts";
export { outlookOf } from "./state/stop-outlook.ts";
export { crashOf, hasCrashed } from "./state/crashed-copies.ts";
export {
  hasInconclusiveProbe,
  holderAt,
  isHeldByMember,
  isInconclusive,
  lackOfProbe,
} from "./state/doubtful-copies.ts";
export {
  COPY_RULES,
  type Copy,
  type CopyRule,
  type CopySource,
  copyAt,
  isUnconfirmed,
  notedPlaces,
} from "./state/copy-state.ts";
export { isMereTypo, stopConditions } from "./state/stop-conditions.ts";
export { lastCallOf } from "./state/resource-activity.ts";
export type { Place } from "./state/ledger-notes.ts";
export { maintenanceSettings } from "./state/maintenance-settings.ts";
export { lastUnwatchedTransition, needsRecheck } from "./state/rechecks.ts";
export { withHistory } from "./state/status-section.ts";
export { configuredDevices } from "./state/configured-devices.ts";
export { numberOf, staysOnDisk } from "./state/disk-records.ts";
export { isEarlierDevice } from "./state/earlier-devices.ts";
export type { DiskRecord } from "./state/ledger-notes.ts";
export { heldUuids } from "./state/held-disks.ts";
export { hasOtherUuid, lastDisk } from "./state/last-disks.ts";
export { holderDefinition } from "./state/holder-definitions.ts";
export type { DoubtfulCopy, Rechecks } from "./state/ledger-notes.ts";
export { forgetMachines } from "./state/node-machines.ts";
export {
  isKnownStopped,
  isProbeOutdated,
  outdatedProbes,
  providersAt,
  wasFoundActive,
} from "./state/missing-providers.ts";
export { isUnusedInBoot } from "./state/used-copies.ts";
export { sharedItemError } from "./apply/apply-shared-items.ts";
