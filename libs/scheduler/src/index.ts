export { injectOperation } from "./inject-operation.ts";
export type { Injected, PretendedResult } from "./inject-operation.ts";
export { moveOutlook, moveSubject } from "./move-outlook.ts";
export type { MoveOutlook } from "./move-outlook.ts";
export { FENCING_DISABLED_WARNING } from "./report/warnings.ts";
export { readState, schedule } from "./schedule.ts";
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
  Promotion,
  ResourceState,
  ResourceTree,
  Role,
  ScoreTerm,
  SummaryAction,
  UtilizationReport,
} from "./types.ts";
export { explainResource } from "./why/explain-resource.ts";
export type { ResourceExplanation, WhyQuestion } from "./why/explain-resource.ts";
export type { FoundChange, WhatIf } from "./why/what-if.ts";
export { didYouMean } from "./why/near-names.ts";
export { explanationLines } from "./why/words.ts";
export { compareOutlines, outlineOf } from "./outline.ts";
export type { DecisionOutline, OutlineDifference } from "./outline.ts";
