/**
 * Tells a person of a repeated failure once, and once more when it ends. The end is the event that
 * resolves the failure, if the recipient gets that event. Otherwise it is a summary, which waits
 * until the failure has stayed away for a while.
 *
 * As in held-events.ts, summaries are events in the log, and a notifier that takes over rebuilds
 * this state by reading the log in order.
 *
 * Invariant: every repeat that is held back is counted in a later message.
 */
import {
  type ClusterEvent,
  EVENT_SEVERITIES,
  SINKS_DOCUMENT,
  type WallMs,
  eventPosition,
} from "@quorate/core";
import type { Alarm } from "./delivery-problem-events.ts";
import { subjectOf } from "./event-subject.ts";
import { ASK_AGAIN_MS, GRACE_MS, READING_MS } from "./held-events.ts";
import { type Position, comparePositions, positionFrom, positionOf } from "./outbox-position.ts";
import type { Route } from "./routing.ts";

/** The failures that the cluster retries, each with the events that end it. */
const ENDS: ReadonlyMap<string, readonly string[]> = new Map([
  [
    "resource.failed",
    ["resource.started", "resource.promoted", "resource.migrated", "resource.cleaned-up"],
  ],
  ["fencing.failed", ["fencing.succeeded", "fencing.confirmed", "node.joined", "node.removed"]],
  ["fencing.unfencing-failed", ["fencing.unfenced", "node.removed"]],
  ["transition.failed", ["transition.completed"]],
]);

/** A failed power-on is another failure than a failed power-off of the same node. */
const POWER_ON = ", power-on";
/** The values of `why` in a summary. */
const ENDED = "failure ended";
const UNENDED = "failure repeated";

/** A failure that returns within this time after its end has not ended. */
const SETTLE_MS = 60_000;
/**
 * A failure is a repeat only within this time after the previous one. If it has not ended by then,
 * the cluster has given up, and the repeats are reported.
 */
const REPEAT_MS = 600_000;
/** The repeats of a failure that is retried for ever are reported after this time. */
const REMINDER_MS = 3_600_000;
/**
 * A summary that is overdue by more than this when the log is read is not sent. Its events are from
 * before the recipient existed, or an earlier summary has left the outbox.
 */
const OVERDUE_MS = 3_600_000;
/** While this many failures are open, further ones are not held back. */
const OPEN_MAX = 2_000;
const QUOTE_LENGTH_MAX = 1_000;

interface Failure {
  /** The event that the recipient has got. */
  readonly first: ClusterEvent;
  /** The highest severity that the recipient has got for each failed operation, as a rank. */
  readonly told: Map<string, number>;
  last: ClusterEvent;
  /** The event that has ended the failure, unless it has returned since. */
  end: ClusterEvent | null;
  repeats: number;
  /** The number of repeats that a summary has counted. */
  reported: number;
  /** The time of the first repeat that no summary has counted. */
  unreportedAtMs: WallMs;
  /** The summary is not published before this time. */
  notBeforeMs: WallMs;
}

export class RepeatedFailures {
  readonly #open = new Map<string, Failure>();
  /** The failures that have repeats, and may need a summary. */
  readonly #repeated = new Set<Failure>();
  /** The recipient may not have existed up to this position, or may have had other filters. */
  #changedAt: Position;

  constructor(addedAt: Position) {
    this.#changedAt = addedAt;
  }

