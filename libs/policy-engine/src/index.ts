export { Bootstrap } from "./consensus/bootstrap.ts";
export { LogStore } from "./consensus/log-store.ts";
export type { LogStoreOptions, RecordChange } from "./consensus/log-store.ts";
export { UnfinishedPromotion } from "./consensus/unfinished-promotion.ts";
export { RaftDriver } from "./consensus/raft-driver.ts";
export { PeerStores } from "./consensus/peer-store-id-tracker.ts";
export { LEAP } from "./consensus/recovered-state.ts";
export type { RecoveryPlan } from "./consensus/recovery.ts";
export { listWarning } from "./consensus/voters.ts";
export { DcFencing } from "./dc/fencing/dc-fencing.ts";
export { PowerOnRetries } from "./dc/fencing/power-on-retries.ts";
export { StaleOffTimer } from "./liveness/stale-off-timer.ts";
export { FailureDates } from "./dc/transition/failure-dates.ts";
export { DeviceRetries } from "./dc/fencing/device-retries.ts";
export { UNFENCED_DEVICES_META, withImpliedUnfencing } from "./dc/fencing/implied-unfencing.ts";
export { UNFENCED_DEVICES } from "./fence-state/unfencing-attributes.ts";
export { GatewayProbes, probeRequest } from "./dc/fencing/gateway-probes.ts";
export { PowerChecks } from "./dc/fencing/query-suspect-power-state.ts";
export { LastHeartbeats } from "./dc/fencing/watchdog-countdown.ts";
export { exclusiveNodes } from "./resource-state/exclusive-nodes.ts";
export { FACT_RULES, GRAPH_RULES } from "./planning/rules/all-rules.ts";
export { lastDeviceCheck } from "./device-checks/check-schedule.ts";
export { fenceTestChanges } from "./device-checks/fence-test-results.ts";
export { metadataRequest, readingOf } from "./device-checks/metadata-request.ts";
export {
  devicesToTest,
  judgeFenceTest,
  planFenceTest,
  withoutUncovered,
} from "./device-checks/fence-test.ts";
export type { DeviceCheckResult, FenceTestStep } from "./device-checks/fence-test.ts";
export { decisionInBrief } from "./dc/transition/decision-in-brief.ts";
export { EngineSupervisor } from "./engine-supervisor.ts";
export type {
  EngineInstance,
  InstanceHooks,
  EngineSupervisorOptions,
} from "./engine-supervisor.ts";
export { Engine } from "./engine.ts";
export type { ListedNodes } from "./engine.ts";
export { EventSubscriptions } from "./event-subscriptions.ts";
export type { Outlook } from "./explain/local-status-view.ts";
export type { FailoverBudget, GroupBudget, NoticeSettings } from "./explain/failover-budget.ts";
export { fencingBudgets } from "./explain/fence-budget.ts";
export type { FenceBudget } from "./explain/fence-budget.ts";
export { candidateLines, reasonsOf } from "./explain/reasons.ts";
export { explain } from "./explain/why.ts";
export type { Explanation, WhyQuestion } from "./explain/why.ts";
export type { Answer, DecisionAbout, DecisionInBrief, OutgoingRequest } from "./io/effects.ts";
export type { EngineConfig, SnapshotLimits } from "./io/engine-config.ts";
export type { CommandCodec, EngineInput, EngineStored, PersistEffect } from "./io/engine-io.ts";
export type { LeaseRequest, Packet } from "./io/packet.ts";
export { isRequestCommand } from "./io/request-command.ts";
export type { RequestCommand } from "./io/request-command.ts";
export type { Hello, StoredIdentity } from "./io/store-identity.ts";
export { secondsText } from "./liveness/format-seconds.ts";
export { Liveness } from "./liveness/liveness.ts";
export type { Suspect } from "./liveness/liveness.ts";
export { LivenessClock } from "./liveness/liveness-clock.ts";
export { LivenessRecord } from "./liveness/liveness-record.ts";
export type { HoldReason } from "./liveness/liveness-record.ts";
export { QuorumLoss } from "./liveness/quorum-loss.ts";
export { maskedEvent } from "./mask-event-secrets.ts";
export { PolicyLoop, unanswered } from "./policy-loop.ts";
export type { GatewayAnswer, PolicyLoopOptions, PolicyPorts } from "./policy-loop.ts";
export { healthOf, nodeFindings } from "./health-snapshot.ts";
export { clusterFindings } from "./problems/cluster-findings.ts";
export { diskStalls } from "./problems/disk-stalls.ts";
export { announcedProblems } from "./problems/store-problems-in-attributes.ts";
export { type ServiceOutlook, serviceOutlook } from "@quorate/health";
export type { DiskStall } from "./problems/disk-stalls.ts";
export { ownProblems } from "./problems/store-problems-in-attributes.ts";
export { INITIAL_CIB_BYTES_MAX } from "./requests/client-requests.ts";
export { MemberChanges } from "./requests/member-changes.ts";
export { Looks } from "./dc/transition/looks.ts";
export { nodesOff, planJoin } from "./requests/join-plan.ts";
export type { JoinRequest } from "./requests/join-plan.ts";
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
} from "./requests/join-tokens.ts";
export type { JoinToken, JoinTokens } from "./requests/join-tokens.ts";
export { RosterPublisher } from "./member-list-publisher.ts";
export { ExpectedPauses } from "./node-state/expected-pause.ts";
export { LEAVE_REQUEST, SYSTEM_SHUTDOWN, isAskedToLeave } from "./node-state/leave-request.ts";
export { GRAPH_PASSES } from "./dc/transition/graph-passes.ts";
export { isInterruptedFencing } from "./fence-state/interrupted-fencing.ts";
export { fenceRequest, stoppedFenceRequest, whyNotFenced } from "./fence-state/manual-fencing.ts";
export { privateName, withoutPrivateAttributes } from "./node-state/private-attributes.ts";
export { FenceOperation } from "./dc/fencing/fence-operation.ts";
export { WatchdogCountdown } from "./dc/fencing/watchdog-countdown.ts";
export { SbdFencing } from "./dc/fencing/sbd-fencing.ts";
export { watchdogView } from "./node-state/watchdog-reset-promise.ts";
export type { NodeBoot } from "./node-state/watchdog-reset-promise.ts";
export { LeaseQuorum } from "./consensus/lease-quorum.ts";
export { WatchdogQueries } from "./watchdog-query.ts";
export type { WatchdogQueryLoop } from "./watchdog-query.ts";
export { AttributeWriter } from "./background/attribute-writer.ts";
export type { AttributeSetting } from "./background/attribute-writer.ts";
export { type FilePorts, FileSync } from "./background/file-sync.ts";
export { type Comparison, type FileRecord, NO_FILE } from "./shared-files/file-decision.ts";
export { sharedFileWarnings } from "./explain/file-readiness.ts";
export { fileReportOf } from "./shared-files/file-reports.ts";
export type { FileRecords, OnResult } from "./shared-files/file-writer.ts";
export {
  FILE_BYTES_MAX,
  contentRefusal,
  pathRefusal,
  protectedPaths,
} from "./shared-files/refusals.ts";
export type { SharedFile, StoredFile } from "./shared-files/stored-file.ts";
export {
  formatStoredFile,
  overrideFor,
  sharedFiles,
  withPush,
  withRestore,
} from "./shared-files/stored-file.ts";
export { BackgroundTasks } from "./background/background-tasks.ts";
export { DeviceChecker } from "./background/device-checker.ts";
export { NETWORK_DOCUMENT, NetworkSync } from "./background/sync-cluster-address-file.ts";
export type { PatrolPorts } from "./background/patrol.ts";
export type {
  SecretCopies,
  SecretCopyPorts,
  SecretCopyReport,
} from "./background/secret-copies.ts";
export { secretUsers } from "./fence-state/secret-users.ts";
export { type SecretLack, withSecretLacks } from "./explain/secret-readiness.ts";
export type { CopyChange, StoredCopies } from "./background/secret-copy-plan.ts";
export type { HostKeyPorts } from "./background/host-key-sync.ts";
export type { NetworkFilePorts } from "./background/sync-cluster-address-file.ts";
export { ProblemReporter } from "./background/problem-reporter.ts";
export { judgeStatusReply, statusRequest } from "./device-checks/status-request.ts";
export { ProxyHeartbeats } from "./local/proxy-heartbeats.ts";
export {
  addedProblems,
  admitCibOperation,
  admitKeptProperties,
  isLoggedAsPatch,
} from "./requests/cib-admission.ts";
export { asReadNow, configurationText } from "./requests/full-cib-replacement.ts";
export { twoNodeDefault } from "./requests/two-node-default.ts";
export { RACE_DELAY_MS, nodeRaceDelays } from "./fence-state/race-head-start.ts";
export { raceDelayMs } from "./two-node/fence-race.ts";
export { PeerVote } from "./two-node/peer-vote.ts";
export { DeviceWatch } from "./two-node/device-watch.ts";
export { DistrustedDevices } from "./two-node/distrusted-devices.ts";
export { PeerFencing } from "./two-node/peer-fencing.ts";
export { FencingOrder } from "./two-node/fencing-order.ts";
export { RaceDelay } from "./two-node/race-delay.ts";
export { SoleVoterStart } from "./two-node/sole-voter-start.ts";
export { Restartable } from "./local/restartable.ts";
export { PeerFailover } from "./two-node/peer-failover.ts";
export type { TwoNodePhase, TwoNodeStatus } from "./two-node/two-node-status.ts";
export { TwoNodeMode } from "./two-node/two-node.ts";
export { budgetOf } from "./explain/configured-budget.ts";
export { evaluateLoss, evaluateReadiness } from "./explain/readiness.ts";
export type { ReadinessInput, Votes } from "./explain/readiness-input.ts";
export { COPY_ANSWER_MS, createReplicationCheck } from "./background/replication-check.ts";
export { type DatabaseStatus, databaseStatuses } from "./explain/database-status.ts";
export type { CheckedCopies, DatabaseCopyStatus } from "./explain/database-copy-status.ts";
export type { DatabaseNote } from "./explain/database-notes.ts";
export type { CopyReadings } from "./background/replication-check.ts";
export { recordedCopies } from "./resource-state/recorded-copies.ts";
export { NODE_CHECK_ATTRIBUTE } from "./background/readiness-watch.ts";
export { activeResources } from "./resource-state/active-resources.ts";
export {
  EVIDENCE_LEVELS,
  FENCE_STATES,
  distinctObstacles,
  namesText,
  obstaclesToSpare,
  weakest,
} from "./explain/readiness-report.ts";
export type {
  Evidence,
  FenceEvidence,
  LossReadiness,
  NodeReadiness,
  NotChecked,
  Obstacle,
  Readiness,
  Verdict,
} from "./explain/readiness-report.ts";
export { alarmPorts } from "./alarm-ports.ts";
export type { MissingRecipient } from "./background/recipient-coverage.ts";
export { failedPeerFencings } from "./fence-state/failed-peer-fencings.ts";
export { editableInput, inputWithoutQuorum, schedulerInput } from "./snapshot/scheduler-input.ts";
export { type PendingOperation, pendingOperations } from "./resource-state/pending-operations.ts";
export { readinessWarnings } from "./preview/readiness-warnings.ts";
export {
  nextRebalanceStep,
  planRebalance,
  stepState,
  wouldRevert,
} from "./preview/rebalance-plan.ts";
export type { RebalancePlan, RebalanceStep, Relocation } from "./preview/rebalance-plan.ts";
export { isSettled } from "./preview/settled-layout.ts";
export { sharedNodeFindings } from "./preview/shared-nodes.ts";
export { effectOf, predictEffect } from "./preview/change-effect.ts";
export type { ChangeEffect, PlannedChange } from "./preview/change-effect.ts";
export { type SimulatedReplica, simulatedReplica } from "./preview/simulated-replica.ts";
export { describeSteps, fencingText, stepTexts, stepsOf } from "./preview/transition-steps.ts";
export type { Step } from "./preview/transition-steps.ts";
export type {
  CrashReportPath,
  CrashReportPorts,
  CrashReportTarget,
  TargetResults,
} from "./background/crash-report-sender.ts";
export { isClusterStopped } from "./node-state/stopped-cluster.ts";
export { drillResults } from "./fence-state/drill-results.ts";
export { drillLevels, fenceDrillRequest } from "./fence-state/drill-levels.ts";
export type { TaskOrder, TaskResult } from "./background/node-tasks.ts";
export type {
  HelperId,
  HelperOrder,
  HelperPorts,
  HelperResult,
  HelperWatch,
} from "./background/database-steps.ts";
export { type ClusterSurvey, surveyCluster } from "./rolling/cluster-survey.ts";
export { RUN_KIND_TABLE } from "./rolling/run-kinds.ts";
export { firstShortfall, unreachableNodes, workingNodes } from "./rolling/run-nodes.ts";
export { DEFAULT_RUN_OPTIONS, HOOK_NAME, completeRunOptions } from "./rolling/run-options.ts";
export { drillRestarts } from "./rolling/drill-restarts.ts";
export { planRun } from "./rolling/run-plan.ts";
export type { PlanQuestion, PlannedMove, PlannedTurn, RunPlan } from "./rolling/run-plan.ts";
export type { BackgroundPorts } from "./background/background-tasks.ts";
export { drillReport } from "./rolling/drill-report.ts";
export type { NodeDrills } from "./rolling/drill-report.ts";
export { quarantineObstacles } from "./fence-state/quarantined-plugs.ts";
export { workingPeers } from "./node-state/working-peers.ts";
export { dueProbes } from "./explain/due-probes.ts";
export { type Plan, assumptionsOf, planTransition } from "./planning/plan-transition.ts";
export { factsOf, withFacts } from "./snapshot/facts.ts";
export { hasNewOperations } from "./planning/settle.ts";
export { PlanSeries } from "./dc/transition/plan-series.ts";
export { DiskSurveys } from "./dc/transition/disk-surveys.ts";
export { Grants } from "./dc/transition/grants.ts";
export { explainWithHolds } from "./explain/explain-with-holds.ts";
export { unmovedText } from "./explain/unmoved-text.ts";
export { acceptanceRefusal, diskQuestion, planDiskAcceptance } from "./preview/disk-acceptance.ts";
export type { DiskAcceptance } from "./preview/disk-acceptance.ts";
export { guestDiskFindings } from "./problems/guest-findings.ts";
export {
  NO_GUEST_RECORD,
  configuredGuests,
  guestRecords,
  isSameRecord,
  recordsOf,
  withGuestRecords,
} from "./resource-state/guest-records.ts";
export type { GuestRecord } from "./resource-state/guest-records.ts";
export {
  acceptGuest,
  hasSoleState,
  judgeBoot,
  judgeEnd,
  judgeFind,
  judgeRun,
  judgeStart,
  tpmFault,
} from "./resource-state/guest-reports.ts";
export type { GuestReport, GuestVerdict } from "./resource-state/guest-reports.ts";
export { requiredUuids } from "./resource-state/required-uuids.ts";
export { changeOutages } from "./preview/change-outages.ts";
export { leaveHolds } from "./preview/leave-holds.ts";
export { knownHolds, plannedHolds } from "./problems/reported-holds.ts";
export { Housekeeping } from "./io/housekeeping.ts";
export { RecoveryWait } from "./background/recovery-wait.ts";
export type { BootAnswer } from "./io/packet.ts";
export { PlugRecorder } from "./device-checks/plug-recorder.ts";
export { PROBE_INTERVAL_MS, SILENCE_MS } from "./io/network-ports.ts";
export type {
  NetworkPorts,
  NetworkReading,
  NetworkRequest,
  WatchedAddress,
} from "./io/network-ports.ts";
export { AddressAnnouncer } from "./background/address-announcer.ts";
export { AttachmentGrace } from "./background/attachment-grace.ts";
export { AttachmentWatch } from "./background/attachment-watch.ts";
export { SuccessorCheck } from "./background/successor-check.ts";
export { ATTACHMENT_ATTRIBUTE, parseAttachmentReport } from "./node-state/attachment-report.ts";
export type { NetworkReport } from "./node-state/attachment-report.ts";
export { Attachments } from "./resource-state/attachment.ts";
export { changeSwitchovers } from "./preview/change-switchovers.ts";
