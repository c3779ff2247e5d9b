/**
 * The feature level is the set of features that every node of a cluster supports. An administrator
 * raises it once all nodes run a version that supports the next level. Until then any node can be
 * downgraded with its data; afterwards none can. A new cluster starts at the highest level that all
 * its nodes support.
 *
 * docs/adr/0021 lists what each level has changed. Only libs/replica and the migration may use the
 * levels up to `LOWEST_LEVEL`, with which they read stored data.
 */

/**
 * The highest feature level that this version supports. Raise it whenever anything is added to the
 * replicated state, because nodes at the same level must have identical states.
 */
export const FEATURE_LEVEL = 10;
/**
 * The lowest feature level at which this version operates: that of the previous release. It reads
 * stores of every level, but below this one it is no DC and fences no node.
 */
export const LOWEST_LEVEL = 9;
/** The oldest release whose nodes can run beside this one. It supports `LOWEST_LEVEL`. */
export const PREVIOUS_RELEASE = "0.8.0";
/** The feature level that is assumed for a node that reports none. */
export const FIRST_LEVEL = 1;
export const STALE_STORE_LEVEL = 3;
export const DOCUMENTS_LEVEL = 4;
export const OUTAGE_EVENTS_LEVEL = 5;
export const CLEANED_HISTORY_LEVEL = 5;
export const VIEW_VOTES_LEVEL = 5;
export const CIB_HISTORY_LEVEL = 5;
/** From this feature level on, every node applies patches of the configuration. */
export const CIB_PATCH_LEVEL = 7;
/** From this feature level on, the events of changes carry the old and new values. */
export const CHANGE_DETAILS_LEVEL = 5;
/** From this feature level on, a failed monitor stays in the history as long as its fail count. */
export const MONITOR_FAILURE_LEVEL = 5;
/** From this feature level on, every node acts on the descriptions of fence devices (ADR 0011). */
export const DEVICE_DESCRIPTION_LEVEL = 6;
/** From this feature level on, a failed start leaves the history when its fail count is cleared. */
export const CLEARED_FAILURE_LEVEL = 6;
/** From this feature level on, the history says which parameters can change without a restart. */
export const RELOAD_LEVEL = 6;
/** From this feature level on, the operation history stores shutdown locks. */
export const SHUTDOWN_LOCK_LEVEL = 6;
/** From this feature level on, every node holds fencing during a drill (ADR 0041). */
export const DRILL_LEVEL = 6;
/** From this feature level on, every DC records the power-on of a reboot, silently (ADR 0045). */
export const POWER_ON_LEVEL = 7;
/** From this feature level on, the failed fencing of a boot that has ended raises no event. */
export const ENDED_BOOT_LEVEL = 7;
/** From this feature level on, a full fencing ledger keeps the records that are still needed. */
export const LEDGER_TRIM_LEVEL = 7;
/** From this feature level on, the document `settled-revision` changes without an event. */
export const SETTLED_REVISION_LEVEL = 7;
/** From this feature level on, every node applies the request of `crm_resource --fail`. */
export const FAILURE_REQUEST_LEVEL = 6;
/**
 * From this feature level on, an ignored start or stop has no fail count, a custom recurring action
 * delays restarts as a monitor does, and alerts learn of fail counts, health and fenced members.
 */
export const FAILURE_COUNTING_LEVEL = 6;
/** From this feature level on, every node receives crash reports and quotes them (ADR 0037). */
export const CRASH_REPORTS_LEVEL = 6;
/** From this feature level on, every node honours `quorate cluster stop` (ADR 0042). */
export const CLUSTER_STOP_LEVEL = 6;
/** From this feature level on, a cleanup or a rejoin keeps the last known state (ADR 0044). */
export const UNVERIFIED_LEVEL = 7;
/** Below this feature level, deliberate states such as standby count as accepted. */
export const HEALTH_LEVEL = 7;
/** Below this feature level, a PVFS2 server may have a storage space that is not on record. */
export const STORAGE_RECORDS_LEVEL = 7;
/** From this feature level on, node records and events state their causes in fields. */
export const CAUSE_FIELDS_LEVEL = 7;
/** From this feature level on, exit code 191 of a promoted instance's monitor is no failure. */
export const DEGRADED_PRIMARY_LEVEL = 7;
/** From this feature level on, a failure counts even if only an executor's history has it. */
export const UNREPORTED_FAILURES_LEVEL = 7;
/** From this feature level on, a start is granted in the holder ledger before it is sent. */
export const INTERLOCK_LEVEL = 8;
/** From this feature level on, every node checks the `expectedScore` of an attribute change. */
export const INCREMENT_LEVEL = 8;
/** From this feature level on, every DC allows for mistyped values and for work by hand. */
export const MANUAL_WORK_LEVEL = 9;
/** From this level on, the ledger allows one holder for each file system. */
export const DISK_LEVEL = 9;
/** From this level on, probes show where a resource runs after its migration has failed. */
export const FAILED_MIGRATION_LEVEL = 9;
/** From this level on, every notifier takes over single sinks, and the summaries of failures. */
export const HANDOVER_LEVEL = 10;
/** From this level on, every executor answers looks (ADR 0052). */
export const LOOK_LEVEL = 10;
/** Members record their failed links, and the DC is chosen by them. */
export const LINK_FAULTS_LEVEL = 10;
/** From this level on, a claim does not repeat a history that the log has (ADR 0006). */
export const SHORT_CLAIM_LEVEL = 9;
/** From this level on, snapshots have a format that release 0.8.0 refuses. */
export const GUARDED_SNAPSHOTS_LEVEL = 10;
/** From this level on, all rules for failed stops and for probes without a provider apply. */
export const FAILED_STOP_LEVEL = 10;
/** From this level on, every node reads the mark `status-only` in the result of a device check. */
export const STATUS_ONLY_LEVEL = 10;
/** One of two nodes that has no carrier to its clients fences only in a second round. */
export const SECOND_ROUND_LEVEL = 10;
/** From this level on, replicas refuse a change of the CIB that adds a node (ADR 0022). */
export const FIXED_NODES_LEVEL = 10;
/** From this level on, a view records the identity of each member's machine (ADR 0022). */
export const MACHINE_IDENTITY_LEVEL = 10;
/** From this level on, the log has the readings of each node's plugs (ADR 0045). */
export const PLUG_READINGS_LEVEL = 10;
/** From this level on, a resource stays on its file system, and refuses an older copy of it. */
export const DISK_RECORDS_LEVEL = 10;
/** From this level on, every node reports the disks and the TPM of its guests. */
export const GUEST_RECORDS_LEVEL = 10;
/** From this level on, a healthy probe after a maintenance ends the failures of that period. */
export const ENDED_FAILURES_LEVEL = 10;
/** From this level on, failed starts are retried, and a successful retry ends the failure. */
export const RETRY_LEVEL = 10;
/** From this level on, the DC writes `pause-tolerance` and `cluster-name` if they are unset. */
export const OWN_PROPERTIES_LEVEL = 10;
/** From this level on, the cluster stores shared files and secrets. */
export const SHARED_ITEMS_LEVEL = 10;
/** From this level on, a rolling run may be of the kind `database`. */
export const DATABASE_RUN_LEVEL = 10;