  /**
   * Processes an event that the recipient would get. Returns the event to deliver, or null if it is
   * held back. `mayHold` is false while a notifier that sends no such summaries may take over.
   */
  filter(event: ClusterEvent, nowMs: WallMs, mayHold: boolean): ClusterEvent | null {
    this.#noteChange(event);
    if (isFailureSummary(event)) return this.#onSummary(withResource(event));
    if (event.type === "fencing.started") return mayHold && this.#isRetry(event) ? null : event;
    if (!ENDS.has(event.type))
      return this.#endedBy(event).reduce((told, one) => this.#close(one, told), event);
    const key = keyOf(event.type, event);
    const failure = this.#open.get(key);
    const isKnown =
      failure !== undefined && isRepeat(failure, event) && this.#wasTold(failure, event);
    if (isKnown && mayHold && rankOf(event) <= (failure.told.get(taskOf(event)) ?? -1)) {
      if (failure.repeats === failure.reported) failure.unreportedAtMs = event.atMs;
      failure.repeats += 1;
      failure.last = event;
      failure.end = null;
      failure.notBeforeMs = nowMs + READING_MS;
      this.#repeated.add(failure);
      return null;
    }
    const told = failure === undefined ? event : this.#close(failure, event);
    this.#begin(key, event, isKnown ? failure.told : new Map());
    return told;
  }

  /** Processes an event that the recipient does not get. It may still end or renew a failure. */
  observe(event: ClusterEvent, nowMs: WallMs): void {
    this.#noteChange(event);
    const renewed = ENDS.has(event.type) ? this.#open.get(keyOf(event.type, event)) : undefined;
    if (renewed !== undefined && isRepeat(renewed, event)) renewed.end = null;
    for (const failure of this.#endedBy(event)) {
      failure.end ??= event;
      failure.notBeforeMs = Math.max(failure.notBeforeMs, nowMs + READING_MS);
    }
  }

  /**
   * Returns the summaries that are due. `startMs` is when this notifier began to read the log.
   */
  due(route: Route, nowMs: WallMs, startMs: WallMs): readonly Alarm[] {
    return [...this.#repeated].flatMap((failure) => {
      const dueMs = dueAtMs(failure);
      if (dueMs === null || nowMs < Math.max(dueMs, failure.notBeforeMs)) return [];
      if (dueMs < startMs - OVERDUE_MS) {
        failure.reported = failure.repeats;
        if (failure.end !== null) this.#forget(failure);
        return [];
      }
      failure.notBeforeMs = nowMs + ASK_AGAIN_MS;
      return [summaryOf(route, failure)];
    });
  }

  nextDueMs(): WallMs | null {
    let nextMs = Number.POSITIVE_INFINITY;
    for (const failure of this.#repeated) {
      const dueMs = dueAtMs(failure);
      if (dueMs !== null) nextMs = Math.min(nextMs, Math.max(dueMs, failure.notBeforeMs));
    }
    return Number.isFinite(nextMs) ? nextMs : null;
  }

  #noteChange(event: ClusterEvent): void {
    if (event.type !== "cluster.document-changed" || event.data["document"] !== SINKS_DOCUMENT)
      return;
    if (comparePositions(event, this.#changedAt) > 0) this.#changedAt = positionOf(event);
  }

  /** False for the first repeat after a change of the recipients. */
  #wasTold({ first }: Failure, repeat: ClusterEvent): boolean {
    const isAfterChange = (event: ClusterEvent): boolean =>
      comparePositions(event, this.#changedAt) > 0;
    return isAfterChange(first) || !isAfterChange(repeat);
  }

  #begin(key: string, event: ClusterEvent, told: Failure["told"]): void {
    if (this.#open.size >= OPEN_MAX) {
      const spare = this.#open.values().find(({ repeats, reported }) => repeats === reported);
      if (spare === undefined) return;
      this.#forget(spare);
    }
    const counts = { repeats: 0, reported: 0, unreportedAtMs: 0, notBeforeMs: 0 };
    told.set(taskOf(event), rankOf(event));
    this.#open.set(key, { first: event, told, last: event, end: null, ...counts });
  }

  /** Returns `event` with the count of the failure's repeats, which then needs no summary. */
  #close(failure: Failure, event: ClusterEvent): ClusterEvent {
    this.#forget(failure);
    if (failure.repeats === 0) return event;
    return { ...event, message: `${event.message} (after ${countOf(failure)})` };
  }

  #forget(failure: Failure): void {
    this.#open.delete(keyOf(failure.first.type, failure.first));
    this.#repeated.delete(failure);
  }

  #endedBy(event: ClusterEvent): readonly Failure[] {
    if (this.#open.size === 0) return [];
    const types = [...ENDS].flatMap(([type, ends]) => (ends.includes(event.type) ? type : []));
    const keys = types.map((type) => keyOf(type, event));
    if (event.type === "node.joined") keys.push(keyOf("fencing.failed", event) + POWER_ON);
    return keys.flatMap((key) => this.#open.get(key) ?? []);
  }

  /** The attempt's result is counted, or ends the failure. */
  #isRetry(started: ClusterEvent): boolean {
    const failure = this.#open.get(keyOf("fencing.failed", started));
    return failure?.end === null && isRepeat(failure, started);
  }

  /** Returns null for the summary of an end if the failure has returned in the meantime. */
  #onSummary(summary: ClusterEvent): ClusterEvent | null {
    const { why, period = "", last = "", count } = summary.data;
    const failure = this.#open.get(period);
    if (failure === undefined) return summary;
    const position = positionFrom(last);
    if (why === ENDED) {
      if (comparePositions(failure.last, position) > 0) return null;
      this.#forget(failure);
    } else if (comparePositions(failure.last, position) <= 0) failure.reported = failure.repeats;
    else if (comparePositions(failure.first, position) <= 0) {
      failure.reported = Math.min(Number(count), failure.repeats - 1);
      failure.unreportedAtMs = summary.atMs;
    }
    return summary;
  }
}

