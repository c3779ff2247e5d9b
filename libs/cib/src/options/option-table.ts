/**
 * The value kinds and defaults of cluster options, meta-attributes, operation options and alert
 * options. Covers Pacemaker 2.1 and 3.0 and Quorate's additions (`pause-tolerance`, `quorate-*`).
 * `read-option.ts` and `check-options.ts` both use these tables.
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
 * - `text`: anything
 */
export type OptionKind =
  | "text"
  | "boolean"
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
  readonly usual: boolean | number | string | null;
  /** Obsolete values that are still parsed but no longer pass validation. */
  readonly older?: readonly string[];
}

export type OptionTable = Readonly<Record<string, Option>>;

export const CLUSTER = {
  "batch-limit": { kind: "number", usual: 0 },
  "cluster-delay": { kind: "time", usual: 60_000 },
  "cluster-infrastructure": { kind: "text", usual: null },
  "cluster-ipc-limit": { kind: "positive", usual: 500 },
  "cluster-name": { kind: "text", usual: null },
  "cluster-recheck-interval": { kind: "time", usual: 900_000 },
  "concurrent-fencing": { kind: "boolean", usual: false },
  "dc-deadtime": { kind: "time", usual: 20_000 },
  "dc-version": { kind: "text", usual: null },
  "election-timeout": { kind: "time", usual: 120_000 },
  "enable-acl": { kind: "boolean", usual: false },
  "enable-startup-probes": { kind: "boolean", usual: true },
  "fence-reaction": { kind: ["stop", "panic"], usual: "stop" },
  "have-watchdog": { kind: "boolean", usual: false },
  "join-finalization-timeout": { kind: "time", usual: 1_800_000 },
  "join-integration-timeout": { kind: "time", usual: 180_000 },
  "last-lrm-refresh": { kind: "text", usual: null },
  "load-threshold": { kind: "percentage", usual: 80 },
  "maintenance-mode": { kind: "boolean", usual: false },
  "migration-limit": { kind: "number", usual: -1 },
  "no-quorum-policy": {
    kind: ["stop", "freeze", "ignore", "demote", "suicide", "fence"],
    usual: "stop",
  },
  "node-action-limit": { kind: "number", usual: 0 },
  "node-health-base": { kind: "number", usual: 0 },
  "node-health-green": { kind: "number", usual: 0 },
  "node-health-red": { kind: "number", usual: -1_000_000 },
  "node-health-strategy": {
    kind: ["none", "migrate-on-red", "only-green", "progressive", "custom"],
    usual: "none",
  },
  "node-health-yellow": { kind: "number", usual: 0 },
  "node-pending-timeout": { kind: "time", usual: 0 },
  "pause-tolerance": { kind: "time", usual: 0 },
  "pe-error-series-max": { kind: "number", usual: -1 },
  "pe-input-series-max": { kind: "number", usual: 4_000 },
  "pe-warn-series-max": { kind: "number", usual: 5_000 },
  "placement-strategy": {
    kind: ["default", "utilization", "minimal", "balanced"],
    usual: "default",
  },
  "priority-fencing-delay": { kind: "time", usual: 0 },
  "remove-after-stop": { kind: "boolean", usual: false },
  "shutdown-escalation": { kind: "time", usual: 1_200_000 },
  "shutdown-lock": { kind: "boolean", usual: false },
  "shutdown-lock-limit": { kind: "time", usual: 0 },
  "site-name": { kind: "text", usual: null },
  "start-failure-is-fatal": { kind: "boolean", usual: true },
  "startup-fencing": { kind: "boolean", usual: true },
  "stonith-action": { kind: ["reboot", "off", "poweroff"], usual: "reboot" },
  "stonith-enabled": { kind: "boolean", usual: true },
  "stonith-max-attempts": { kind: "positive", usual: 10 },
  "stonith-timeout": { kind: "time", usual: 60_000 },
  "stonith-watchdog-timeout": { kind: "delay", usual: 0 },
  "stop-all-resources": { kind: "boolean", usual: false },
  "stop-orphan-actions": { kind: "boolean", usual: true },
  "stop-orphan-resources": { kind: "boolean", usual: true },
  "symmetric-cluster": { kind: "boolean", usual: true },
  "transition-delay": { kind: "time", usual: 0 },
} as const;

export type ClusterOptionName = keyof typeof CLUSTER;

