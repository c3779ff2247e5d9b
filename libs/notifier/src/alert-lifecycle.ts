/**
 * Maps events to the alerts that they open or resolve, for services that track open alerts, such as
 * PagerDuty and Alertmanager.
 */
import {
  CANNOT_COMMIT,
  type ClusterEvent,
  EVENT_CATALOGUE,
  type EventSeverity,
  PROBLEM_SEVERITIES,
  eventId,
} from "@quorate/core";

export interface AlertUpdate {
  /** A short deduplication key, the same for every event about this alert. */
  readonly key: string;
  /** The type of the event that opens the alert. */
  readonly name: string;
  /**
   * The alert's severity. Alertmanager identifies an alert by its labels, so it treats the same
   * alert with another severity as a separate alert.
   */
  readonly severity: EventSeverity;
  readonly node: string | null;
  readonly resource: string | null;
  readonly isOver: boolean;
}

/**
 * Maps an event type to the alert that it opens or updates, where the alert is named after another
 * event type. Do not add events that can occur after the alert is resolved, because they would
 * reopen the alert. For example, `group.failover-completed` can follow `node.joined`.
 */
const UPDATES: ReadonlyMap<string, string> = new Map([["fencing.started", "node.lost"]]);

const RESOLVES: ReadonlyMap<string, readonly string[]> = new Map([
  ["node.joined", ["node.lost", "fencing.failed"]],
  ["node.removed", ["node.lost", "fencing.failed"]],
  ["fencing.succeeded", ["fencing.failed"]],
  ["fencing.confirmed", ["fencing.failed"]],
  ["node.store-current", ["node.store-old"]],
  ["dc.reached", ["dc.unreached"]],
  ["fencing.proven", ["fencing.unproven"]],
  ["fencing.quarantine-cleared", ["fencing.miswired"]],
  ["cluster.rolling-resumed", ["cluster.rolling-halted"]],
  ["cluster.rolling-aborted", ["cluster.rolling-halted"]],
  ["fencing.unfenced", ["fencing.unfencing-failed"]],
  ["resource.started", ["resource.failed"]],
  ["resource.promoted", ["resource.failed"]],
  ["resource.migrated", ["resource.failed"]],
  ["resource.cleaned-up", ["resource.failed"]],
  ["transition.completed", ["transition.failed"]],
  ["cluster.problem-ended", ["cluster.problem"]],
  ["notifier.delivery-recovered", ["notifier.delivery-failing"]],
]);

/**
 * The committed events that close a node's direct alarms, in case the node has rebooted or is gone
 * and cannot close them itself.
 */
const CLOSES_DIRECT: ReadonlySet<string> = new Set([
  "node.joined",
  "node.removed",
  "quorum.restored",
]);

/** The severities that a custom alert, raised by a script, can have. */
const ALARM_SEVERITIES: readonly EventSeverity[] = ["warning", "error", "critical"];

/**
 * These events are usually routine, so they resolve an alert only if they belong to an incident
 * (the handling of a failure).
 */
const RESOLVES_ONLY_IN_INCIDENT: ReadonlySet<string> = new Set([
  "resource.started",
  "resource.promoted",
  "resource.migrated",
]);

/**
 * Alerts whose key omits the node, because a resource that fails on one node may recover on
 * another. Likewise, another node may be the one that reaches a recipient again.
 */
const CLUSTER_WIDE: ReadonlySet<string> = new Set([
  "resource.failed",
  "transition.failed",
  "cluster.rolling-halted",
  "notifier.delivery-failing",
]);

/** The data field that distinguishes several alerts of the same type. */
const KEY_FIELDS: ReadonlyMap<string, string> = new Map([
  ["cluster.problem", "problem"],
  ["notifier.delivery-failing", "recipient"],
]);

/** Event types for which every event is a separate alert. */
const ONE_ALERT_PER_EVENT: ReadonlySet<string> = new Set(["notifier.summary", "notifier.test"]);

/** Maximum length of an alert's deduplication key. PagerDuty allows at most 255 characters. */
const KEY_LENGTH_MAX = 250;

