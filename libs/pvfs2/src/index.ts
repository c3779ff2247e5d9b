export { checkPvfs2 } from "./check-pvfs2.ts";
export type { ClusterFacts, Pvfs2Check } from "./check-pvfs2.ts";
export { checkNodeSetup, findingLine, readSetup, setupFilesOf } from "./check-node-setup.ts";
export type { SetupConfig } from "./check-node-setup.ts";
export { hostNamesOf } from "./check-host-names.ts";
export type { AddressesOf } from "./check-host-names.ts";
export { fileSystemsOfServers, mountPointsOf, twinsOf, usersOf } from "./related-resources.ts";
export type { FailoverTime } from "./check-retries.ts";
export { clusterParts } from "./cib-resources.ts";
export type { Finding, Severity } from "./finding.ts";
export { readPvfs2Config } from "./pvfs2-config.ts";
export {
  CONF_PATH,
  disksOf,
  mountSourceOf,
  nodesOf,
  readDescription,
} from "./cluster-description.ts";
export type { ClusterDescription, FileSystemDescription } from "./cluster-description.ts";
export { EXAMPLE_DESCRIPTION } from "./example-description.ts";
export type { FieldProblem } from "./field-reader.ts";
export { daemonsOf, generateCib } from "./generate-cib.ts";
export { extendedConf, generateConf, withLastingRetries } from "./generate-conf.ts";
export { planFileSystem } from "./plan-file-system.ts";
export type { FileSystemPlan } from "./plan-file-system.ts";
export { planSite } from "./plan-site.ts";
export type { SitePlan } from "./site-draft.ts";
export { isUnknownServerFault } from "./check-resources.ts";
export { heldServers, holdIntents, releaseIntents } from "./server-holds.ts";
export { droppedOptions, keptLayout, newLayout } from "./file-system-layout.ts";
export type { FileSystemLayout } from "./file-system-layout.ts";
export type { ConfFile, Pvfs2Config } from "./pvfs2-config.ts";
export type { ServerProgram } from "./check-database.ts";
export {
  REPLACED,
  STORAGE_DOCUMENT,
  UNIDENTIFIED,
  judgeStorage,
  parseStorageRecords,
  storageRecords,
  storageText,
  withExistingServers,
  withStorageRecord,
} from "./storage-records.ts";
export type { FoundStorage, StorageRecords, StorageVerdict } from "./storage-records.ts";
export {
  isStorageFault,
  storageFaults,
  withAcknowledgedFault,
  withStorageFault,
} from "./storage-faults.ts";
export type { StorageFault } from "./storage-faults.ts";
export { isSharedDiskFault } from "./check-servers.ts";
export { PVFS2_CONF_TEXT } from "./parse-conf.ts";
