export { isIpv4, isNumericAddress } from "./ip-address.ts";
export { readAuthkeys } from "./authkeys.ts";
export type { AuthKey } from "./authkeys.ts";
export { readCorosyncConf } from "./corosync-conf.ts";
export type { CorosyncCluster } from "./corosync-conf.ts";
export { readHaCf } from "./ha-cf.ts";
export { weaknessOfKey } from "./key-strength.ts";
export { knownNodes } from "./imported-node-names.ts";
export type { CibNode, KnownNode } from "./imported-node-names.ts";
export { clusterYaml } from "./cluster-yaml.ts";
export { natsServerConfig } from "./nats-server-config.ts";
export type { NatsRole, NatsServerOptions, NatsTls, NatsUser } from "./nats-server-config.ts";
export { isNatsDown, reloadRemedy } from "./nats-reload.ts";
export { ownNatsSettings, restartOnlySettings } from "./nats-custom-settings.ts";
export { nodeAddresses, unresolvedHosts } from "./node-addresses.ts";
export type { AddressSources, NodeAddresses } from "./node-addresses.ts";
export { planNode } from "./node-setup.ts";
export type { NodeSetup, SetupChoices, SetupNode } from "./node-setup.ts";
export type { ImportNote, OldCluster } from "./imported-cluster-model.ts";
export { CONFIG_DIRECTORY } from "./defaults.ts";
export { NATS_ROLES, secureNatsConfig } from "./secure-nats-server.ts";
export type { NatsLogin, SecureNatsServer } from "./secure-nats-server.ts";
export { plainFiles, secureFiles } from "./setup-files.ts";
export type { SecretPurpose, SetupFile } from "./setup-files.ts";
export { readSbdConfig, sbdConfigDevices } from "./sbd-config.ts";
export type { HeaderSeconds, OldSbd } from "./sbd-config.ts";
export {
  TAKEOVER_STEPS,
  UNDO_STEPS,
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
