export { readFacts } from "./facts.ts";
export type {
  AddressFacts,
  AgentFacts,
  AlertAgentFacts,
  ContentFacts,
  DefinitionFacts,
  DeviceFacts,
  EnabledUnitFacts,
  FenceAgentFacts,
  InterfaceFacts,
  NameFacts,
  NodeFacts,
  PeerFacts,
  ProblemFacts,
  ProgramFacts,
  SpaceFacts,
} from "./facts.ts";
export { judgePreflight } from "./judge.ts";
export { pauseAdvice, recommendedPauseTolerance } from "./judge-pauses.ts";
export { DMI_FIELDS, classifyPlatform, platformText } from "./platform.ts";
export type { DmiData, Platform } from "./platform.ts";
export { preflightNeeds } from "./needs.ts";
export type {
  AddressNeed,
  AgentNeed,
  DeviceNeed,
  NodeNeed,
  PreflightNeeds,
  ResourceNeed,
} from "./needs.ts";
export { isInNetwork, isSameAddress } from "./network.ts";
export type { Network } from "./network.ts";
export type { ClockReading, FencingWord, LinkNeed, NodeReport, PreflightInput } from "./report.ts";
export type { PreflightCheck, PreflightLevel, PreflightRow } from "./row.ts";
