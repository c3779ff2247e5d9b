export { TIMED_OUT, readFacts } from "./node-facts.ts";
export type {
  AddressFacts,
  AgentFacts,
  AlertAgentFacts,
  ContentFacts,
  DefinitionFacts,
  DeviceFacts,
  FenceAgentFacts,
  FenceSecretFacts,
  InterfaceFacts,
  NameFacts,
  NodeFacts,
  PacemakerFacts,
  PeerFacts,
  ProblemFacts,
  StartFacts,
  SystemFacts,
  WrongToolFacts,
} from "./node-facts.ts";
export { evaluatePreflight } from "./evaluate-preflight.ts";
export { closedPorts, closedPortsText, listenersOf, parseZones } from "./firewalld.ts";
export type { ClosedPorts, Listener, NodeAddresses } from "./firewalld.ts";
export { mayRunOn } from "./allowed-nodes.ts";
export { type PacemakerFault, pacemakerFault } from "./check-pacemaker.ts";
export { pauseAdvice, recommendedPauseTolerance } from "./check-pause-tolerance.ts";
export { DMI_FIELDS, classifyPlatform, platformText } from "./platform.ts";
export type { DmiData, Platform } from "./platform.ts";
export { preflightNeeds } from "./resource-needs.ts";
export type { AgentNeed, NodeNeed, PreflightNeeds, ResourceNeed } from "./resource-needs.ts";
export { isInNetwork, isSameAddress } from "./network.ts";
export type { Network } from "./network.ts";
export type { ClockReading, FenceCheckResult, NodeReport } from "./preflight-input.ts";
export { compareRows } from "./report-row.ts";
export type { PreflightLevel, PreflightRow } from "./report-row.ts";
export { preventsFailover, twoNodeGapText, twoNodeGaps } from "./two-node-gaps.ts";
export {
  MAINTENANCE,
  handBackDocuments,
  hasSameConfiguration,
  propertyPairs,
  readPacemakerCib,
  travellingAttributes,
  withoutMaintenance,
} from "./takeover/handover-cib.ts";
export { PACEMAKER_DIFFERENCES, differencesConcerning } from "./takeover/pacemaker-differences.ts";
export { WITH_OUTAGE, takeoverObstacles, undoObstacles } from "./takeover/handover-obstacles.ts";
export type { Obstacle } from "./takeover/handover-obstacles.ts";
export { failoverFindings } from "./failover-findings.ts";
export { absentPrerequisite, pathsIn, prerequisitesIn } from "./prerequisites.ts";
export type { Prerequisite } from "./prerequisites.ts";
