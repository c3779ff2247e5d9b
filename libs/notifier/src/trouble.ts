/**
 * Which events tell of something that lasts, and which tell that it is over: for services that keep
 * a list of alerts, such as PagerDuty and Alertmanager. Pure.
 */
import { type ClusterEvent, EVENT_CATALOGUE, type EventSeverity, eventId } from "@quorate/core";

export interface Trouble {
  /** The same in every event about it, and short. */
  readonly key: string;
  /** Type of the event with which it begins. */
  readonly name: string;
  /** The usual one: it stays the same while the trouble lasts. */
  readonly severity: EventSeverity;
  readonly node: string | null;
  readonly resource: string | null;
  readonly isOver: boolean;
}

/** More about a trouble that lasts. */
const GOES_ON: ReadonlyMap<string, string> = new Map([
  ["fencing.started", "node.lost"],
  ["fencing.succeeded", "node.lost"],
  ["fencing.failed", "node.lost"],
  ["fencing.confirmed", "node.lost"],
  ["group.failover-completed", "node.lost"],
]);

const ENDS: ReadonlyMap<string, string> = new Map([
  ["node.joined", "node.lost"],
  ["node.removed", "node.lost"],
  ["node.store-current", "node.store-old"],
  ["dc.reached", "dc.unreached"],
  ["fencing.proven", "fencing.unproven"],
  ["fencing.unfenced", "fencing.unfencing-failed"],
  ["resource.started", "resource.failed"],
  ["resource.promoted", "resource.failed"],
  ["resource.migrated", "resource.failed"],
  ["resource.cleaned-up", "resource.failed"],
  ["transition.completed", "transition.failed"],
  ["cluster.problem-ended", "cluster.problem"],
  ["notifier.delivery-recovered", "notifier.delivery-failing"],
]);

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
 * Null: it tells of no trouble. Nothing ends those that others raise but an event of the same type
 * that is only an information.
 */
export function troubleOf(event: ClusterEvent, cluster: string): Trouble | null {
  const { type, severity, data } = event;
  if (ENDS_INCIDENT.has(type) && event.incident === undefined) return null;
  const name = GOES_ON.get(type) ?? ENDS.get(type) ?? type;
  const usual = usualSeverity(name);
  if (usual === "info" && !type.startsWith("notifier.")) return null; // a test of the notifier is to be seen
  const node = ANYWHERE.has(name) ? null : nodeOf(event);
  const resource = name === "node.lost" ? null : event.resource;
  const fact = ONCE.has(name) ? eventId(event) : (data[FACTS.get(name) ?? ""] ?? "");
  const key = [cluster, name, node ?? "", resource ?? "", fact].join("/").replace(/\/+$/, "");
  return {
    key: key.slice(0, KEY_LENGTH_MAX),
    name,
    severity: usual ?? "error",
    node,
    resource,
    isOver: ENDS.has(type) || (usual === null && severity === "info"),
  };
}

/**
 * With these events began, or went on, what this one ends: whoever asked for one of them wants to
 * know that it is over. Empty: it ends nothing.
 */
export function endedBy(event: ClusterEvent): readonly ClusterEvent[] {
  const name = ENDS.get(event.type);
  if (name === undefined) return [];
  const others = [...GOES_ON].flatMap(([type, trouble]) => (trouble === name ? [type] : []));
  return [name, ...others].map((type) => {
    return { ...event, type, severity: usualSeverity(type) ?? event.severity };
  });
}

/** Null: others raise it. */
function usualSeverity(type: string): EventSeverity | null {
  const known: Readonly<Record<string, { readonly severity: EventSeverity }>> = EVENT_CATALOGUE;
  return Object.hasOwn(known, type) ? (known[type]?.severity ?? null) : null;
}

/** Of a failover: the lost node, not the one where everything runs now. */
function nodeOf({ type, node, data }: ClusterEvent): string | null {
  return type === "group.failover-completed" ? (data["from"] ?? node) : node;
}
