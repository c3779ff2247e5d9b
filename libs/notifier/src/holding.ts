/**
 * Which events a recipient gets at once, and which together with others as one summary: those of
 * quiet hours, of a silence, and of a storm. Pure.
 *
 * A summary is an event as all others, which the log keeps and which is delivered as they are. So
 * what is held follows from the events of the log, read in order: whoever delivers next reads them
 * again, and knows what is still to be told.
 *
 * Invariant: an event that a recipient asks for is delivered, or stands in a summary that is.
 */
import {
  type ClusterEvent,
  EVENT_SEVERITIES,
  type EventSeverity,
  type WallMs,
} from "@quorate/core";
import type { Alarm } from "./alarm.ts";
import { positionFrom } from "./position.ts";
import type { Limit } from "./hold-rules.ts";
import { quietUntil } from "./quiet-hours.ts";
import type { Route } from "./routing.ts";
import { type Silence, silenceOf } from "./silence.ts";
import { Gathered, type HoldReason } from "./summary.ts";

interface Held {
  readonly why: HoldReason;
  readonly untilMs: WallMs;
  readonly gathered: Gathered;
  /** When this instance read the first of them. */
  readonly readAtMs: WallMs;
  /** When a summary was last asked for. */
  askedAtMs: WallMs;
}

/** By name, which a summary repeats: all events of a period come together. */
type Period = Pick<Held, "why" | "untilMs"> & { readonly name: string };

/** What happened just before the end is committed after it. */
const GRACE_MS = 2_000;
/** Whoever begins to deliver reads events first, and then that they were told. */
const READING_MS = 5_000;
/** Without quorum no summary can be written. */
const ASK_AGAIN_MS = 30_000;
/** Numbers of events that are remembered. */
const COUNTS_MAX = 10_000;

export class Holding {
  #route: Route;
  #silences: readonly Silence[];
  readonly #held = new Map<string, Held>();
  readonly #counts = new Map<string, number>();

  constructor(route: Route, silences: readonly Silence[]) {
    this.#route = route;
    this.#silences = silences;
  }

  useRoute(route: Route): void {
    this.#route = route;
  }

  /** Some of them may have ended early. */
  useSilences(silences: readonly Silence[]): void {
    this.#silences = silences;
  }

  /** Takes the next event that the recipient asks for. True: it is held, and needs no delivery. */
  holds(event: ClusterEvent, nowMs: WallMs): boolean {
    const found = this.#periodOf(event);
    if (found === null) return false;
    const { name, why, untilMs } = found;
    const fresh = { gathered: new Gathered(), readAtMs: nowMs, askedAtMs: 0 };
    const held = this.#held.get(name) ?? { why, untilMs, ...fresh };
    held.gathered.add(event);
    this.#held.set(name, held);
    return true;
  }

  /** A summary for this recipient stands in the log. */
  told({ data }: ClusterEvent): void {
    const name = data["period"] ?? "";
    const isTold = this.#held.get(name)?.gathered.isWithin(positionFrom(data["last"] ?? ""));
    if (isTold === true) this.#held.delete(name);
  }

  /** Summaries that are due. */
  due(nowMs: WallMs): readonly Alarm[] {
    return [...this.#held].flatMap(([name, held]) => {
      if (nowMs < this.#dueAtMs(name, held)) return [];
      return [this.#summary(name, held, nowMs)];
    });
  }

  /** All summaries, due or not: whoever delivers next may have other rules. */
  flush(nowMs: WallMs): readonly Alarm[] {
    return [...this.#held].map(([name, held]) => this.#summary(name, held, nowMs));
  }

  nextDueMs(): WallMs | null {
    const times = [...this.#held].map(([name, held]) => this.#dueAtMs(name, held));
    return times.length === 0 ? null : Math.min(...times);
  }

  #summary(name: string, held: Held, nowMs: WallMs): Alarm {
    held.askedAtMs = nowMs;
    return held.gathered.alarm(this.#route, held.why, name);
  }

  #dueAtMs(name: string, { why, untilMs, readAtMs, askedAtMs }: Held): WallMs {
    const silence = this.#silences.find(({ id }) => name === silenceName(id));
    const endMs = why === "silence" ? (silence?.untilMs ?? 0) : untilMs;
    const againMs = askedAtMs === 0 ? 0 : askedAtMs + ASK_AGAIN_MS;
    return Math.max(endMs + GRACE_MS, readAtMs + READING_MS, againMs);
  }

  #periodOf(event: ClusterEvent): Period | null {
    const silence = silenceOf(this.#silences, this.#route, event);
    if (silence !== null) {
      return { why: "silence", untilMs: silence.untilMs, name: silenceName(silence.id) };
    }
    const { type, severity, node, resource, atMs } = event;
    const { quietBelow = "critical", limit, repeats } = this.#route.hold ?? {};
    const quietMs = isBelow(severity, quietBelow) ? this.#quietUntil(atMs) : null;
    if (quietMs !== null) return period("quiet hours", quietMs);
    const repeatedMs = this.#overUntil(repeats, `${type} ${node} ${resource}`, atMs);
    if (repeatedMs !== null) return period("repeats", repeatedMs);
    if (!isBelow(severity, "critical")) return null;
    const limitedMs = this.#overUntil(limit, "all", atMs);
    return limitedMs === null ? null : period("limit", limitedMs);
  }

  #quietUntil(atMs: WallMs): WallMs | null {
    const { quiet, localTime } = this.#route.hold ?? {};
    if (quiet === undefined || localTime === undefined) return null;
    return quietUntil(quiet, localTime, atMs);
  }

  /** Periods begin at fixed times, so that everybody who reads the same events counts the same. */
  #overUntil(limit: Limit | undefined, subject: string, atMs: WallMs): WallMs | null {
    if (limit === undefined) return null;
    const { events, periodMs } = limit;
    const endMs = (Math.floor(atMs / periodMs) + 1) * periodMs;
    const key = `${endMs} ${subject}`;
    const count = (this.#counts.get(key) ?? 0) + 1;
    this.#counts.delete(key); // the newest stand last
    this.#counts.set(key, count);
    const [oldest] = this.#counts.keys();
    if (this.#counts.size > COUNTS_MAX && oldest !== undefined) this.#counts.delete(oldest);
    return count > events ? endMs : null;
  }
}

function period(why: HoldReason, untilMs: WallMs): Period {
  return { why, untilMs, name: `${why} until ${new Date(untilMs).toISOString()}` };
}

function silenceName(id: string): string {
  return `silence ${id}`;
}

function isBelow(severity: EventSeverity, limit: EventSeverity): boolean {
  return EVENT_SEVERITIES.indexOf(severity) < EVENT_SEVERITIES.indexOf(limit);
}