export function isFailureSummary({ type, data }: ClusterEvent): boolean {
  return type === "notifier.summary" && [ENDED, UNENDED].includes(data["why"] ?? "");
}

/** The log has no resource for the notifier's own events. Lists and silences need it. */
function withResource(summary: ClusterEvent): ClusterEvent {
  const [kind, resource = null] = subjectOf(summary).split(" ");
  return kind === "resource" ? { ...summary, resource } : summary;
}

function keyOf(type: string, event: ClusterEvent): string {
  const isPowerOn = type === "fencing.failed" && event.data["action"] === "on";
  return `${type} of ${subjectOf(event)}${isPowerOn ? POWER_ON : ""}`;
}

function isRepeat({ last, end }: Failure, { atMs }: ClusterEvent): boolean {
  if (end !== null && Math.abs(atMs - end.atMs) >= SETTLE_MS) return false;
  return Math.abs(atMs - last.atMs) < REPEAT_MS;
}

/** The operation of a resource that failed. Other failures have none. */
function taskOf({ data }: ClusterEvent): string {
  return data["task"] ?? "";
}

function rankOf({ severity }: ClusterEvent): number {
  return EVENT_SEVERITIES.indexOf(severity);
}

function dueAtMs({ last, end, repeats, reported, unreportedAtMs }: Failure): WallMs | null {
  if (end !== null) return end.atMs + SETTLE_MS + GRACE_MS;
  if (repeats === reported) return null;
  return Math.min(last.atMs + REPEAT_MS + GRACE_MS, unreportedAtMs + REMINDER_MS);
}

function countOf({ first, repeats }: Failure): string {
  const time = new Date(first.atMs).toISOString().replace(/T(.{8}).*/, " $1 UTC");
  return `${repeats + 1} x ${first.type} since ${time}`;
}

function summaryOf({ name, sink = name }: Route, failure: Failure): Alarm {
  const { first, last, end, repeats } = failure;
  const quote = ({ message }: ClusterEvent): string => message.slice(0, QUOTE_LENGTH_MAX);
  return {
    type: "notifier.summary",
    severity: end === null ? last.severity : "info",
    message:
      end === null
        ? `${countOf(failure)}. The last one: ${quote(last)}`
        : `Resolved after ${countOf(failure)}: ${quote(end)}`,
    data: {
      sink,
      recipient: name,
      why: end === null ? UNENDED : ENDED,
      count: String(repeats),
      from: new Date(first.atMs).toISOString(),
      to: new Date(last.atMs).toISOString(),
      events: `${repeats} x ${last.type}: ${quote(last)}`,
      period: keyOf(first.type, first),
      last: eventPosition(last),
    },
  };
}
