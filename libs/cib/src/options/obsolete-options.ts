/** Names of options that have no effect, either in Quorate or in any current Pacemaker version. */

/**
 * Valid options that have no effect in Quorate. Each option maps to a description of what Quorate
 * does instead, or to "" if no description is needed.
 */
export const OPTIONS_WITHOUT_EFFECT: ReadonlyMap<string, string> = new Map([
  ["cluster-delay", ""],
  ["cluster-ipc-limit", ""],
  [
    "cluster-recheck-interval",
    "the cluster reschedules whenever a rule or a failure-timeout takes effect",
  ],
  ["dc-deadtime", ""],
  ["election-timeout", ""],
  ["fence-reaction", ""],
  ["fencing-max-attempts", "fencing is repeated until it succeeds"],
  ["fencing-reaction", ""],
  ["join-finalization-timeout", ""],
  ["join-integration-timeout", ""],
  ["load-threshold", ""],
  ["node-pending-timeout", ""],
  ["pe-error-series-max", ""],
  ["pe-input-series-max", ""],
  ["pe-warn-series-max", ""],
  ["shutdown-escalation", ""],
  ["stonith-max-attempts", "fencing is repeated until it succeeds"],
  ["transition-delay", ""],
]);

/**
 * Option names from Heartbeat 2 and early Pacemaker. Each option is either obsolete or renamed by
 * the schema upgrade.
 */
export const LEGACY_CLUSTER_OPTIONS: ReadonlySet<string> = new Set([
  "cluster_recheck_interval",
  "crmd-finalization-timeout",
  "crmd-integration-timeout",
  "crmd-transition-delay",
  "dc_deadtime",
  "default-action-timeout",
  "default-migration-threshold",
  "default-resource-failure-stickiness",
  "default-resource-stickiness",
  "default_action_timeout",
  "default_migration_threshold",
  "default_resource_failure_stickiness",
  "default_resource_stickiness",
  "election_timeout",
  "expected-quorum-votes",
  "is-managed-default",
  "is_managed_default",
  "network-delay",
  "no_quorum-policy",
  "no_quorum_policy",
  "notification-agent",
  "notification-recipient",
  "probe_complete",
  "remove_after_stop",
  "require_quorum",
  "short_resource_names",
  "shutdown_escalation",
  "startup_fencing",
  "stonith_action",
  "stonith_enabled",
  "stop_orphan_actions",
  "stop_orphan_resources",
  "suppress_cib_writes",
  "symetric_cluster",
  "symmetric_cluster",
  "transition-idle-timeout",
  "transition_idle_timeout",
  "transition_timeout",
]);

export const LEGACY_META_ATTRIBUTES: ReadonlySet<string> = new Set([
  "clone_max",
  "clone_node_max",
  "globally_unique",
  "internal_rsc",
  "isolation",
  "isolation-host",
  "isolation-instance",
  "isolation-wrapper",
  "master_max",
  "master_node_max",
  "resource-failure-stickiness",
  "resource_failure_stickiness",
  "resource_stickiness",
  "restart-type",
  "restart_type",
  "target_role",
]);

export const LEGACY_OPERATION_OPTIONS: ReadonlySet<string> = new Set([
  "requires",
  "prereq",
  "on_fail",
  "start_delay",
]);
