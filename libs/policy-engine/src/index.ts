export { activeOn, hasFailedStart, isActive } from "./transition/activity.ts";
export { applyCommand } from "./state/apply.ts";
export { Bootstrap } from "./members/bootstrap.ts";
export type { BootstrapStep, Hello, StoredIdentity, Surroundings } from "./members/bootstrap.ts";
export type {
  Command,
  CommandOutcome,
  FenceOrder,
  LostNode,
  MemberChange,
} from "./state/command.ts";
export type { ResourceReason, ViewMember } from "./state/command.ts";
export type { DcConfig } from "./dc.ts";
export type { Answer, DcEffect, DecisionAbout, DecisionInBrief } from "./effects.ts";
export { Engine } from "./engine.ts";
export { INITIAL_CIB_BYTES_MAX } from "./requests/intake.ts";
export type { ListedNodes } from "./engine.ts";
export type {
  CommandCodec,
  EngineConfig,
  EngineEffect,
  EngineInput,
  EngineStored,
  PersistEffect,
} from "./engine-io.ts";
export { documentsRefusal } from "./state/documents.ts";
export { ownAlarm } from "./outbox/event-draft.ts";
export {
  ALL_TOKENS_REVOKED,
  JOIN_TOKENS_DOCUMENT,
  joinTokensText,
  parseJoinTokens,
  tokenRefusal,
  unexpiredTokens,
  withToken,
  withTokenUse,
  withoutToken,
} from "./members/join-tokens.ts";
export type { JoinToken, JoinTokens } from "./members/join-tokens.ts";
export type { MemberList } from "./members/members.ts";
export { nodesOff, planEntry } from "./members/plan-entry.ts";
export type { Entrant } from "./members/plan-entry.ts";
export { failoverBudget } from "./transition/failover-budget.ts";
export type {
  BudgetSource,
  FailoverBudget,
  GroupBudget,
  NoticeSettings,
  StartStep,
} from "./transition/failover-budget.ts";
export { fencingBudgets } from "./fencing/fence-budget.ts";
export type { BudgetWarning, FenceBudget, FenceStep } from "./fencing/fence-budget.ts";
export { fenceRequest, orderedAction, whyNotFenced } from "./fencing/fence-order.ts";
export { isAskedToLeave } from "./view/leaving.ts";
export { anotherMachineText } from "./members/spoken-stores.ts";
export { oldStoreText } from "./members/old-store.ts";
export type { OutgoingRequest } from "./transition/executor-link.ts";
export type { Outlook } from "./explain/outlook.ts";
export type { Packet } from "./packet.ts";
export { candidateLines, reasonsOf } from "./explain/reasons.ts";
export type { StoredPromises } from "./members/promises.ts";
export { ProblemHold, isMomentary } from "./problems/problem-hold.ts";
export type { HoldTimes } from "./problems/problem-hold.ts";
export { NearMissWarnings } from "./problems/near-miss-warnings.ts";
export { currentProblems } from "./problems/current-problems.ts";
export { maskedProblems } from "./problems/masked-problems.ts";
export { problemNews } from "./problems/problem-news.ts";
export {
  OWN_PROBLEMS,
  TOLD_PROBLEMS,
  knownProblems,
  mergeProblems,
  ownProblems,
  problemsNote,
  toldProblems,
} from "./problems/problem-notes.ts";
export { clusterFindings } from "./problems/cluster-findings.ts";
export { proofWarnings } from "./fencing/proof-warnings.ts";
export { privateName, withoutPrivateAttributes } from "./state/private-attributes.ts";
export { ProofWatch, proofOf } from "./fencing/proof-watch.ts";
export type { ProofChange } from "./fencing/proof-changes.ts";
export { rehearsalChanges } from "./fencing/rehearsal-changes.ts";
export { maskedEvent } from "./outbox/masked-event.ts";
export { hasGapAfter } from "./outbox/outbox-trim.ts";
export { createReplica, replicaDigest } from "./state/replica.ts";
export type {
  DeadLetter,
  DecisionRecord,
  Displaced,
  FenceRecord,
  KeptDocument,
  NodeCondition,
  NodeRecord,
  Replica,
  View,
} from "./state/replica.ts";
export { restoreReplica, stateOf } from "./state/replica-state.ts";
export type { ReplicaState } from "./state/replica-state.ts";
export type { RecoveryPlan } from "./members/recovery.ts";
export { judgeRehearsal, planRehearsal } from "./fencing/rehearse.ts";
export type { FencingProof, Rehearsal, RehearsalStep } from "./fencing/rehearse.ts";
export { isRequestCommand } from "./requests/request-desk.ts";
export type { RequestCommand } from "./requests/request-desk.ts";
export { configuredId, resourceIndex } from "./state/resource-index.ts";
export { pauseText, waitingRestarts } from "./transition/restart-pause.ts";
export type { RestartPause } from "./transition/restart-pause.ts";
export { isSentenced } from "./fencing/sentenced.ts";
export type { SnapshotLimits } from "./state/snapshot-plan.ts";
export { transientAttribute, withConfiguredNodes } from "./state/status-section.ts";
export { listWarning } from "./members/voters.ts";
export { explain } from "./explain/why.ts";
export type { Explanation, WhyQuestion } from "./explain/why.ts";
export { watchdogNotice, watchdogView } from "./fencing/watchdog-state.ts";
export type { Life, WatchdogView } from "./fencing/watchdog-state.ts";
export { LogStore } from "./log-store.ts";
export type { LogStoreOptions, RecordChange, RecordStore } from "./log-store.ts";
export { Lives } from "./lives.ts";
export type { EngineLife, LifeEnds, LivesOptions } from "./lives.ts";
export { Outbox } from "./outbox.ts";
export { PolicyLoop, unanswered } from "./policy-loop.ts";
export type { GatewayAnswer, PolicyLoopOptions, PolicyPorts } from "./policy-loop.ts";
export { RosterKeeper } from "./roster-keeper.ts";
export { answerWatchdog } from "./requests/watchdog-answer.ts";
export type { WatchdogQuestion } from "./requests/watchdog-answer.ts";
export {
  EXPECTED_PAUSE_ATTRIBUTE,
  EXPECTED_PAUSE_MS_MAX,
  ExpectedPauses,
  expectedPauseText,
  parseExpectedPause,
} from "./view/expected-pause.ts";
export { Allowances, DISK_ALLOWANCE_MS } from "./view/allowances.ts";
export type { Suspect } from "./view/allowances.ts";
export { secondsText } from "./view/seconds-text.ts";
export {
  diskStallFinding,
  diskStallText,
  diskStalls,
  isDiskStall,
} from "./problems/disk-stalls.ts";
export type { DiskStall } from "./problems/disk-stalls.ts";
export { DeviceRetries } from "./fencing/device-retries.ts";
export { GatewayProbes } from "./fencing/gateway-probes.ts";
export { PowerChecks } from "./fencing/power-checks.ts";
export { UnresponsiveNodes } from "./transition/unresponsive-nodes.ts";
