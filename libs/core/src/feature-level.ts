/**
 * The feature level is the set of features that every node of a cluster supports. An administrator
 * raises it once all nodes run a version that supports the next level. Until then any node can be
 * downgraded with its data; afterwards none can. A new cluster starts at the highest level that all
 * its nodes support.
 *
 * Release 0.2.0 supports level 2, 0.3.0 level 4, 0.4.0 level 5, 0.5.0 level 6, 0.6.0 level 7,
 * 0.7.0 level 8, 0.8.0 level 9, and 0.9.0 level 10.
 *
 * 1. The first release, 0.1.0.
 * 2. Snapshots: the log drops the entries that they cover, so a lagging node needs a snapshot. Also
 *    unfencing, which a DC of level 1 would not record.
 * 3. Members whose store may be stale do not count towards a majority (see @quorate/raft).
 * 4. Documents beside the CIB, such as the node addresses (apply-documents.ts in @quorate/replica).
 * 5. The event for a stop without quorum carries its reason and the time of the stop. A lost node
 *    that returns with its resources running ends their failover. A node's record lists the history
 *    that cleanups removed. The event for a view counts only voters. One of two nodes can give up
 *    its vote, or lose it by being fenced. The history of the configuration is kept, and a failed
 *    monitor stays in the operation history after the stop.
 * 6. The ledger records whether a fencing ended the node's boot or isolated the node. Fence agents
 *    outside the table of agents are described by their metadata. Recipients can be cluster-wide.
 *    A failed start leaves the history with its fail count. The history has restart digests and
 *    shutdown locks. The ledger records how long a device took to switch a running machine off.
 *    The state has the rolling run.
 * 7. A cleanup or a rejoin marks the history as unverified, and keeps the last known state.
 *    A node's record has the kind of its reason. Events have the facts `silentMs` and `partOf`.
 *    Deliberate states raise warnings unless they are accepted.
 *    The document `settled-revision` changes without an event.
 *    A PVFS2 server without a recorded storage space counts as new.
 *    A full fencing ledger keeps open fencings, and the latest ones of every node.
 *    A degraded primary has not failed. A failure that arrives in an executor's history is counted.
 *    Two nodes take the deadlines of a fence race from their logs, not from the applied state.
 *    The document `power-ons` changes without an event, and lengthens the delay of a fence race.
 *    A replacement of the CIB is logged as a patch, which may span several entries.
 *    The removal of a node raises the epoch.
 *    A fencing that ends without success after its target has rebooted raises no event.
 * 8. The holder ledger records where each resource may be active.
 *    The last definition of a deleted primitive is kept until its last holder has ended.
 *    An increment of a transient attribute is refused if the value has changed meanwhile.
 * 9. Every DC probes after maintenance, and fences no node for a rejected definition or for the
 *    resources that a stopped node has left running.
 *    Grants and holders have the file systems that they may mount.
 * 10. The entry that raises the level, and every snapshot, is written so that 0.8.0 refuses it.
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
export const SNAPSHOTS_LEVEL = 2;
export const UNFENCING_LEVEL = 2;
export const STALE_STORE_LEVEL = 3;
export const DOCUMENTS_LEVEL = 4;
export const OUTAGE_EVENTS_LEVEL = 5;
/** From this feature level on, every node refuses join tokens that were revoked or used up. */
export const JOIN_TOKENS_LEVEL = 5;
/**
 * From this feature level on, every node that could become DC honours `quorate node expect-pause`.
 */
export const EXPECTED_PAUSE_LEVEL = 5;
export const CLEANED_HISTORY_LEVEL = 5;
export const VIEW_VOTES_LEVEL = 5;
/** From this feature level on, every node answers the lease requests of watchdogs. */
export const LEASE_QUORUM_LEVEL = 5;
/** From this feature level on, every node understands a watchdog notice that names SBD devices. */
export const SBD_LEVEL = 5;
export const TWO_NODE_LEVEL = 5;
export const CIB_HISTORY_LEVEL = 5;
/** From this feature level on, every node applies patches of the configuration (ADR 0038). */
export const CIB_PATCH_LEVEL = 7;
/** From this feature level on, the events of changes carry the old and new values. */
export const CHANGE_DETAILS_LEVEL = 5;
/** From this feature level on, a failed monitor stays in the history as long as its fail count. */
export const MONITOR_FAILURE_LEVEL = 5;
/** From this feature level on, a cluster without work sends fewer heartbeats (ADR 0033). */
export const IDLE_MODE_LEVEL = 5;
/** From this feature level on, every node acts on the descriptions of fence devices (ADR 0011). */
export const DEVICE_DESCRIPTION_LEVEL = 6;
/** From this feature level on, every node has the fence device type `redfish`. */
export const REDFISH_LEVEL = 6;
/** From this feature level on, every notifier alerts the cluster-wide recipients (ADR 0035). */
export const SHARED_SINKS_LEVEL = 6;
/** From this feature level on, every notifier polls for alarms, and can stand in for the DC's. */
export const DIRECT_ALARMS_LEVEL = 6;
/** From this feature level on, a failed start leaves the history when its fail count is cleared. */
export const CLEARED_FAILURE_LEVEL = 6;
/** From this feature level on, the history says which parameters can change without a restart. */
export const RELOAD_LEVEL = 6;
/** From this feature level on, every node that could become DC reads rules in `time-zone`. */
export const TIME_ZONE_LEVEL = 6;
/** From this feature level on, the DC lists slow operations for the status of every node. */
export const PENDING_OPERATIONS_LEVEL = 6;
/** From this feature level on, the operation history stores shutdown locks. */
export const SHUTDOWN_LOCK_LEVEL = 6;
/** From this feature level on, every node holds fencing during a drill (ADR 0041). */
export const DRILL_LEVEL = 6;
/** From this feature level on, the ledger records the duration of an `off` (ADR 0029). */
export const OFF_TIME_LEVEL = 6;
/** From this feature level on, the deadlines of a fence race follow the whole log (ADR 0029). */
export const RACE_DEADLINE_LEVEL = 7;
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
/** From this feature level on, every node carries out rolling runs (ADR 0040). */
export const ROLLING_LEVEL = 6;
/** From this feature level on, exit code 191 of a promoted instance's monitor is no failure. */
export const DEGRADED_PRIMARY_LEVEL = 7;
/** From this feature level on, a failure counts even if only an executor's history has it. */
export const UNREPORTED_FAILURES_LEVEL = 7;
/** From this feature level on, a start is granted in the holder ledger before it is sent. */
export const INTERLOCK_LEVEL = 8;
/** From this feature level on, every node checks the `expectedScore` of an attribute change. */
export const INCREMENT_LEVEL = 8;
/** From this feature level on, no DC hands back a turn that it got through a witness. */
export const WITNESS_TURN_LEVEL = 8;
/** From this feature level on, every DC allows for mistyped values and for work by hand. */
export const MANUAL_WORK_LEVEL = 9;
/** From this level on, the ledger allows one holder for each file system. */
export const DISK_LEVEL = 9;
/** From this level on, probes show where a resource runs after its migration has failed. */
export const FAILED_MIGRATION_LEVEL = 9;
/** From this level on, a claim does not repeat a history that the log has (ADR 0006). */
export const SHORT_CLAIM_LEVEL = 9;
/** From this level on, snapshots have a format that release 0.8.0 refuses. */
export const GUARDED_SNAPSHOTS_LEVEL = 10;
