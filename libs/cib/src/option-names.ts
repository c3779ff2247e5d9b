/** Names of cluster options, meta-attributes and operation options that Pacemaker 2.1 and 3.0 know, with the kind of their value. */
import { CLUSTER_WORDS } from "./words.ts";

/**
 * `word` kinds list what is allowed; case does not matter in values. `text` is free. `number`: an integer or INFINITY;
 * `positive`: the same from 1. `delay`: a time, or any negative number for "as the watchdog has it".
 */
export type OptionKind =
  | "text"
  | "boolean"
  | "time"
  | "score"
  | "integer"
  | "number"
  | "positive"
  | "percentage"
  | "delay"
  | readonly string[];

export type OptionTable = Readonly<Record<string, OptionKind>>;

const FENCING_ACTIONS = CLUSTER_WORDS["stonith-action"];

export const CLUSTER_OPTIONS: OptionTable = {
  "batch-limit": "number",
  "cluster-delay": "time",
  "cluster-infrastructure": "text",
  "cluster-ipc-limit": "positive",
  "cluster-name": "text",
  "cluster-recheck-interval": "time",
  "concurrent-fencing": "boolean",
  "dc-deadtime": "time",
  "dc-version": "text",
  "election-timeout": "time",
  "enable-acl": "boolean",
  "enable-startup-probes": "boolean",
  "fence-reaction": ["stop", "panic"],
  "fencing-action": FENCING_ACTIONS,
  "fencing-enabled": "boolean",
  "fencing-max-attempts": "positive",
  "fencing-reaction": ["stop", "panic"],
  "fencing-timeout": "time",
  "fencing-watchdog-timeout": "delay",
  "have-watchdog": "boolean",
  "join-finalization-timeout": "time",
  "join-integration-timeout": "time",
  "last-lrm-refresh": "text",
  "load-threshold": "percentage",
  "maintenance-mode": "boolean",
  "migration-limit": "number",
  "no-quorum-policy": CLUSTER_WORDS["no-quorum-policy"],
  "node-action-limit": "number",
  "node-health-base": "number",
  "node-health-green": "number",
  "node-health-red": "number",
  "node-health-strategy": CLUSTER_WORDS["node-health-strategy"],
  "node-health-yellow": "number",
  "node-pending-timeout": "time",
  "pe-error-series-max": "number",
  "pe-input-series-max": "number",
  "pe-warn-series-max": "number",
  "placement-strategy": CLUSTER_WORDS["placement-strategy"],
  "priority-fencing-delay": "time",
  "remove-after-stop": "boolean",
  "shutdown-escalation": "time",
  "shutdown-lock": "boolean",
  "shutdown-lock-limit": "time",
  "site-name": "text",
  "start-failure-is-fatal": "boolean",
  "startup-fencing": "boolean",
  "stonith-action": FENCING_ACTIONS,
  "stonith-enabled": "boolean",
  "stonith-max-attempts": "positive",
  "stonith-timeout": "time",
  "stonith-watchdog-timeout": "delay",
  "stop-all-resources": "boolean",
  "stop-orphan-actions": "boolean",
  "stop-orphan-resources": "boolean",
  "stop-removed-actions": "boolean",
  "stop-removed-resources": "boolean",
  "symmetric-cluster": "boolean",
  "transition-delay": "time",
};

/** Legal, and without effect: what Quorate does instead, or "" when there is nothing of the kind. */
export const OPTIONS_WITHOUT_EFFECT: ReadonlyMap<string, string> = new Map([
  ["cluster-delay", ""],
  ["cluster-ipc-limit", ""],
  [
    "cluster-recheck-interval",
    "the cluster decides anew whenever a rule or a failure-timeout changes something",
  ],
  ["dc-deadtime", ""],
  ["election-timeout", ""],
  ["fence-reaction", ""],
  ["fencing-max-attempts", "fencing is repeated until it succeeds"],
  ["fencing-reaction", ""],
  ["fencing-watchdog-timeout", ""],
  ["join-finalization-timeout", ""],
  ["join-integration-timeout", ""],
  ["load-threshold", ""],
  ["migration-limit", ""],
  ["node-pending-timeout", ""],
  ["pe-error-series-max", ""],
  ["pe-input-series-max", ""],
  ["pe-warn-series-max", ""],
  ["shutdown-escalation", ""],
  ["stonith-max-attempts", "fencing is repeated until it succeeds"],
  ["stonith-watchdog-timeout", ""],
  ["transition-delay", ""],
]);

/** Names of Heartbeat and of early Pacemaker. They mean nothing any more, or the upgrade has given them another name. */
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

export const META_ATTRIBUTES: OptionTable = {
  "allow-migrate": "boolean",
  "allow-unhealthy-nodes": "boolean",
  "clone-max": "integer",
  "clone-min": "integer",
  "clone-node-max": "integer",
  collocated: "boolean",
  container: "text",
  "container-attribute-target": "text",
  critical: "boolean",
  "failure-timeout": "time",
  "globally-unique": "boolean",
  interleave: "boolean",
  "is-managed": "boolean",
  maintenance: "boolean",
  "master-max": "integer",
  "master-node-max": "integer",
  "migration-threshold": "score",
  "multiple-active": ["stop_start", "stop_only", "block", "stop_unexpected"],
  notify: "boolean",
  ordered: "boolean",
  priority: "score",
  promotable: "boolean",
  "promoted-max": "integer",
  "promoted-node-max": "integer",
  provides: "text",
  "remote-addr": "text",
  "remote-allow-migrate": "boolean",
  "remote-connect-timeout": "time",
  "remote-node": "text",
  "remote-port": "integer",
  requires: ["nothing", "quorum", "fencing", "unfencing"],
  "resource-stickiness": "score",
  "target-role": ["Started", "Stopped", "Promoted", "Unpromoted", "Master", "Slave", "default"],
};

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

export const OPERATION_OPTIONS: OptionTable = {
  description: "text",
  enabled: "boolean",
  interval: "time",
  "interval-origin": "text",
  name: "text",
  "on-fail": [
    "ignore",
    "block",
    "demote",
    "stop",
    "restart",
    "standby",
    "fence",
    "restart-container",
  ],
  "record-pending": "boolean",
  role: ["Stopped", "Started", "Promoted", "Unpromoted", "Master", "Slave"],
  "start-delay": "time",
  timeout: "time",
};

export const LEGACY_OPERATION_OPTIONS: ReadonlySet<string> = new Set([
  "requires",
  "prereq",
  "on_fail",
  "start_delay",
]);

export const ALERT_OPTIONS: OptionTable = {
  enabled: "boolean",
  timeout: "time",
  "timestamp-format": "text",
};
