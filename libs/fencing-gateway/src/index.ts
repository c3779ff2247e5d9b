export {
  AGENT_READINGS_ATTRIBUTE,
  declaredActionsOf,
  formatAgentReadings,
  laterReading,
  mergeReadings,
  parseAgentReadings,
  publishedReadings,
} from "./agents/agent-readings.ts";
export type { AgentReading, AgentReadings } from "./agents/agent-readings.ts";
export { AGENT_TABLE } from "./agents/agent-table.ts";
export type { FenceEffect } from "./agents/agent-traits.ts";
export {
  describeDevice,
  isSwitch,
  needsReading,
  provesBootEnded,
} from "./devices/device-description.ts";
export type { DeviceDescription } from "./devices/device-description.ts";
export { isTwoNodeCib } from "./devices/cluster-nodes.ts";
export { configuredLevels } from "./devices/fencing-topology.ts";
export { fencePlanReport } from "./devices/plan-report.ts";
export type { NodeFencePlan, PlannedDevice } from "./devices/plan-report.ts";
export {
  FACTORY_COMMUNITY,
  missingCommunityWarnings,
  snmpVersionOf,
  withSnmpUser,
} from "./devices/snmp-login.ts";
export { fencingErrors } from "./devices/device-errors.ts";
export {
  agentsToRead,
  allFenceDevices,
  disabledDevices,
  fenceDevices,
} from "./devices/configured-devices.ts";
export { readActionOptions, readDeviceOptions } from "./devices/device-options.ts";
export type { HostCheck } from "./devices/device-options.ts";
export {
  BUILT_IN_DEVICES,
  managerParameters,
  builtInDeviceParameters,
} from "./devices/device-parameters.ts";
export { nodesAllowedFor } from "./devices/device-placement.ts";
export { fenceableNodes, fencingWarnings, isFencingEnabled } from "./devices/device-warnings.ts";
export { deviceGap, fencingGap, fencingGapText, withoutBans } from "./devices/fencing-gap.ts";
export { boxOf, configuredPlug, plugIdentity } from "./devices/shared-outlets.ts";
export type { FencingGap, GapQuery } from "./devices/fencing-gap.ts";
export { nodeOutlets } from "./devices/node-outlets.ts";
export type { NodeOutlet } from "./devices/node-outlets.ts";
export { sharedOutletsOf } from "./devices/shared-outlets.ts";
export { fencePlan, gatewaysFor, narrowLevels, switchingLevels } from "./devices/fence-plan.ts";
export type { FenceLevel } from "./devices/fence-plan.ts";
export {
  DEVICE_CHECK_ATTRIBUTE,
  formatDeviceCheck,
  parseDeviceCheck,
} from "./devices/device-check-attribute.ts";
export type { DeviceCheckRecord } from "./devices/device-check-attribute.ts";
export { agentArguments, isForAgent } from "./devices/host-argument.ts";
export {
  HOST_KEYS_DOCUMENT,
  HOST_KEY_FILES,
  changedHostKey,
  formatHostKeys,
  hostKeyAddress,
  isFingerprint,
  newestHostKey,
  parseHostKeys,
  sshEndpoint,
  withAcceptedKey,
  withOfferedKey,
} from "./devices/host-keys.ts";
export type { HostKey, HostKeys } from "./devices/host-keys.ts";
export { parseHostMap } from "./devices/host-map.ts";
export type { Plug } from "./devices/host-map.ts";
export { isPdu, isPoweredByTarget, statedPoweredByTarget } from "./devices/power-source.ts";
export { parsePowerFile, withPlug } from "./devices/power-switch-config.ts";
export type { PowerFile } from "./devices/power-switch-config.ts";
export {
  hasDynamicHosts,
  mayFence,
  nameAt,
  namesNode,
  sameName,
} from "./devices/devices-for-node.ts";
export {
  hasRaceDelays,
  observationMs,
  raceDelayRangeMs,
  peerFencingPlan,
} from "./devices/peer-fencing-plan.ts";
export { CMAPCTL, CMAPCTL_REMEDY, needsCmapctl, reservedDisks } from "./devices/scsi-device.ts";
export { isSbd, sbdNoticeOf, withSbdTarget } from "./devices/sbd-device.ts";
export type { SbdNotice } from "./devices/sbd-device.ts";
export { WATCHDOG_DEVICE } from "./devices/watchdog-device.ts";
export { TARGET_REBOOTED } from "./gateway/attempt.ts";
export { createFencingCore } from "./gateway/core.ts";
export type { FencingCore, FencingInput, PersistEffect } from "./gateway/core.ts";
export type { DeviceResult, DeviceRun } from "./gateway/device-adapter-interface.ts";
export { deviceCommand, wantedPower } from "./gateway/power-command.ts";
export { deviceTimes, requestTimes, timeProblems } from "./gateway/device-action-timeouts.ts";
export type { ActionAsked } from "./gateway/device-action-timeouts.ts";
export { GatewayLoop } from "./gateway/gateway-loop.ts";
export type { LedgerEntry, StoredFencing } from "./gateway/power-command-ledger.ts";
export {
  canBeChecked,
  canConfirm,
  mayRestorePower,
  needsPowerOn,
  withSingleOn,
} from "./gateway/power-command.ts";
export { showsPower, statusLagMs } from "./gateway/stale-off.ts";
export type { FenceAction, FenceDevice, FenceReply, FenceRequest } from "./types.ts";
export {
  SBD_DEFAULT_TIMEOUTS,
  bootDigest,
  decodeMessage,
  decodeSlot,
  encodeMessage,
  encodeSlot,
} from "./sbd/disk-format.ts";
export { runProcedure } from "./sbd/disk-procedure.ts";
export type {
  DiskAccess,
  DiskOutcome,
  DiskPorts,
  DiskResult,
  Procedure,
} from "./sbd/disk-procedure.ts";
export { createDisk, inspectContent, listDisk, testMailbox } from "./sbd/maintenance.ts";
export type { SbdListing } from "./sbd/maintenance.ts";
export { claimMailbox, hasBoots, pollMailbox, recordBoots } from "./sbd/own-mailbox.ts";
export type { MailboxOwner, MailboxReading, OwnSlot } from "./sbd/own-mailbox.ts";
export { readDisk } from "./sbd/sectors.ts";
export type { SbdStatus } from "./types.ts";
export { runSbd } from "./sbd/sbd-driver.ts";
export type { SbdSender } from "./sbd/sbd-driver.ts";
export { hasGivenWay } from "./gateway/preempt-power-status-queries.ts";