/**
 * Returns the alerts that an event opens, updates or resolves. A custom alert is resolved by an
 * event of the same type with severity `info`.
 */
export function alertUpdatesOf(event: ClusterEvent, cluster: string): readonly AlertUpdate[] {
  const { type, node, data } = event;
  const seenBy = event.index === 0 ? data["seenBy"] : undefined;
  if (seenBy !== undefined) return [directAlert(cluster, seenBy, type === "cluster.problem-ended")];
  const closed = closesDirectAlarms(event) ? [directAlert(cluster, node ?? "", true)] : [];
  return [...committedUpdates(event, cluster), ...closed];
}

export function closesDirectAlarms({ type }: ClusterEvent): boolean {
  return CLOSES_DIRECT.has(type);
}

/**
 * All direct alarms of a node are one alert, under the name of that node. An alert under the name
 * of a peer would stay open, because the cluster may never have lost that peer.
 */
function directAlert(cluster: string, node: string, isOver: boolean): AlertUpdate {
  const name = "cluster.problem";
  const key = [cluster, name, node, "", CANNOT_COMMIT].join("/").slice(0, KEY_LENGTH_MAX);
  return { key, name, severity: "critical", node, resource: null, isOver };
}

function committedUpdates(event: ClusterEvent, cluster: string): readonly AlertUpdate[] {
  const { type, severity, data } = event;
  if (isNoAlert(event)) return [];
  const isOver = RESOLVES.has(type) || (usualSeverity(type) === null && severity === "info");
  return (RESOLVES.get(type) ?? [UPDATES.get(type) ?? type]).flatMap((name) => {
    // Info events open no alert, except for notifier events such as tests, which must be
    // visible.
    if (usualSeverity(name) === "info" && !type.startsWith("notifier.")) return [];
    const node = CLUSTER_WIDE.has(name) ? null : event.node;
    const resource = name === "node.lost" ? null : event.resource;
    const fact = ONE_ALERT_PER_EVENT.has(name)
      ? eventId(event)
      : (data[KEY_FIELDS.get(name) ?? ""] ?? "");
    const path = [cluster, name, node ?? "", resource ?? "", fact].join("/").replace(/\/+$/, "");
    const key = path.slice(0, KEY_LENGTH_MAX);
    const possible = severitiesOf(name);
    // An event that resolves an alert does not carry the alert's severity, so send a resolution for
    // every severity that the alert can have.
    const severities = !isOver && possible.includes(severity) ? [severity] : possible;
    return severities.map((one) => ({ key, name, severity: one, node, resource, isOver }));
  });
}

function isNoAlert({ type, incident, data }: ClusterEvent): boolean {
  if (RESOLVES_ONLY_IN_INCIDENT.has(type)) return incident === undefined;
  // Powering a node on neither opens nor resolves an alert.
  if (type === "fencing.started" || type === "fencing.succeeded") return data["action"] === "on";
  return type === "group.failover-completed";
}

/**
 * Finds the alerts that `event` resolves, and returns a sample event for each type and severity
 * that can open or update those alerts. A recipient whose filters match any sample must also get
 * `event`, or its alert would stay open.
 */
export function endedBy(event: ClusterEvent): readonly ClusterEvent[] {
  const names = RESOLVES.get(event.type) ?? [];
  const others = [...UPDATES].flatMap(([type, name]) => (names.includes(name) ? [type] : []));
  return [...names, ...others].flatMap((type) =>
    severitiesOf(type).map((severity) => ({ ...event, type, severity })),
  );
}

/** The severities that an alert of this name can have. */
function severitiesOf(name: string): readonly EventSeverity[] {
  if (name === "cluster.problem") return PROBLEM_SEVERITIES;
  const usual = usualSeverity(name);
  return usual === null ? ALARM_SEVERITIES : [usual];
}

/** Returns the catalogue's severity for an event type, or null for a custom type. */
export function usualSeverity(type: string): EventSeverity | null {
  const known: Readonly<Record<string, { readonly severity: EventSeverity }>> = EVENT_CATALOGUE;
  return Object.hasOwn(known, type) ? (known[type]?.severity ?? null) : null;
}
