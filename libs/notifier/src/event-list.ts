/** Builds the message that lists the events of a burst. A chat shows only its text. */
import { type ClusterEvent, EVENT_SEVERITIES, compareEvents, eventPosition } from "@quorate/core";
import { subjectOf } from "./event-subject.ts";
import type { Route } from "./routing.ts";

export const LISTED_EVENTS_MAX = 500;
/** A chat's form cuts a message at 2,400 characters. */
export const LIST_LENGTH_MAX = 2_000;
const LINE_LENGTH_MAX = 200;
const QUOTES_MAX = 3;
const QUOTE_LENGTH_MAX = 300;

/** Events of one kind, which the text counts together. */
interface Group {
  readonly kind: string;
  /** How often the kind of event has changed before, for each subject in the group. */
  readonly step: number;
  readonly events: ClusterEvent[];
  worst: ClusterEvent;
}

/**
 * Counts the events by kind, and quotes the first critical events and errors.
 *
 * Invariant: the groups that name one subject are in the order of the log.
 */
export class ListText {
  readonly #groups = new Map<string, Group>();
  readonly #lastBySubject = new Map<string, Group>();
  #groupsLength = 0;
  #quoted: readonly ClusterEvent[] = [];

  /** At least the length of the groups and the quotes. */
  get length(): number {
    return this.#quoted.reduce((sum, event) => sum + quoteOf(event).length, this.#groupsLength);
  }

  /** The events must be added in the order of the log. */
  add(event: ClusterEvent): void {
    const [kind, subject] = [kindOf(event), subjectOf(event)];
    const previous = this.#lastBySubject.get(subject);
    const step = previous === undefined ? 0 : previous.step + Number(previous.kind !== kind);
    const group = this.#groups.getOrInsert(`${step} ${kind}`, {
      kind,
      step,
      events: [],
      worst: event,
    });
    if (group.events.length === 0)
      this.#groupsLength += `${LISTED_EVENTS_MAX} x ${kind} (); `.length;
    if (event.resource !== null) this.#groupsLength += `${event.resource}, `.length;
    group.events.push(event);
    if (worstFirst(event, group.worst) < 0) group.worst = event;
    this.#lastBySubject.set(subject, group);
    if (event.severity === "error" || event.severity === "critical")
      this.#quoted = [...this.#quoted, event].toSorted(worstFirst).slice(0, QUOTES_MAX);
  }

  toString(): string {
    const groups = [...this.#groups.values()]
      .toSorted((a, b) => a.step - b.step || worstFirst(a.worst, b.worst))
      .map(({ kind, events }) => {
        const names = [...new Set(events.flatMap(({ resource }) => resource ?? []))].join(", ");
        return `${events.length} x ${kind}${names === "" ? "" : ` (${names})`}`;
      });
    const quotes = this.#quoted.toSorted(compareEvents).map(quoteOf).join("; ");
    return `${groups.join("; ")}${quotes === "" ? "" : `. Most serious: ${quotes}`}`;
  }
}

/** Returns the message that lists the events, which must be in the order of the log. */
export function listOf(
  { name, sink = name }: Route,
  events: readonly [ClusterEvent, ...ClusterEvent[]],
): ClusterEvent {
  const [first] = events;
  const last = events.at(-1) ?? first;
  if (last === first) return first;
  const text = new ListText();
  for (const event of events) text.add(event);
  return {
    index: first.index,
    ordinal: first.ordinal,
    // Recipients drop duplicates by id, so lists of different events need different ids
    founding: [first.founding ?? [], `list${events.length}x${checksumOf(events)}`].flat().join("-"),
    type: "notifier.summary",
    severity: (events.toSorted(worstFirst)[0] ?? first).severity,
    atMs: last.atMs,
    node: null,
    resource: null,
    message: `${events.length} more events: ${text.toString()}`,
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

function worstFirst(a: ClusterEvent, b: ClusterEvent): number {
  return EVENT_SEVERITIES.indexOf(b.severity) - EVENT_SEVERITIES.indexOf(a.severity);
}

function quoteOf({ message }: ClusterEvent): string {
  const isLong = message.length > QUOTE_LENGTH_MAX;
  return isLong ? `"${message.slice(0, QUOTE_LENGTH_MAX)}..."` : `"${message}"`;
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
