/**
 * Builds a summary event from held events: counts per kind, the time span and the highest severity.
 */
import {
  type ClusterEvent,
  EVENT_SEVERITIES,
  type EventSeverity,
  type WallMs,
  eventPosition,
} from "@quorate/core";
import type { Alarm } from "./delivery-problem-events.ts";
import { type Position, comparePositions, positionOf } from "./outbox-position.ts";
import type { Route } from "./routing.ts";

export type HoldReason = "quiet hours" | "silence" | "limit" | "repeats";

interface Line {
  count: number;
  /** The message of the latest event of this kind. */
  message: string;
}

const REASON_TEXT: Readonly<Record<HoldReason, string>> = {
  "quiet hours": "in quiet hours",
  silence: "during a silence",
  limit: "over the rate limit",
  repeats: "held as repeats",
};
/** Maximum number of event kinds listed with a message. Further kinds are only counted. */
const LINES_MAX = 20;
const MESSAGE_MAX = 200;
const NAMED_MAX = 3;

export class SummaryBuilder {
  readonly #lines = new Map<string, Line>();
  #count = 0;
  #others = 0;
  #severity: EventSeverity = "info";
  #firstAtMs: WallMs = 0;
  #lastAtMs: WallMs = 0;
  #last: Position | null = null;

  add(event: ClusterEvent): void {
    const { type, node, resource, severity, atMs, message } = event;
    if (this.#count === 0) this.#firstAtMs = atMs;
    this.#count += 1;
    this.#lastAtMs = atMs;
    this.#last = positionOf(event);
    if (rank(severity) > rank(this.#severity)) this.#severity = severity;
    const about = [node, resource].filter((one) => one !== null).join(" ");
    const key = about === "" ? type : `${type} (${about})`;
    const line = this.#lines.get(key);
    const text = message.slice(0, MESSAGE_MAX);
    if (line !== undefined) Object.assign(line, { count: line.count + 1, message: text });
    else if (this.#lines.size < LINES_MAX) this.#lines.set(key, { count: 1, message: text });
    else this.#others += 1;
  }

  /** True if no collected event comes after the given log position. */
  isWithin(position: Position): boolean {
    return this.#last === null || comparePositions(this.#last, position) <= 0;
  }

  alarm({ name, sink = name }: Route, why: HoldReason, period: string): Alarm {
    const kinds = [...this.#lines].toSorted(([, a], [, b]) => b.count - a.count);
    const named = kinds.slice(0, NAMED_MAX).map(([key, { count }]) => `${count} x ${key}`);
    const more = kinds.length > NAMED_MAX || this.#others > 0 ? ", and others" : "";
    const lines = kinds.map(([key, { count, message }]) => `${count} x ${key}: ${message}`);
    const rest = this.#others === 0 ? [] : [`and ${this.#others} others`];
    const events = this.#count === 1 ? "1 event" : `${this.#count} events`;
    return {
      type: "notifier.summary",
      severity: this.#severity,
      message: `${events} ${REASON_TEXT[why]}: ${named.join(", ")}${more}`,
      data: {
        sink,
        recipient: name,
        why,
        count: String(this.#count),
        from: new Date(this.#firstAtMs).toISOString(),
        to: new Date(this.#lastAtMs).toISOString(),
        events: [...lines, ...rest].join("\n"),
        period,
        last: this.#last === null ? "" : eventPosition(this.#last),
      },
    };
  }
}

function rank(severity: EventSeverity): number {
  return EVENT_SEVERITIES.indexOf(severity);
}
