export { ABILITIES, EVERY_SUBJECT, isAble } from "./abilities.ts";
export type { Abilities, Ability } from "./abilities.ts";
export type { AgentNote } from "./agent-note.ts";
export { alarmTypeError, isReservedEventType } from "./validate-user-event-type.ts";
export { AssertionError, assert } from "./assert.ts";
export { parseEnvironment } from "./environment-file.ts";
export type { Variables } from "./environment-file.ts";
export { ANY_NAME, SUBJECT_WILDCARD, busSubjects, eventStreamName } from "./bus-subjects.ts";
export type { BusSubjects } from "./bus-subjects.ts";
export {
  type DistributionFamily,
  NATS_SERVER_DIRECTORIES,
  SITE_NATS_DIRECTORY,
  STONITH_PLUGIN_DIRECTORIES,
  familyOf,
  installCommand,
  installHint,
} from "./distribution.ts";
export {
  NATS_SERVER_REMEDY,
  NATS_VERSION_MIN,
  isNatsServerOlderThan,
  isOutdatedNatsServer,
  outdatedNatsServerText,
} from "./nats-version.ts";
export { DEFAULT_PORTS, checkNetwork, networkText, parseNetwork } from "./cluster-network.ts";
export type { ClusterNetwork, NetworkLink, NetworkNode, NetworkTimes } from "./cluster-network.ts";
export {
  withAddress,
  withLink,
  withNode,
  withoutFormer,
  withoutLink,
  withoutNode,
} from "./network-changes.ts";
export type { NetworkChange } from "./network-changes.ts";
export {
  BUS_LINK,
  LINKS_MAX,
  LINK_NAME,
  LINK_PORT,
  MULTICAST_GROUP,
  MULTICAST_GROUP_TEXT,
  NETWORK_ADDRESS,
  NODES_MAX,
  TIME_RANGES,
  linkFlaws,
  nodeFlaws,
  unknownNodeFlaws,
} from "./validate-nodes-and-links.ts";
export { CoreLoop } from "./core-loop.ts";
export { type PolledSignal, type ServiceState, isUrgentSignal } from "./liveness-signal.ts";
export { Ticker } from "./ticker.ts";
export { WakeTimer } from "./wake-timer.ts";
export type { KnownRoster, Log, LogFields, Time, Timers, Written } from "./io-interfaces.ts";
export { ALL_EVENTS, eventFilterText } from "./event-filter-text.ts";
export { editDistance } from "./edit-distance.ts";
export {
  CHANGE_DETAILS_LEVEL,
  CIB_HISTORY_LEVEL,
  CIB_PATCH_LEVEL,
  CLEANED_HISTORY_LEVEL,
  CLEARED_FAILURE_LEVEL,
  CLUSTER_STOP_LEVEL,
  CRASH_REPORTS_LEVEL,
  DEGRADED_PRIMARY_LEVEL,
  DEVICE_DESCRIPTION_LEVEL,
  ENDED_BOOT_LEVEL,
  POWER_ON_LEVEL,
  SETTLED_REVISION_LEVEL,
  DISK_LEVEL,
  DISK_RECORDS_LEVEL,
  GUEST_RECORDS_LEVEL,
  FAILED_MIGRATION_LEVEL,
  FAILED_STOP_LEVEL,
  DOCUMENTS_LEVEL,
  DRILL_LEVEL,
  ENDED_FAILURES_LEVEL,
  RETRY_LEVEL,
  STALE_STORE_LEVEL,
  STORAGE_RECORDS_LEVEL,
  FAILURE_COUNTING_LEVEL,
  FAILURE_REQUEST_LEVEL,
  FEATURE_LEVEL,
  GUARDED_SNAPSHOTS_LEVEL,
  SECOND_ROUND_LEVEL,
  STATUS_ONLY_LEVEL,
  FIXED_NODES_LEVEL,
  MACHINE_IDENTITY_LEVEL,
  OWN_PROPERTIES_LEVEL,
  SHARED_ITEMS_LEVEL,
  DATABASE_RUN_LEVEL,
  PLUG_READINGS_LEVEL,
  LINK_FAULTS_LEVEL,
  LOOK_LEVEL,
  LOWEST_LEVEL,
  PREVIOUS_RELEASE,
  FIRST_LEVEL,
  MONITOR_FAILURE_LEVEL,
  OUTAGE_EVENTS_LEVEL,
  CAUSE_FIELDS_LEVEL,
  HANDOVER_LEVEL,
  HEALTH_LEVEL,
  LEDGER_TRIM_LEVEL,
  INCREMENT_LEVEL,
  MANUAL_WORK_LEVEL,
  INTERLOCK_LEVEL,
  RELOAD_LEVEL,
  SHORT_CLAIM_LEVEL,
  SHUTDOWN_LOCK_LEVEL,
  UNREPORTED_FAILURES_LEVEL,
  UNVERIFIED_LEVEL,
  VIEW_VOTES_LEVEL,
} from "./feature-level.ts";
export { QUORATE_ERRORS, QuorateError, isQuorateError, reasonOf } from "./errors.ts";
export type { QuorateErrorCode } from "./errors.ts";
export { EVENT_CATALOGUE, eventKinds } from "./event-catalogue.ts";
export type { EventFacts, EventKind, EventType } from "./event-catalogue.ts";
export {
  EVENT_FAMILIES,
  EVENT_SEVERITIES,
  compareEvents,
  eventId,
  eventPosition,
  incidentId,
} from "./event.ts";
export type { ClusterEvent, EventSeverity } from "./event.ts";
export { type MachineIdentity, compareMachines } from "./machine-identity.ts";
export { compareAuthority } from "./ids.ts";
export type {
  Authority,
  BootId,
  LogIndex,
  MonotonicMs,
  NodeName,
  ResourceId,
  SessionId,
  WallMs,
} from "./ids.ts";
export { NODE_NAME, NODE_NAME_TEXT, isSameNode, meansLocalNode, spellNode } from "./node-name.ts";
export { PROBLEM_SEVERITIES } from "./problem.ts";
export type { Problem, ProblemSeverity } from "./problem.ts";
export { Prng } from "./prng.ts";
export { err, ok } from "./result.ts";
export { retryStale } from "./retry-cib-conflict.ts";
export type { Issue, Place, Result } from "./result.ts";
export type { SinkAnswer, SinkCall, SinkModule } from "./sink-module.ts";
export { DiskWait } from "./disk-stall-tracker.ts";
export { SECRET_MASK, isSecretName, maskValue, parameterSecrets } from "./secrets.ts";
export type { ValueContext } from "./secrets.ts";
export {
  WITHOUT_SECRET,
  mayHoldSecret,
  referredSecret,
  secretLackIn,
  secretReferences,
} from "./resource-secrets.ts";
export { isValidSecretName, secretNameIn } from "./secret-reference.ts";
export { CONSOLES_DOCUMENT, isConsoleUrl, parseConsoleUrls } from "./console-urls.ts";
export { CANNOT_COMMIT, STABLE_UPTIME_MS } from "./alarm-status.ts";
export type { AlarmStatus, DirectAlarm, SinkReach } from "./alarm-status.ts";
export {
  SINKS_DOCUMENT,
  isMaskedSink,
  maskedSink,
  parseSharedSinks,
  sharedSinksText,
} from "./shared-sinks.ts";
export type { SharedSink } from "./shared-sinks.ts";
export {
  SHARED_LIMITS,
  fileDocument,
  secretDocument,
  sharedItemOf,
  sharedItems,
} from "./shared-items.ts";
export type { SharedItem, SharedKind } from "./shared-items.ts";
export {
  SECRET_LENGTH_MAX,
  secretNameProblem,
  secretText,
  secretValueProblem,
  sharedSecrets,
} from "./shared-secrets.ts";
export type { SharedSecret } from "./shared-secrets.ts";
export { FAILURE_REQUEST } from "./failure-request.ts";
export {
  EXPECTED_PAUSE_ATTRIBUTE,
  EXPECTED_PAUSE_MS_MAX,
  expectedPauseText,
  parseExpectedPause,
} from "./expected-pause.ts";
export { CRASH_REPORTS_ATTRIBUTE, parseCrashReportStatus } from "./crash-report-status.ts";
export type { CrashReportStatus } from "./crash-report-status.ts";
export { stopWaitSeconds } from "./stop-wait.ts";
export { zoneAbbreviationWarning } from "./zone-abbreviation.ts";
export { DEVICE_NOT_TESTED } from "./untested-device.ts";
export { SLICE_ITEMS, type Steps, mapInSteps, runAtOnce } from "./steps.ts";
export { PLAIN_TEXT, numberedLines } from "./text-format.ts";
export type { TextFormat, TextPart } from "./text-format.ts";
export { SERVICE_NAME } from "./service-name.ts";
