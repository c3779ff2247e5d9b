/**
 * The events that wait for one recipient, and the choice of its next message. That is the oldest
 * event, unless a warning overtakes a backlog of `info`, or the event waits for a list.
 *
 * Invariant: `next` never returns an event before an earlier one about the same subject.
 */
import { type ClusterEvent, type MonotonicMs, compareEvents, eventPosition } from "@quorate/core";
import { LISTED_EVENTS_MAX, LIST_LENGTH_MAX, ListText } from "./event-list.ts";
import { subjectOf } from "./event-subject.ts";
import type { Position } from "./outbox-position.ts";

export interface Queued {
  readonly event: ClusterEvent;
  /** The outbox position just before the event. The cursor stays there while it waits. */
  readonly after: Position;
  /** When the event's list is due, or null if it gets a message of its own. `push` may lower it. */
  listAtMs: MonotonicMs | null;
}

/** The events of one message, in the order of the log. Only a list has several. */
export type Message = readonly [Queued, ...Queued[]];

/** Up to this many `info` events are no backlog, so a failover is normally told in order. */
const BACKLOG_MIN = 20;
/** A warning that waits for more events of its own subject does not delay the other warnings. */
const PREDECESSORS_MAX = 20;

export class DeliveryQueue {
  /** By position. This and the other collections are in the order of the log. */
  readonly #all = new Map<string, Queued>();
  readonly #bySubject = new Map<string, Queued[]>();
  /** The events that get a message of their own. */
  #single = new Set<Queued>();
  readonly #listed = new Set<Queued>();
  /** The events above `info`. */
  readonly #serious = new Set<Queued>();
  #singleInfos = 0;
  /** When the newest list is due. */
  #lastListAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;

  get length(): number {
    return this.#all.size;
  }

  get oldest(): Queued | undefined {
    return this.#all.values().next().value;
  }

  get hasSerious(): boolean {
    return this.#serious.size > 0;
  }

  /** When `next` has a message: 0 for at once, or null if the queue is empty. */
  get dueAtMs(): MonotonicMs | null {
    if (this.#single.size > 0) return 0;
    return this.#listed.values().next().value?.listAtMs ?? null;
  }

  values(): IteratorObject<Queued> {
    return this.#all.values();
  }

  /** Returns the queued event that has the position of `event`. */
  find(event: ClusterEvent): ClusterEvent | undefined {
    return this.#all.get(eventPosition(event))?.event;
  }

  push(queued: Queued): void {
    const { event, listAtMs } = queued;
    if (listAtMs !== null) this.#hurryLists(listAtMs);
    this.#all.set(eventPosition(event), queued);
    this.#bySubject.getOrInsert(subjectOf(event), []).push(queued);
    (listAtMs === null ? this.#single : this.#listed).add(queued);
    if (event.severity !== "info") this.#serious.add(queued);
    else if (listAtMs === null) this.#singleInfos += 1;
  }

  remove(message: readonly Queued[]): void {
    for (const queued of message) {
      const { event } = queued;
      if (!this.#all.delete(eventPosition(event))) continue;
      const related = this.#relatedTo(queued);
      if (related[0] === queued) related.shift();
      else related.splice(related.indexOf(queued), 1);
      if (related.length === 0) this.#bySubject.delete(subjectOf(event));
      if (this.#single.delete(queued) && event.severity === "info") this.#singleInfos -= 1;
      this.#listed.delete(queued);
      this.#serious.delete(queued);
    }
  }

  /** Gives each event of a list a message of its own. */
  split(list: Message): void {
    for (const queued of list) {
      if (this.#listed.delete(queued) && queued.event.severity === "info") this.#singleInfos += 1;
    }
    this.#single = new Set(this.#all.values().filter((queued) => !this.#listed.has(queued)));
  }

  /** Returns the message to deliver now, or null if none is due. */
  next(nowMs: MonotonicMs, { overtakes }: { readonly overtakes: boolean }): Message | null {
    const hasBacklog = overtakes && this.#singleInfos > BACKLOG_MIN;
    const wanted = (hasBacklog ? this.#mostUrgent(nowMs) : undefined) ?? this.#oldestDue(nowMs);
    if (wanted === undefined) return null;
    const message = this.#messageFor(wanted, nowMs);
    // A flood fills many lists, which are due together
    const critical = overtakes && message.length > 1 ? this.#firstCritical(nowMs) : undefined;
    if (critical === undefined || message.includes(critical)) return message;
    return this.#messageFor(critical, nowMs);
  }

  /** Makes the listed events due no later than `atMs`, so that they stay in order. */
  #hurryLists(atMs: MonotonicMs): void {
    if (atMs < this.#lastListAtMs)
      for (const queued of this.#listed) queued.listAtMs = Math.min(queued.listAtMs ?? atMs, atMs);
    this.#lastListAtMs = atMs;
  }

  /** Returns the message with the oldest event about the subject of `wanted`. */
  #messageFor(wanted: Queued, nowMs: MonotonicMs): Message {
    const [first = wanted] = this.#relatedTo(wanted);
    return this.#single.has(first) ? [first] : this.#listWith(first, nowMs);
  }

  #firstCritical(nowMs: MonotonicMs): Queued | undefined {
    return this.#serious
      .values()
      .find((queued) => queued.event.severity === "critical" && this.#isDue(queued, nowMs));
  }

  #oldestDue(nowMs: MonotonicMs): Queued | undefined {
    const { oldest } = this;
    if (oldest !== undefined && this.#isDue(oldest, nowMs)) return oldest;
    return this.#single.values().next().value;
  }

  #mostUrgent(nowMs: MonotonicMs): Queued | undefined {
    let blocked: Queued | undefined;
    for (const queued of this.#serious) {
      if (!this.#isDue(queued, nowMs)) continue;
      const limit = this.#relatedTo(queued)[PREDECESSORS_MAX];
      if (limit === undefined || compareEvents(queued.event, limit.event) <= 0) return queued;
      blocked ??= queued;
    }
    return blocked;
  }

  /** Returns a list of `first` and the later events that are due with it. */
  #listWith(first: Queued, nowMs: MonotonicMs): Message {
    const untilMs = Math.max(nowMs, first.listAtMs ?? 0);
    const list: [Queued, ...Queued[]] = [first];
    const counts = new Map([[subjectOf(first.event), 1]]);
    const text = new ListText();
    text.add(first.event);
    for (const queued of this.#listed) {
      if (!this.#isDue(queued, untilMs) || list.length >= LISTED_EVENTS_MAX) break;
      const subject = subjectOf(queued.event);
      const count = counts.get(subject) ?? 0;
      const isInOrder = this.#relatedTo(queued)[count] === queued;
      if (!isInOrder || compareEvents(queued.event, first.event) < 0) continue;
      text.add(queued.event);
      if (text.length > LIST_LENGTH_MAX) break;
      counts.set(subject, count + 1);
      list.push(queued);
    }
    return list;
  }

  #isDue(queued: Queued, nowMs: MonotonicMs): boolean {
    return this.#single.has(queued) || (queued.listAtMs ?? 0) <= nowMs;
  }

  #relatedTo({ event }: Queued): Queued[] {
    return this.#bySubject.get(subjectOf(event)) ?? [];
  }
}
