/**
 * Which events tell of something that lasts, and which tell that it is over: for services that keep
 * a list of alerts, such as PagerDuty and Alertmanager. Pure.
 */
import {
  type ClusterEvent,
  EVENT_CATALOGUE,
  type EventSeverity,
  PROBLEM_SEVERITIES,
  eventId,
} from "@quorate/core";

export interface Trouble {
  /** The same in every event about it, and short. */
  readonly key: string;
  /** Type of the event with which it begins. */
  readonly name: string;
  /** Alertmanager identifies an alert by its labels, so each severity is an alert of its own. */
  readonly severity: EventSeverity;
  readonly node: string | null;
  readonly resource: string | null;
  readonly isOver: boolean;
}

/**
 * Events that open an alert of another name. Those that can come after the end of the alert, such
 * as `group.failover-completed` after `node.joined`, must not be here: they would reopen it.
 */
const GOES_ON: ReadonlyMap<string, string> = new Map([["fencing.started", "node.lost"]]);

const ENDS: ReadonlyMap<string, readonly string[]> = new Map([
  ["node.joined", ["node.lost", "fencing.failed"]],
  ["node.removed", ["node.lost", "fencing.failed"]],
  ["fencing.succeeded", ["fencing.failed"]],
  ["fencing.confirmed", ["fencing.failed"]],
  ["node.store-current", ["node.store-old"]],
  ["dc.reached", ["dc.unreached"]],
  ["fencing.proven", ["fencing.unproven"]],
  ["fencing.unfenced", ["fencing.unfencing-failed"]],
  ["resource.started", ["resource.failed"]],
  ["resource.promoted", ["resource.failed"]],
  ["resource.migrated", ["resource.failed"]],
  ["resource.cleaned-up", ["resource.failed"]],
  ["transition.completed", ["transition.failed"]],
  ["cluster.problem-ended", ["cluster.problem"]],
  ["notifier.delivery-recovered", ["notifier.delivery-failing"]],
]);

/** The severities of an alarm that a script raises. */
const ALARM_SEVERITIES: readonly EventSeverity[] = ["warning", "error", "critical"];

/** Most of them are no answer to a failure: those that are belong to its incident. */
const ENDS_INCIDENT: ReadonlySet<string> = new Set([
  "resource.started",
  "resource.promoted",
  "resource.migrated",
]);

/** A resource that fails here may start there. */
const ANYWHERE: ReadonlySet<string> = new Set(["resource.failed", "transition.failed"]);

/** What tells several troubles of one kind from each other. */
const FACTS: ReadonlyMap<string, string> = new Map([
  ["cluster.problem", "problem"],
  ["notifier.delivery-failing", "recipient"],
]);

/** Each is news of its own. */
const ONCE: ReadonlySet<string> = new Set(["notifier.summary", "notifier.test"]);

/** PagerDuty takes 255 characters. */
const KEY_LENGTH_MAX = 250;

/**
 * The alerts that an event opens, updates or resolves. An alarm of a script is resolved by one of
 * the same type with the severity `info`.
 */
export function troublesOf(event: ClusterEvent, cluster: string): readonly Trouble[] {
  const { type, severity, data } = event;
  if (isNoAlert(event)) return [];
  const isOver = ENDS.has(type) || (usualSeverity(type) === null && severity === "info");
  return (ENDS.get(type) ?? [GOES_ON.get(type) ?? type]).flatMap((name) => {
    // A test of the notifier is to be seen
    if (usualSeverity(name) === "info" && !type.startsWith("notifier.")) return [];
    const node = ANYWHERE.has(name) ? null : event.node;
    const resource = name === "node.lost" ? null : event.resource;
    const fact = ONCE.has(name) ? eventId(event) : (data[FACTS.get(name) ?? ""] ?? "");
    const path = [cluster, name, node ?? "", resource ?? "", fact].join("/").replace(/\/+$/, "");
    const key = path.slice(0, KEY_LENGTH_MAX);
    const possible = severitiesOf(name);
    // An end does not say how severe the trouble has been
    const severities = !isOver && possible.includes(severity) ? [severity] : possible;
    return severities.map((one) => ({ key, name, severity: one, node, resource, isOver }));
  });
}

function isNoAlert({ type, incident, data }: ClusterEvent): boolean {
  if (ENDS_INCIDENT.has(type)) return incident === undefined;
  // Switching a node on neither loses it nor fences it
  if (type === "fencing.started" || type === "fencing.succeeded") return data["action"] === "on";
  return type === "group.failover-completed";
}

/**
 * With these events began, or went on, what this one ends: whoever asked for one of them wants to
 * know that it is over. Empty: it ends nothing.
 */
export function endedBy(event: ClusterEvent): readonly ClusterEvent[] {
  const names = ENDS.get(event.type) ?? [];
  const others = [...GOES_ON].flatMap(([type, name]) => (names.includes(name) ? [type] : []));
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

/** Null: others raise it. */
function usualSeverity(type: string): EventSeverity | null {
  const known: Readonly<Record<string, { readonly severity: EventSeverity }>> = EVENT_CATALOGUE;
  return Object.hasOwn(known, type) ? (known[type]?.severity ?? null) : null;
}
