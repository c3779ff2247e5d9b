export { splitRules, withSettings } from "./config-text.ts";
export { findDatabases, readRecord } from "./find-database.ts";
export type { Database } from "./find-database.ts";
export type { Cluster, CopyStatus, Files, Host, SharedText, Tools } from "./host.ts";
export type { DebianCluster, Job } from "./job.ts";
export {
  DEFAULT_PORT,
  LOCAL,
  OWNER,
  REPLICATION_ROLE,
  SHARED,
  debianServer,
  isSharedName,
  markerOfCopy,
  namesOf,
  versionOf,
} from "./layout.ts";
export type { DebianServer, Server } from "./layout.ts";
export { lineageOf, positionOf } from "./lineage.ts";
export { copyStatuses } from "./copy-statuses.ts";
export { filesToProvide } from "./plans/adoption.ts";
export type { SurveyedNode } from "./plans/node-refusals.ts";
export { SPARE_BYTES, planCreate } from "./plans/plan-create.ts";
export type { CreateRequest } from "./plans/plan-create.ts";
export { parseSettings } from "./plans/plan-settings.ts";
export {
  planAddNode,
  planRecopy,
  planRemoveNode,
  planRestart,
  planRestore,
  primaryOf,
} from "./plans/plan-upkeep.ts";
export type { Situation } from "./plans/plan-upkeep.ts";
export { COPY_MS } from "./plans/planned-steps.ts";
export type { Plan } from "./plans/planned-steps.ts";
export type { Control, Copy, RejoinPorts, Relation, Route, SourceState } from "./rejoin/ports.ts";
export { parseControl, parsePercent, parseRewind } from "./rejoin/program-output.ts";
export { rejoin } from "./rejoin/rejoin.ts";
export type { RejoinJob, RejoinOutcome } from "./rejoin/rejoin.ts";
export { parseRecord, recordedNodes } from "./record.ts";
export { RECOVERY_TARGETS } from "./steps/first-copy.ts";
export { isInterruptible, runStep } from "./steps/run-step.ts";
export { SURVEYED_SETTINGS } from "./survey.ts";
export type {
  Candidate,
  Installation,
  MachineSurvey,
  PlaceSurvey,
  Questions,
  Reloaded,
  SourceSurvey,
} from "./survey.ts";
export { callsOf, performCall, runTask } from "./task.ts";
export type { Call, Calls, Performers, Task } from "./task.ts";
