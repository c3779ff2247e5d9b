export {
  ACCEPTED_DOCUMENT,
  acceptanceOf,
  covers,
  parseAcceptances,
  parseList,
  weigh,
} from "./acceptance.ts";
export type { Acceptance } from "./acceptance.ts";
export {
  SEVERITIES,
  compareRecorded,
  compareSeverities,
  conditionKey,
  conditionTitle,
} from "./condition.ts";
export type { Condition, Finding, Recorded, Severity } from "./condition.ts";
export { CATALOGUE, entryName, entryOf, finding, findingNamed } from "./finding.ts";
export { fromOlderProblem, reasonKindOf, silentMsOf } from "./migration/stored-messages.ts";
export {
  blocksWork,
  distinct,
  healthReport,
  isFault,
  recoveryRemark,
  verdictOf,
  withoutConsequences,
} from "./report.ts";
export type { HealthReport } from "./report.ts";
export {
  type BusState,
  type JetStreamFacts,
  type JetStreamFault,
  busFindings,
  keyFindings,
  type WeakKey,
  weakKeyFinding,
} from "./rules/bus.ts";
export { configurationFindings } from "./rules/configuration.ts";
export {
  fencingSetupFindings,
  overdueCheckFindings,
  uncheckedPermissionFindings,
  pendingFencingFindings,
  targetFinding,
} from "./rules/fencing.ts";
export type { FenceTarget } from "./rules/fencing.ts";
export { type MachineFacts, machineFindings } from "./rules/machine.ts";
export { type MemberFacts, memberFindings, quorumFindings } from "./rules/quorum.ts";
export {
  decisionFindings,
  failCountFindings,
  unmonitoredFindings,
  lastingFindings,
  strandedFindings,
  rootCauses,
  shortfallFinding,
  withFindings,
} from "./rules/service.ts";
export { judgeServices } from "./services/judge-services.ts";
export type { Shortfall } from "./services/shortfall.ts";
export { ServiceWatch, serviceOutlook } from "./services/service-watch.ts";
export type { DcProgress, ProgressQuery, ServiceOutlook } from "./services/service-watch.ts";
export { familyOf, isNamed } from "./services/affected-primitives.ts";
export { currentProblems } from "./services/current-problems.ts";
export { maskedProblems } from "./services/superseded-problems.ts";
export {
  COPY_STATES,
  LAG_UNITS,
  blockedCommitFindings,
  copyFindings,
  judgeCopies,
  replicationFindings,
  unacceptedFindings,
  worstFirst,
} from "./replication/judge-copies.ts";
export type { PromotionState } from "./replication/promotion-proof.ts";
export type { Copy, CopyReading, CopyStatus, Lag, ReadCopy } from "./replication/judge-copies.ts";
export {
  asynchronousWarnings,
  promotionFindings,
  promotionStates,
} from "./replication/promotion-proof.ts";
export { bytesText } from "./replication/bytes-text.ts";
export type {
  AccessRule,
  CertificateFacts,
  CopyFacts,
  KeptData,
  ServerFacts,
  StorageFacts,
} from "./replication/copy-facts.ts";
export {
  faultFindings,
  isFaultKind,
  lastingFaults,
  withFaults,
} from "./replication/copy-faults.ts";
export type { CopyFault, FaultyCopy, InspectedCopy } from "./replication/copy-faults.ts";
export { databaseFindings } from "./replication/database-findings.ts";
export { inspectCopies } from "./replication/inspect-copies.ts";
export { isLowOnSpace } from "./replication/low-space.ts";
export { type Shaped, readShaped } from "./preflight/json-shape.ts";
export {
  databaseCopies,
  findCopy,
  isSameCopy,
  replicatedPrimitives,
  runningCopies,
} from "./replication/running-copies.ts";
export { type Switchover, switchoverFindings, switchoversIn } from "./replication/switchovers.ts";
export type { CopyId, ReplicatingAgent, RunningCopy } from "./replication/running-copies.ts";
export { agentNoteFindings } from "./rules/agent-notes.ts";
export { type LinkFault, linkFindings } from "./rules/links.ts";
export { storageFindings } from "./rules/storage.ts";
export { TIMED_OUT, completeFacts, readFacts, readPeerFacts } from "./preflight/node-facts.ts";
export type { Fact, NodeFacts, PacemakerFacts } from "./preflight/node-facts.ts";
export { compareRows, evaluateLink, evaluatePreflight } from "./preflight/evaluate-preflight.ts";
export type { PreflightRow } from "./preflight/evaluate-preflight.ts";
export { elapsedText } from "./preflight/check-machines.ts";
export { isFailedStart } from "./preflight/check-starts.ts";
export { closedPorts, closedPortsText, listenersOf, parseZones } from "./preflight/firewalld.ts";
export type { ClosedPorts, Listener, NodeAddresses } from "./preflight/firewalld.ts";
export { compareInventories, readInventory } from "./preflight/disk-inventory.ts";
export type { DiskInventory, NodeInventory } from "./preflight/disk-inventory.ts";
export { allowedNodesOf, mayRunOn } from "./preflight/allowed-nodes.ts";
export { type PacemakerFault, pacemakerFault } from "./preflight/check-pacemaker.ts";
export { pauseAdvice, recommendedPauseTolerance } from "./preflight/check-pause-tolerance.ts";
export { DMI_FIELDS, classifyPlatform, platformText } from "./preflight/platform.ts";
export type { DmiData, Platform } from "./preflight/platform.ts";
export { agentNeeds, preflightNeeds } from "./preflight/resource-needs.ts";
export type {
  AgentNeed,
  NodeNeed,
  PreflightNeeds,
  ResourceNeed,
} from "./preflight/resource-needs.ts";
export { addressKey, createsNoInterface, isInNetwork, isSameAddress } from "./preflight/network.ts";
export type { Network } from "./preflight/network.ts";
export type { ClockReading, FenceCheckResult, NodeReport } from "./preflight/preflight-input.ts";
export {
  preventsFailover,
  twoNodeGapFinding,
  twoNodeGapText,
  twoNodeGaps,
} from "./preflight/two-node-gaps.ts";
export type { FailoverFindings, MachineFault, StartCheck } from "./preflight/failover-findings.ts";
export {
  DEBIAN_GUEST_AGENT,
  failsReadiness,
  guestFindings,
  isGuest,
} from "./preflight/guest-findings.ts";
export { setupFindings } from "./preflight/setup-findings.ts";
export { failoverFindings } from "./preflight/failover-findings.ts";
export {
  absentPrerequisite,
  pathsIn,
  predecessorsIn,
  prerequisitesIn,
} from "./preflight/prerequisites.ts";
export type { Prerequisite } from "./preflight/prerequisites.ts";
export { isLargeCluster } from "./large-cluster.ts";
export { type HeldAction, holdFinding, isHeldByUser, isHold } from "./rules/hold-findings.ts";
export { lostResourceFindings } from "./rules/lost-resources.ts";
export { powerLossFindings, unfencedWithoutPower, watchdogFindings } from "./rules/power-loss.ts";
export { changeConflicts, conflictWarnings } from "./change-conflicts.ts";
export { type NodeAddress, nodeAddressIssues } from "./shared-addresses.ts";
export { type DeviceReport, missingDeviceIssues } from "./missing-devices.ts";
export { DEVICES_MAX, questionAbout } from "./node-evidence.ts";
export type { NodeEvidence, NodeQuestion } from "./node-evidence.ts";
export { DEBIAN_SERVER, bootIssues, bootSubjectsOf, isMount } from "./preflight/boot-starts.ts";
export type { BootStart, BootSubject } from "./preflight/boot-starts.ts";
export { UNITS_OF_AGENTS } from "./preflight/daemon-units.ts";
export { bootMountsIn, fstabStarts } from "./preflight/fstab.ts";
export { diskName } from "./double-mounts/disk-name.ts";
export {
  type AvoidedNode,
  type NextTry,
  type RecoveryOutlook,
  nextTryText,
} from "./services/recovery-outlook.ts";
export { isLayoutWarning } from "./preflight/pvfs2-warnings.ts";
export { unservedFindings } from "./rules/unserved.ts";
