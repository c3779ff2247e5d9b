/**
 * The value kinds and defaults of cluster options, meta-attributes, operation options and alert
 * options. Covers Pacemaker 2.1 and 3.0 and Quorate's additions (`pause-tolerance`, `two-node`,
 * `time-zone`, `crash-reports*`, `quorate-*`). `read-option.ts` and `check-options.ts` both use
 * these tables.
 */

/**
 * The kind of an option's value:
 * - a list of words: one of those words
 * - `time`: a time or an ISO 8601 duration
 * - `timeout`, `wait`: a time, but no ISO 8601 duration
 * - `score`, `integer`, `threshold`: a non-numeric value counts as 0
 * - `number`: an integer or INFINITY
 * - `positive`: like `number`, but at least 1
 * - `delay`: a time, or a negative number to derive the time from the watchdog
 * - `boolean-or-path`: a boolean, or an absolute path
 * - `text`: anything
 */
export type OptionKind =
  | "text"
  | "boolean"
  | "boolean-or-path"
  | "time"
  | "timeout"
  | "wait"
  | "score"
  | "threshold"
  | "integer"
  | "number"
  | "positive"
  | "percentage"
  | "delay"
  | readonly string[];

export interface Option {
  readonly kind: OptionKind;
  /** The default value, with times in milliseconds. Null if the default depends on the context. */
  readonly defaultValue: boolean | number | string | null;
  /** Obsolete values that are still parsed but no longer pass validation. */
  readonly older?: readonly string[];
}

export type OptionTable = Readonly<Record<string, Option>>;

export const CLUSTER = {
  "batch-limit": { kind: "number", defaultValue: 0 },
  "cluster-delay": { kind: "time", defaultValue: 60_000 },
  "cluster-infrastructure": { kind: "text", defaultValue: null },
  "cluster-ipc-limit": { kind: "positive", defaultValue: 500 },
  "cluster-name": { kind: "text", defaultValue: null },
  "cluster-recheck-interval": { kind: "time", defaultValue: 900_000 },
  "concurrent-fencing": { kind: "boolean", defaultValue: false },
  "crash-reports": { kind: "boolean", defaultValue: false },
  "crash-reports-on-bridge": { kind: "boolean", defaultValue: false },
  "dc-deadtime": { kind: "time", defaultValue: 20_000 },
  "dc-version": { kind: "text", defaultValue: null },
  "election-timeout": { kind: "time", defaultValue: 120_000 },
  "enable-acl": { kind: "boolean", defaultValue: false },
  "enable-startup-probes": { kind: "boolean", defaultValue: true },
  "fence-reaction": { kind: ["stop", "panic"], defaultValue: "stop" },
  "fence-remote-without-quorum": { kind: "boolean", defaultValue: false },
  "have-watchdog": { kind: "boolean", defaultValue: false },
  "join-finalization-timeout": { kind: "time", defaultValue: 1_800_000 },
  "join-integration-timeout": { kind: "time", defaultValue: 180_000 },
  "last-lrm-refresh": { kind: "text", defaultValue: null },
  "load-threshold": { kind: "percentage", defaultValue: 80 },
  "maintenance-mode": { kind: "boolean", defaultValue: false },
  "migration-limit": { kind: "number", defaultValue: -1 },
  "no-quorum-policy": {
    kind: ["stop", "freeze", "ignore", "demote", "suicide", "fence"],
    defaultValue: "stop",
  },
  "node-action-limit": { kind: "number", defaultValue: 0 },
  "node-health-base": { kind: "number", defaultValue: 0 },
  "node-health-green": { kind: "number", defaultValue: 0 },
  "node-health-red": { kind: "number", defaultValue: -1_000_000 },
  "node-health-strategy": {
    kind: ["none", "migrate-on-red", "only-green", "progressive", "custom"],
    defaultValue: "none",
  },
  "node-health-yellow": { kind: "number", defaultValue: 0 },
  "node-pending-timeout": { kind: "time", defaultValue: 0 },
  "pause-tolerance": { kind: "time", defaultValue: 0 },
  "pe-error-series-max": { kind: "number", defaultValue: -1 },
  "pe-input-series-max": { kind: "number", defaultValue: 4_000 },
  "pe-warn-series-max": { kind: "number", defaultValue: 5_000 },
  "placement-strategy": {
    kind: ["default", "utilization", "minimal", "balanced"],
    defaultValue: "default",
  },
  "priority-fencing-delay": { kind: "time", defaultValue: 0 },
  "remove-after-stop": { kind: "boolean", defaultValue: false },
  "shutdown-escalation": { kind: "time", defaultValue: 1_200_000 },
  "shutdown-lock": { kind: "boolean", defaultValue: false },
  "shutdown-lock-limit": { kind: "time", defaultValue: 0 },
  "site-name": { kind: "text", defaultValue: null },
  "start-failure-is-fatal": { kind: "boolean", defaultValue: true },
  "startup-fencing": { kind: "boolean", defaultValue: true },
  "stonith-action": { kind: ["reboot", "off", "poweroff"], defaultValue: "reboot" },
  "stonith-enabled": { kind: "boolean", defaultValue: true },
  "stonith-max-attempts": { kind: "positive", defaultValue: 10 },
  "stonith-timeout": { kind: "time", defaultValue: 60_000 },
  "stonith-watchdog-timeout": { kind: "delay", defaultValue: 0 },
  "stop-all-resources": { kind: "boolean", defaultValue: false },
  "stop-orphan-actions": { kind: "boolean", defaultValue: true },
  "stop-orphan-resources": { kind: "boolean", defaultValue: true },
  "symmetric-cluster": { kind: "boolean", defaultValue: true },
  "time-zone": { kind: "text", defaultValue: null },
  "transition-delay": { kind: "time", defaultValue: 0 },
  "two-node": { kind: "boolean", defaultValue: false },
} as const;

