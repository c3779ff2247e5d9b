/**
 * Finds bursts of similar events, such as the failovers of a lost node's 800 targets, and lists them
 * for people in a few messages.
 *
 * A list is not in the log. Its events stay in the recipient's queue, and ahead of its cursor, until
 * the list is delivered. A notifier of any version that takes over therefore sends them again.
 */
import {
  type ClusterEvent,
  EVENT_CATALOGUE,
  EVENT_SEVERITIES,
  type MonotonicMs,
  type WallMs,
  eventPosition,
} from "@quorate/core";
import type { Route } from "./routing.ts";

/** The first events of a burst are sent at once, each in its own message. */
const SINGLE_MAX = 3;
/** A burst ends when no event of its kind occurs for this long. */
const BURST_GAP_MS = 30_000;
/** How long a list gathers events, at least. */
const GATHER_MS = 5_000;
/** The minimum time between two lists, unless the first one is full. */
const LIST_INTERVAL_MS = 30_000;
export const LISTED_EVENTS_MAX = 500;
/** A chat shows only the message of a list, and its form cuts that at 2,400 characters. */
export const LISTED_NAMES_LENGTH_MAX = 1_800;
const LINE_LENGTH_MAX = 200;

export class EventBursts {
  /** By type and severity, so the catalogue bounds its size. */
  readonly #bursts = new Map<string, { readonly count: number; readonly lastAtMs: WallMs }>();
  #dueAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;

  /** Counts an event. Returns when its list is due, or null if it gets a message of its own. */
  add(event: ClusterEvent, nowMs: MonotonicMs): MonotonicMs | null {
    if (!isListable(event)) return null;
    const kind = `${event.type} ${event.severity}`;
    const burst = this.#bursts.get(kind);
    const continues = burst !== undefined && Math.abs(event.atMs - burst.lastAtMs) < BURST_GAP_MS;
    const count = continues ? burst.count + 1 : 1;
    this.#bursts.set(kind, { count, lastAtMs: event.atMs });
    if (count <= SINGLE_MAX) return null;
    if (nowMs >= this.#dueAtMs)
      this.#dueAtMs = Math.max(nowMs + GATHER_MS, this.#dueAtMs + LIST_INTERVAL_MS);
    return this.#dueAtMs;
  }
}

/** Events about nodes are few, and each needs attention. So do a site's own alarms. */
function isListable({ type, resource }: ClusterEvent): boolean {
  if (!Object.hasOwn(EVENT_CATALOGUE, type)) return false;
  return type.startsWith("transition.") || (resource !== null && !type.startsWith("fencing."));
}

/** Returns the message that lists the events, which must be in the order of the log. */
export function listOf(
  { name, sink = name }: Route,
  events: readonly [ClusterEvent, ...ClusterEvent[]],
): ClusterEvent {
  const [first] = events;
  const last = events.at(-1) ?? first;
  if (last === first) return first;
  const rank = ({ severity }: ClusterEvent): number => EVENT_SEVERITIES.indexOf(severity);
  const worstFirst = events.toSorted((a, b) => rank(b) - rank(a));
  const kinds = [...Map.groupBy(worstFirst, kindOf)].map(([kind, same]) => {
    const names = [...new Set(same.flatMap(({ resource }) => resource ?? []))].join(", ");
    return `${same.length} x ${kind}${names === "" ? "" : ` (${names})`}`;
  });
  return {
    index: first.index,
    ordinal: first.ordinal,
    // Recipients drop duplicates by id, so lists of different events need different ids
    founding: [first.founding ?? [], `list${events.length}x${checksumOf(events)}`].flat().join("-"),
    type: "notifier.summary",
    severity: (worstFirst[0] ?? first).severity,
    atMs: last.atMs,
    node: null,
    resource: null,
    message: `${events.length} more events: ${kinds.join("; ")}`,
    data: {
      sink,
      recipient: name,
      why: "burst",
      count: String(events.length),
      from: new Date(first.atMs).toISOString(),
      to: new Date(last.atMs).toISOString(),
      events: events.map(({ message }) => message.slice(0, LINE_LENGTH_MAX)).join("\n"),
      last: eventPosition(last),
    },
  };
}

function kindOf({ type, data }: ClusterEvent): string {
  return type === "notifier.summary" ? (data["why"] ?? type) : type;
}

/** FNV-1a, over the positions of the events. */
function checksumOf(events: readonly ClusterEvent[]): string {
  let sum = 0x811c9dc5;
  for (const sign of events.map(eventPosition).join(" "))
    sum = Math.imul(sum ^ sign.charCodeAt(0), 0x01000193);
  return (sum >>> 0).toString(36);
}
