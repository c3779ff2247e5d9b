/**
 * Holds back a recipient's events during quiet hours, silences and event storms, and reports them
 * later in a summary.
 *
 * A summary is an ordinary event in the log. A notifier that takes over can therefore rebuild the
 * set of held events by reading the log in order.
 *
 * Invariant: every event that matches the recipient's filters is either delivered or counted in a
 * delivered summary.
 */
import {
  type ClusterEvent,
  EVENT_SEVERITIES,
  type EventSeverity,
  type WallMs,
} from "@quorate/core";
import type { Alarm } from "./delivery-problem-events.ts";
import { positionFrom } from "./outbox-position.ts";
import type { Limit } from "./hold-rules.ts";
import { quietUntil } from "./quiet-hours.ts";
import type { Route } from "./routing.ts";
import { type Silence, silenceOf } from "./silence.ts";
import { SummaryBuilder, type HoldReason } from "./summarize-held-events.ts";

interface Held {
  readonly why: HoldReason;
  readonly untilMs: WallMs;
  readonly gathered: SummaryBuilder;
  /** When this notifier read the first of the held events. */
  readonly readAtMs: WallMs;
  /** When this notifier last tried to publish the summary. */
  askedAtMs: WallMs;
}

/**
 * A period in which events are held for one summary. The summary event carries the period's name.
 */
type Period = Pick<Held, "why" | "untilMs"> & { readonly name: string };

/**
 * Extra wait between the end of a hold period (such as quiet hours) and its summary, because the
 * period's last events may be committed slightly later.
 */
export const GRACE_MS = 2_000;
/**
 * Minimum time between reading the first held event and publishing its summary. A notifier that has
 * just taken over needs this time to read on in the log, which may already contain the previous
 * notifier's summary.
 */
export const READING_MS = 5_000;
/** Retry interval for publishing a summary, which fails while there is no quorum. */
export const ASK_AGAIN_MS = 30_000;
/** Maximum number of rate-limit counters kept. */
const COUNTS_MAX = 10_000;

export class HeldEvents {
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

  /** Replaces the list of silences. A silence may have an earlier end time in the new list. */
  useSilences(silences: readonly Silence[]): void {
    this.#silences = silences;
  }

  /**
   * Processes the next event that matches the recipient's filters. Returns true if the event is
   * held back for a summary and must not be delivered.
   */
  holds(event: ClusterEvent, nowMs: WallMs): boolean {
    const found = this.#periodOf(event);
    if (found === null) return false;
    const { name, why, untilMs } = found;
    const fresh = { gathered: new SummaryBuilder(), readAtMs: nowMs, askedAtMs: 0 };
    const held = this.#held.get(name) ?? { why, untilMs, ...fresh };
    held.gathered.add(event);
    this.#held.set(name, held);
    return true;
  }

  /** Drops the held events that a summary in the log already covers. */
  onSummary({ data }: ClusterEvent): void {
    const name = data["period"] ?? "";
    const isCovered = this.#held.get(name)?.gathered.isWithin(positionFrom(data["last"] ?? ""));
    if (isCovered === true) this.#held.delete(name);
  }

  /** Returns the summaries that are due. */
  due(nowMs: WallMs): readonly Alarm[] {
    return [...this.#held].flatMap(([name, held]) => {
      if (nowMs < this.#dueAtMs(name, held)) return [];
      return [this.#summary(name, held, nowMs)];
    });
  }

  /**
   * Returns the summaries of all held events, even if not yet due, because the next notifier may
   * have different rules.
   */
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

  /**
   * Counts an event against a rate limit. Returns the end of the limit's current period if the
   * limit is exceeded, otherwise null. Periods start at fixed times, so that every notifier gets
   * the same counts.
   */
  #overUntil(limit: Limit | undefined, subject: string, atMs: WallMs): WallMs | null {
    if (limit === undefined) return null;
    const { events, periodMs } = limit;
    const endMs = (Math.floor(atMs / periodMs) + 1) * periodMs;
    const key = `${endMs} ${subject}`;
    const count = (this.#counts.get(key) ?? 0) + 1;
    this.#counts.delete(key); // re-insert, to keep the map in least-recently-used order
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