export type ClusterOptionName = keyof typeof CLUSTER;

/**
 * The options that Pacemaker 3 renamed, each with its new name. If an option is set under several
 * names, the one that comes last here wins.
 */
export const NEWER_NAMES: readonly (readonly [name: ClusterOptionName, newer: string])[] = [
  ["fence-reaction", "fencing-reaction"],
  ["stonith-action", "fencing-action"],
  ["stonith-enabled", "fencing-enabled"],
  ["stonith-max-attempts", "fencing-max-attempts"],
  ["stonith-timeout", "fencing-timeout"],
  ["stonith-watchdog-timeout", "fencing-watchdog-timeout"],
  ["stop-orphan-actions", "stop-removed-actions"],
  ["stop-orphan-actions", "cancel-removed-actions"],
  ["stop-orphan-resources", "stop-removed-resources"],
];

/** The cluster options under both their old and new names. */
export const CLUSTER_OPTIONS: OptionTable = {
  ...CLUSTER,
  ...Object.fromEntries(NEWER_NAMES.map(([name, newer]) => [newer, CLUSTER[name]])),
};

export const META = {
  "allow-migrate": { kind: "boolean", defaultValue: false },
  "allow-unhealthy-nodes": { kind: "boolean", defaultValue: false },
  "clone-max": { kind: "integer", defaultValue: null },
  "clone-min": { kind: "integer", defaultValue: 0 },
  "clone-node-max": { kind: "integer", defaultValue: 1 },
  collocated: { kind: "boolean", defaultValue: true },
  container: { kind: "text", defaultValue: null },
  "container-attribute-target": { kind: "text", defaultValue: null },
  critical: { kind: "boolean", defaultValue: true },
  "expect-failover": { kind: "boolean", defaultValue: true },
  "failure-domains": { kind: "text", defaultValue: null },
  "failure-timeout": { kind: "time", defaultValue: 0 },
  "globally-unique": { kind: "boolean", defaultValue: false },
  interleave: { kind: "boolean", defaultValue: false },
  "is-managed": { kind: "boolean", defaultValue: true },
  maintenance: { kind: "boolean", defaultValue: false },
  "master-max": { kind: "integer", defaultValue: 1 },
  "master-node-max": { kind: "integer", defaultValue: 1 },
  "migration-threshold": { kind: "threshold", defaultValue: 1_000_000 },
  "multiple-active": {
    kind: ["stop_start", "stop_only", "block", "stop_unexpected"],
    defaultValue: "stop_start",
  },
  "node-checks": { kind: "boolean", defaultValue: true },
  notify: { kind: "boolean", defaultValue: false },
  ordered: { kind: "boolean", defaultValue: null },
  "powered-by-target": { kind: "boolean", defaultValue: null },
  priority: { kind: "score", defaultValue: 0 },
  promotable: { kind: "boolean", defaultValue: false },
  "promoted-max": { kind: "integer", defaultValue: 1 },
  "promoted-node-max": { kind: "integer", defaultValue: 1 },
  provides: { kind: "text", defaultValue: null },
  "quorate-prefer-tag": { kind: "text", defaultValue: null },
  "remote-addr": { kind: "text", defaultValue: null },
  "remote-allow-migrate": { kind: "boolean", defaultValue: null },
  "remote-connect-timeout": { kind: "time", defaultValue: 60_000 },
  "remote-node": { kind: "text", defaultValue: null },
  "remote-port": { kind: "integer", defaultValue: 3121 },
  requires: { kind: ["nothing", "quorum", "fencing", "unfencing"], defaultValue: null },
  "resource-stickiness": { kind: "score", defaultValue: 0 },
  "target-role": {
    kind: ["Started", "Stopped", "Promoted", "Unpromoted", "Master", "Slave", "default"],
    defaultValue: null,
  },
  watch: { kind: "boolean-or-path", defaultValue: true },
} as const;

export type MetaName = keyof typeof META;
export const META_ATTRIBUTES: OptionTable = META;

export const OPERATION = {
  description: { kind: "text", defaultValue: null },
  enabled: { kind: "boolean", defaultValue: true },
  interval: { kind: "time", defaultValue: 0 },
  "interval-origin": { kind: "text", defaultValue: null },
  name: { kind: "text", defaultValue: null },
  "on-fail": {
    kind: ["ignore", "block", "demote", "stop", "restart", "standby", "fence", "restart-container"],
    defaultValue: null,
    older: ["nothing", "migrate"],
  },
  "record-pending": { kind: "boolean", defaultValue: true },
  "retry-on-timeout": { kind: "boolean", defaultValue: false },
  role: {
    kind: ["Stopped", "Started", "Promoted", "Unpromoted", "Master", "Slave"],
    defaultValue: null,
  },
  "start-delay": { kind: "wait", defaultValue: 0 },
  timeout: { kind: "timeout", defaultValue: 20_000 },
} as const;

export type OperationOptionName = keyof typeof OPERATION;
export const OPERATION_OPTIONS: OptionTable = OPERATION;

const ALERT = {
  enabled: { kind: "boolean", defaultValue: true },
  timeout: { kind: "timeout", defaultValue: 30_000 },
  "timestamp-format": { kind: "text", defaultValue: null },
} as const;

export const ALERT_OPTIONS: OptionTable = ALERT;
