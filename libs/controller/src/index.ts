export { activeOn, hasFailedStart, isActive } from "./activity.ts";
export { applyCommand } from "./apply.ts";
export { Bootstrap } from "./bootstrap.ts";
export type { BootstrapStep, Hello, StoredIdentity, Surroundings } from "./bootstrap.ts";
export type { Command, CommandOutcome, FenceOrder, LostNode, MemberChange } from "./command.ts";
export type { ResourceReason, ViewMember } from "./command.ts";
export type { DcConfig } from "./dc.ts";
export type { Answer, DcEffect, DecisionAbout, DecisionInBrief, Time } from "./effects.ts";
export { Engine, INITIAL_CIB_BYTES_MAX } from "./engine.ts";
export type { ListedNodes } from "./engine.ts";
export type {
  CommandCodec,
  EngineConfig,
  EngineEffect,
  EngineInput,
  EngineStored,
  PersistEffect,
} from "./engine-io.ts";
export type { DeadLetter } from "./dead-letters.ts";
export { documentsRefusal } from "./documents.ts";
export type { KeptDocument } from "./documents.ts";
export { ownAlarm } from "./event-draft.ts";
export type { MemberList } from "./members.ts";
export { nodesOff, planEntry } from "./plan-entry.ts";
export type { Entrant } from "./plan-entry.ts";
export { failoverBudget } from "./failover-budget.ts";
export type {
  BudgetSource,
  FailoverBudget,
  GroupBudget,
  NoticeSettings,
  StartStep,
} from "./failover-budget.ts";
export { fencingBudgets } from "./fence-budget.ts";
export type { BudgetWarning, FenceBudget, FenceStep } from "./fence-budget.ts";
export { fenceRequest, orderedAction, whyNotFenced } from "./fence-order.ts";
export { isAskedToLeave } from "./leaving.ts";
export { anotherMachineText } from "./spoken-stores.ts";
export { oldStoreText } from "./old-store.ts";
export type { OutgoingRequest } from "./executor-link.ts";
export type { Outlook } from "./outlook.ts";
export type { Packet } from "./packet.ts";
export { candidateLines, reasonsOf } from "./reasons.ts";
export type { StoredPromises } from "./promises.ts";
export { ProblemHold } from "./problem-hold.ts";
export type { HoldTimes } from "./problem-hold.ts";
export { problemNews } from "./problem-news.ts";
export {
  OWN_PROBLEMS,
  TOLD_PROBLEMS,
  knownProblems,
  mergeProblems,
  ownProblems,
  problemsNote,
  toldProblems,
} from "./problem-notes.ts";
export { clusterFindings } from "./cluster-findings.ts";
export { proofWarnings } from "./proof-warnings.ts";
export { privateName, withoutPrivateAttributes } from "./private-attributes.ts";
export { ProofWatch, proofOf } from "./proof-watch.ts";
export type { ProofChange } from "./proof-watch.ts";
export { hasGapAfter } from "./outbox-trim.ts";
export { createReplica, replicaDigest } from "./replica.ts";
export type {
  DecisionRecord,
  Displaced,
  FenceRecord,
  NodeCondition,
  NodeRecord,
  Replica,
  View,
} from "./replica.ts";
export { restoreReplica, stateOf } from "./replica-state.ts";
export type { ReplicaState } from "./replica-state.ts";
export type { RecoveryPlan } from "./recovery.ts";
export { judgeRehearsal, planRehearsal } from "./rehearse.ts";
export type { FencingProof, Rehearsal, RehearsalStep } from "./rehearse.ts";
export { isRequestCommand } from "./request-desk.ts";
export type { RequestCommand } from "./request-desk.ts";
export { configuredId, resourceIndex } from "./resource-index.ts";
export { pauseText, waitingRestarts } from "./restart-pause.ts";
export type { RestartPause } from "./restart-pause.ts";
export { isSentenced } from "./sentenced.ts";
export type { SnapshotLimits } from "./snapshot-plan.ts";
export { transientAttribute } from "./status-section.ts";
export { listWarning } from "./voters.ts";
export { explain } from "./why.ts";
export type { Explanation, WhyQuestion } from "./why.ts";
export { watchdogNotice, watchdogView } from "./watchdog-state.ts";
export type { Life, WatchdogView } from "./watchdog-state.ts";