/** Maps options that Pacemaker 3 renamed to their new names. If both are set, the new name wins. */
export const NEWER_NAMES: ReadonlyMap<ClusterOptionName, string> = new Map([
  ["fence-reaction", "fencing-reaction"],
  ["stonith-action", "fencing-action"],
  ["stonith-enabled", "fencing-enabled"],
  ["stonith-max-attempts", "fencing-max-attempts"],
  ["stonith-timeout", "fencing-timeout"],
  ["stonith-watchdog-timeout", "fencing-watchdog-timeout"],
  ["stop-orphan-actions", "stop-removed-actions"],
  ["stop-orphan-resources", "stop-removed-resources"],
]);

/** The cluster options under both their old and new names. */
export const CLUSTER_OPTIONS: OptionTable = {
  ...CLUSTER,
  ...Object.fromEntries([...NEWER_NAMES].map(([name, newer]) => [newer, CLUSTER[name]])),
};

export const META = {
  "allow-migrate": { kind: "boolean", usual: false },
  "allow-unhealthy-nodes": { kind: "boolean", usual: false },
  "clone-max": { kind: "integer", usual: null },
  "clone-min": { kind: "integer", usual: 0 },
  "clone-node-max": { kind: "integer", usual: 1 },
  collocated: { kind: "boolean", usual: true },
  container: { kind: "text", usual: null },
  "container-attribute-target": { kind: "text", usual: null },
  critical: { kind: "boolean", usual: true },
  "failure-timeout": { kind: "time", usual: 0 },
  "globally-unique": { kind: "boolean", usual: false },
  interleave: { kind: "boolean", usual: false },
  "is-managed": { kind: "boolean", usual: true },
  maintenance: { kind: "boolean", usual: false },
  "master-max": { kind: "integer", usual: 1 },
  "master-node-max": { kind: "integer", usual: 1 },
  "migration-threshold": { kind: "threshold", usual: 1_000_000 },
  "multiple-active": {
    kind: ["stop_start", "stop_only", "block", "stop_unexpected"],
    usual: "stop_start",
  },
  notify: { kind: "boolean", usual: false },
  ordered: { kind: "boolean", usual: null },
  priority: { kind: "score", usual: 0 },
  promotable: { kind: "boolean", usual: false },
  "promoted-max": { kind: "integer", usual: 1 },
  "promoted-node-max": { kind: "integer", usual: 1 },
  provides: { kind: "text", usual: null },
  "quorate-prefer-tag": { kind: "text", usual: null },
  "remote-addr": { kind: "text", usual: null },
  "remote-allow-migrate": { kind: "boolean", usual: null },
  "remote-connect-timeout": { kind: "time", usual: 60_000 },
  "remote-node": { kind: "text", usual: null },
  "remote-port": { kind: "integer", usual: 3121 },
  requires: { kind: ["nothing", "quorum", "fencing", "unfencing"], usual: null },
  "resource-stickiness": { kind: "score", usual: 0 },
  "target-role": {
    kind: ["Started", "Stopped", "Promoted", "Unpromoted", "Master", "Slave", "default"],
    usual: null,
  },
} as const;

export type MetaName = keyof typeof META;
export const META_ATTRIBUTES: OptionTable = META;

export const OPERATION = {
  description: { kind: "text", usual: null },
  enabled: { kind: "boolean", usual: true },
  interval: { kind: "time", usual: 0 },
  "interval-origin": { kind: "text", usual: null },
  name: { kind: "text", usual: null },
  "on-fail": {
    kind: ["ignore", "block", "demote", "stop", "restart", "standby", "fence", "restart-container"],
    usual: null,
    older: ["nothing", "migrate"],
  },
  "record-pending": { kind: "boolean", usual: true },
  role: {
    kind: ["Stopped", "Started", "Promoted", "Unpromoted", "Master", "Slave"],
    usual: null,
  },
  "start-delay": { kind: "wait", usual: 0 },
  timeout: { kind: "timeout", usual: 20_000 },
} as const;

export type OperationOptionName = keyof typeof OPERATION;
export const OPERATION_OPTIONS: OptionTable = OPERATION;

const ALERT = {
  enabled: { kind: "boolean", usual: true },
  timeout: { kind: "timeout", usual: 30_000 },
  "timestamp-format": { kind: "text", usual: null },
} as const;

export const ALERT_OPTIONS: OptionTable = ALERT;
