export type {
  ExecutorEffect,
  RunOutcome,
  SecretReading,
  SpawnRequest,
  StoredRecord,
} from "./effect.ts";
export { createExecutorCore } from "./executor-core.ts";
export type { ExecutorCore } from "./executor-core.ts";
export { ExecutorLoop, levelOf } from "./executor-loop.ts";
export type {
  AgentPort,
  ExecutorPorts,
  ReapRequest,
  RunningAgent,
  SecretPort,
  WatchListener,
  WatchPort,
} from "./executor-loop.ts";
export { isDefinite, isDegradedPrimary, isFailure, isRejection } from "./failure.ts";
export { DefinitionTracker } from "./definition-tracker.ts";
export { RESTART_SESSION_PREFIX, RestartPermits, isRestartStep } from "./restart-permits.ts";
export { CANCELLED_BY_DC, History, changesState, isProbe, isReload } from "./history.ts";
export { mayLeaveActive, reportsReload } from "./reload-report.ts";
export { hasDelayedFirstRun, startDelayMs } from "./start-delay.ts";
export { recordedAuthority } from "./store-records.ts";
export type {
  AgentName,
  Definition,
  ExecutorReply,
  ExecutorReport,
  ExecutorRequest,
  LocalRequest,
  LookAnswer,
  Operation,
  OperationResult,
  RefusalReason,
} from "./types.ts";
export { OperationLog, newestRecords, recordSize } from "./operation-log.ts";
export type { OperationQuery, OperationRecord } from "./operation-log.ts";
export { type ListedProcess, chooseDaemons } from "./daemon-search.ts";
export type { Appearances, DaemonTarget, WatchTarget } from "./watch-target.ts";
export { appearancesOf, watchesKernelObject } from "./watch-target.ts";
export { isActivation, withTies } from "./activations.ts";
export { AT_THRESHOLD_META, LAST_NODE_META } from "./lasting-failure.ts";
export {
  AS_RUNNING_META,
  BLOCKS_META,
  INTERIM_META,
  MIGRATABLE_META,
  type Interim,
  CONFIRMS_META,
  CRASHED_META,
  HOLDER_META,
  RECHECK_META,
  RETRY_META,
  SECRETS_META,
  SPARE_META,
  UNPROVIDED_META,
  WITHOUT_PROVIDER,
  hasHolder,
  isRecheck,
  isRetry,
} from "./marks.ts";
export type { Blocking } from "./marks.ts";
export { FAILED_STOP_RULES, conditionsOf, failedStopRule } from "./failed-stops.ts";
export {
  DISK_META,
  DISK_MINIMUM_META,
  DISK_NUMBER_META,
  DISK_OWN_META,
  DISK_REQUIRED_META,
  DISK_SOUGHT_META,
  NO_DISK,
  grantedDisk,
  hasFoundOtherDisk,
  isDiskRequest,
} from "./disk-grants.ts";
export { LOOK_META, LOOK_REPLY_MS, isLook } from "./looks.ts";
export { isSameDefinition } from "./held-definitions.ts";
export { type ResultIdentity, historyDigest } from "./history-digest.ts";
export { type StartFailure, startFailureOf } from "./start-failures.ts";
export { hasProbedWithoutSecret, isLaunch } from "./missing-secrets.ts";
export { NO_QUORUM_SESSION_PREFIX, isOrderedWithoutQuorum } from "./no-quorum-operations.ts";
