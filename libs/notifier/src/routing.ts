/** Decides which events each recipient gets. */
import {
  type ClusterEvent,
  EVENT_CATALOGUE,
  EVENT_SEVERITIES,
  type EventSeverity,
} from "@quorate/core";
import type { HoldRules } from "./hold-rules.ts";
import { closesDirectAlarms, endedBy, usualSeverity } from "./alert-lifecycle.ts";

export interface Route {
  /** The recipient's name, which is also the name of its cursor. */
  readonly name: string;
  /**
   * The name of the configured sink, if it has several recipients (such as mail addresses). A
   * cursor with the sink's name follows the slowest recipient.
   */
  readonly sink?: string;
  /**
   * Set if the sink has only one recipient: the name that this recipient would have if the sink had
   * several. The recipient's cursor may be stored under this name.
   */
  readonly alias?: string;
  /**
   * Event type patterns, such as `node.*`, `*.failed` or `*`. A `*` matches any text, even empty.
   */
  readonly match: readonly string[];
  readonly severityMin: EventSeverity;
  /** Node name patterns. If set, only events about a matching node are delivered. */
  readonly nodes?: readonly string[];
  /**
   * Resource patterns. If set, only events about a matching resource, group or clone are delivered.
   */
  readonly resources?: readonly string[];
  /** Rules for holding events back for a summary. */
  readonly hold?: HoldRules;
  /**
   * True for the event archive, which gets all events, even those addressed to a single other
   * recipient.
   */
  readonly isCopy?: true;
  /**
   * If true, a recipient that gets the event that opens an alert also gets the event that resolves
   * the alert, regardless of its filters.
   */
  readonly wantsEnds?: boolean;
  /** If true, warnings and errors overtake a backlog of `info` events about other subjects. */
  readonly overtakes?: boolean;
  /** True if a person reads each message. Repeated failures and bursts then get few messages. */
  readonly isPerson?: boolean;
}

/**
 * Event types that go only to the recipient named in `data.recipient`, regardless of its filters.
 */
const ADDRESSED: ReadonlySet<string> = new Set([
  "notifier.summary",
  "notifier.test",
  "notifier.redelivery",
]);

/**
 * Event types that bypass the delivery queues. Tests are delivered directly, and the other types
 * are only for clients that follow the event stream.
 */
const UNQUEUED: ReadonlySet<string> = new Set([
  "notifier.test",
  "notifier.test-ended",
  "notifier.silences-changed",
]);

export function wants(route: Route, event: ClusterEvent): boolean {
  if (route.isCopy === true) return true;
  if (UNQUEUED.has(event.type)) return false;
  if (isAddressed(event)) return isMeant(route, event);
  if (isCoveredByProblem(route, event) || repeatsAlert(route, event)) return false;
  if (hasMissed(route, event) || isAsked(route, event)) return true;
  if (route.wantsEnds !== true) return false;
  return closesDirectAlarms(event) || endedBy(event).some((begun) => isAsked(route, begun));
}

/**
 * True if the event resolves an alert and the recipient tracks open alerts. Such events are never
 * held back for a summary, because the alert would then stay open forever.
 */
export function isEndFor({ wantsEnds }: Route, event: ClusterEvent): boolean {
  return wantsEnds === true && (closesDirectAlarms(event) || endedBy(event).length > 0);
}

export function isAddressed({ type }: ClusterEvent): boolean {
  return ADDRESSED.has(type);
}

/**
 * True if the recipient tracks open alerts, and is certain to get the critical problem of which the
 * event is a part. That problem may name another node. A custom event's facts mean nothing here.
 */
function isCoveredByProblem(route: Route, event: ClusterEvent): boolean {
  if (route.wantsEnds !== true || event.data["partOf"] === undefined) return false;
  const problem = { type: "cluster.problem", severity: "critical", node: null } as const;
  return Object.hasOwn(EVENT_CATALOGUE, event.type) && isAsked(route, { ...event, ...problem });
}

/** True for a problem if an earlier event has opened this recipient's alert for the same fault. */
function repeatsAlert(route: Route, event: ClusterEvent): boolean {
  if (route.wantsEnds !== true || event.type !== "cluster.problem") return false;
  const type = event.data["repeats"] ?? "";
  const severity = usualSeverity(type);
  return severity !== null && isAsked(route, { ...event, type, severity });
}

function isAsked(route: Route, { type, severity, node, resource, group }: ClusterEvent): boolean {
  const { match, severityMin, nodes, resources } = route;
  if (EVENT_SEVERITIES.indexOf(severity) < EVENT_SEVERITIES.indexOf(severityMin)) return false;
  return (
    matchesAny(match, type) &&
    (nodes === undefined || matchesAny(nodes, node)) &&
    (resources === undefined || [resource, group].some((one) => matchesAny(resources, one)))
  );
}

/**
 * Returns the event to deliver: the original event if `event` is a request to redeliver that event
 * to this recipient, and otherwise `event` itself.
 */
export function eventToDeliver(route: Route, event: ClusterEvent): ClusterEvent {
  return isMeant(route, event) ? (event.original ?? event) : event;
}

function isMeant(route: Route, { data }: ClusterEvent): boolean {
  return isNamed(route, data["recipient"] ?? "");
}

/** True if `text` is the recipient's name, its alias or the name of its sink. */
export function isNamed({ name, alias, sink }: Route, text: string): boolean {
  return [name, alias, sink].includes(text);
}

/**
 * True if the event reports that events matching this recipient's type filter were dropped. Such a
 * report is delivered regardless of the recipient's other filters.
 */
function hasMissed({ name, match }: Route, { type, data }: ClusterEvent): boolean {
  if (type !== "notifier.events-dropped" || data["recipient"] !== name) return false;
  const types = (data["types"] ?? "").split(" ");
  return types.some((missed) => matchesAny(match, missed));
}

export function matchesAny(patterns: readonly string[], text: string | null | undefined): boolean {
  if (text === null || text === undefined) return false;
  return patterns.some((pattern) => matchesPattern(pattern, text));
}

export function matchesPattern(pattern: string, type: string): boolean {
  const [head = "", ...rest] = pattern.split("*");
  const tail = rest.pop();
  if (tail === undefined) return type === head;
  if (!type.startsWith(head)) return false;
  let at = head.length;
  for (const part of rest) {
    const found = type.indexOf(part, at);
    if (found === -1) return false;
    at = found + part.length;
  }
  return type.length - tail.length >= at && type.endsWith(tail);
}
