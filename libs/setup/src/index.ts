export { isIpv4, isNumericAddress } from "./ip-address.ts";
export { readAuthkeys } from "./authkeys.ts";
export { readCorosyncConf } from "./corosync-conf.ts";
export type { CorosyncCluster } from "./corosync-conf.ts";
export { readHaCf } from "./ha-cf.ts";
export { PUBLISHED_SECRETS, weaknessOfKey } from "./key-strength.ts";
export { knownNodes } from "./imported-node-names.ts";
export type { CibNode, KnownNode } from "./imported-node-names.ts";
export { clusterYaml } from "./cluster-yaml.ts";
export { natsServerConfig, withExtraSettings } from "./nats-server-config.ts";
export type { NatsRole, NatsServerOptions } from "./nats-server-config.ts";
export { isNatsDown, reloadRemedy } from "./nats-reload.ts";
export { ownNatsSettings, restartOnlySettings } from "./nats-custom-settings.ts";
export { nodeAddresses, unresolvedHosts } from "./node-addresses.ts";
export type { AddressSources, NodeAddresses } from "./node-addresses.ts";
export { planNode } from "./node-setup.ts";
export type { NodeSetup } from "./node-setup.ts";
export type { ImportNote, OldCluster } from "./imported-cluster-model.ts";
export { AGENT_DIRECTORIES, CONFIG_DIRECTORY } from "./defaults.ts";
export { NATS_ROLES, secureNatsConfig } from "./secure-nats-server.ts";
export type { NatsLogin } from "./secure-nats-server.ts";
export { plainFiles, secureFiles } from "./setup-files.ts";
export type { SecretPurpose, SetupFile } from "./setup-files.ts";
export { readSbdConfig, sbdConfigDevices } from "./sbd-config.ts";
export type { HeaderSeconds, OldSbd } from "./sbd-config.ts";
export {
  attributesToCopy,
  beginTakeover,
  beginUndo,
  hasReached,
  mustStartOver,
  newestJournal,
  nextStep,
  parseJournal,
  startOver,
  stepsOf,
} from "./takeover-journal.ts";
export type {
  Journal,
  JournalNode,
  JournalStep,
  Snapshot,
  TakeoverStep,
  TransientAttribute,
  UndoStep,
  UnitState,
} from "./takeover-journal.ts";
export { isLoopback, parseHostPort } from "./host-port.ts";
export type { CommonSinkConfig, SinkFile } from "./sinks/common.ts";
export type { EmailSinkConfig } from "./sinks/email.ts";
export { QUIET_HOURS } from "./sinks/filters.ts";
export { sinkFiles, sinkFlaws, sinkSchema } from "./sinks/kinds.ts";
export type { SinkConfig } from "./sinks/kinds.ts";
export type { ModuleSinkConfig } from "./sinks/module.ts";
export type { NatsSinkConfig } from "./sinks/nats.ts";
export type { ProgramSinkConfig } from "./sinks/program.ts";
export { checkSharedSettings, secretFilesOf, sinkFlawText, usableSink } from "./sinks/shared.ts";
export type { SnmpSinkConfig } from "./sinks/snmp.ts";
export { SYSLOG_FACILITIES } from "./sinks/syslog.ts";
export type { SyslogFacility, SyslogSinkConfig } from "./sinks/syslog.ts";
export { PLACEHOLDER, namesIn, parseWebhookForm } from "./sinks/webhook-template.ts";
export type { FormValue, Json, JsonObject, Markup, WebhookForm } from "./sinks/webhook-template.ts";
export { isChatForm } from "./sinks/webhook.ts";
export type { WebhookSinkConfig } from "./sinks/webhook.ts";
export {
  flag,
  integer,
  list,
  nullable,
  path,
  pathOrNull,
  paths,
  secretFile,
  text,
  word,
} from "./value-schemas.ts";
export type { EnvKind } from "./value-schemas.ts";
export { hasHostWithDomain, hostNodes } from "./lustre/host-nodes.ts";
export { readLdevConf } from "./lustre/ldev-conf.ts";
export { LUSTRE_MOUNT_DIRECTORY, failoverUnits } from "./lustre/lustre-site.ts";
export type { FailoverUnit } from "./lustre/lustre-site.ts";
export { lustreStatements } from "./lustre/lustre-statements.ts";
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
export {
  type JetStreamReport,
  jetStreamAdmission,
  jetStreamMembership,
  unjoinedServers,
} from "./jetstream-membership.ts";
export { COMMENT_LINES, HASH_COMMENTS, SHELL_COMMENTS } from "./config-lines.ts";
export {
  type ReplicaComparison,
  type StreamReplica,
  compareReplica,
} from "./jetstream-replicas.ts";
