/** Which recipient is notified of which event. */
import { type ClusterEvent, EVENT_SEVERITIES, type EventSeverity } from "@quorate/core";
import type { HoldRules } from "./hold-rules.ts";
import { endedBy } from "./trouble.ts";

export interface Route {
  /** Also the name of its cursor. */
  readonly name: string;
  /**
   * The sink that it belongs to with others. They share a cursor of that name, which is where the
   * last of them is.
   */
  readonly sink?: string;
  /** Its name while it had company in its sink. */
  readonly alias?: string;
  /** Event types; `*` stands for any text, also an empty one: `node.*`, `*.failed`, `*`. */
  readonly match: readonly string[];
  readonly severityMin: EventSeverity;
  /** Only events about such nodes, with the same `*`. If absent, whatever they are about. */
  readonly nodes?: readonly string[];
  /** Only events about such resources, and those that belong to such a group or clone. */
  readonly resources?: readonly string[];
  /** Which of them come later, as one. */
  readonly hold?: HoldRules;
  /** It keeps all events, also those that are meant for one recipient. */
  readonly isCopy?: true;
  /** Also events which end a trouble that it was told of. */
  readonly wantsEnds?: boolean;
}

/** Meant for the recipient in their fact `recipient`, whatever it asks for. */
const ADDRESSED: ReadonlySet<string> = new Set([
  "notifier.summary",
  "notifier.test",
  "notifier.redelivery",
]);

/** Tests are tried at once, beside all that waits. The others are for who asks. */
const OUTSIDE: ReadonlySet<string> = new Set([
  "notifier.test",
  "notifier.test-ended",
  "notifier.silences-changed",
]);

export function wants(route: Route, event: ClusterEvent): boolean {
  if (route.isCopy === true) return true;
  if (OUTSIDE.has(event.type)) return false;
  if (isAddressed(event)) return isMeant(route, event);
  if (hasMissed(route, event) || isAsked(route, event)) return true;
  return route.wantsEnds === true && endedBy(event).some((begun) => isAsked(route, begun));
}

/** An alert would stay open for ever if its end came as part of a summary. */
export function isEndFor({ wantsEnds }: Route, event: ClusterEvent): boolean {
  return wantsEnds === true && endedBy(event).length > 0;
}

export function isAddressed({ type }: ClusterEvent): boolean {
  return ADDRESSED.has(type);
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

/** What the recipient is told: the event, or the one of before that it brings again. */
export function toldTo(route: Route, event: ClusterEvent): ClusterEvent {
  return isMeant(route, event) ? (event.original ?? event) : event;
}

function isMeant(route: Route, { data }: ClusterEvent): boolean {
  return isNamed(route, data["recipient"] ?? "");
}

/** By its name, by the one that it had, or by that of its sink. */
export function isNamed({ name, alias, sink }: Route, text: string): boolean {
  return [name, alias, sink].includes(text);
}

/** That it will not get events which it wants is news for it, whatever else it asks for. */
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
