/**
 * Decides what happens after a failed delivery.
 *
 * One rejected event must not block the others, and a recipient that rejects everything must not
 * turn all events into dead letters. Trying the next event shows whether the event or the recipient
 * is at fault.
 *
 * Source: RFC 5321, 4.2.1 (do not retry after a permanent failure); Standard Webhooks 1.0,
 * "Delivery success and failure" (Retry-After, 410).
 */
import type { DeliveryOutcome } from "./sink.ts";

export type Failure = Extract<
  DeliveryOutcome,
  { readonly kind: "failed" | "misconfigured" | "refused" | "gone" }
>;

export interface RetryLimits {
  /** Delay after an event's first failure. It doubles after each further failure, up to `max`. */
  readonly retryMs: { readonly first: number; readonly max: number };
  /** Number of failed attempts after which an event is dead-lettered. Null means no limit. */
  readonly deadLetterAfter: number | null;
}

export interface AttemptHistory {
  /** Attempts for this event, including the one that just failed. */
  readonly tries: number;
  /** Number of later events that the recipient accepted since this event was first tried. */
  readonly overtaken: number;
  /** Number of events refused and dead-lettered since the last successful delivery. */
  readonly refused: number;
}

export type Verdict =
  | {
      readonly kind: "again";
      readonly waitMs: number;
      /** The retry delay that replaces `waitMs` if a new event arrives. */
      readonly waitOnNewEventMs: number;
      /** True if the next queued event should be tried immediately. */
      readonly mayOvertake: boolean;
    }
  | { readonly kind: "deadLetter" }
  /** Stop delivering to this recipient. */
  | { readonly kind: "end" };

/** After this many consecutive refusals, the recipient is assumed to refuse everything. */
export const REFUSED_MAX = 2;

/**
 * After this many failed attempts to deliver an event (about a minute), a later event may be tried
 * ahead of the failing event.
 */
const OVERTAKEN_AFTER = 8;
const OVERTAKEN_MAX = 3;
/**
 * Maximum backoff for misconfigurations and refusals. Frequent failed logins could lock an account.
 */
const SLOW_MS_MAX = 3_600_000;
/** Caps Retry-After, so that a date far in the future cannot suspend delivery indefinitely. */
const RETRY_AFTER_MS_MAX = 86_400_000;

export function verdictOn(failure: Failure, soFar: AttemptHistory, limits: RetryLimits): Verdict {
  if (failure.kind === "gone") return { kind: "end" };
  if (isGivenUp(failure, soFar, limits)) return { kind: "deadLetter" };
  const { retryMs } = limits;
  const { tries, overtaken } = soFar;
  const isLate = tries >= OVERTAKEN_AFTER;
  if (failure.kind === "failed") {
    const asked = Math.min(failure.retryAfterMs ?? 0, RETRY_AFTER_MS_MAX);
    const waitMs = Math.max(doubled(retryMs, tries - 1), asked);
    const mayOvertake = isLate && failure.isOfEvent === true;
    return { kind: "again", waitMs, waitOnNewEventMs: overtaken > 0 ? 0 : waitMs, mayOvertake };
  }
  const waitMs = doubled({ ...retryMs, max: Math.max(retryMs.max, SLOW_MS_MAX) }, tries - 1);
  const waitOnNewEventMs = overtaken > 0 ? 0 : Math.min(waitMs, retryMs.max);
  const mayOvertake = isLate || failure.kind === "refused";
  return { kind: "again", waitMs, waitOnNewEventMs, mayOvertake };
}

function isGivenUp(
  { kind }: Failure,
  { tries, overtaken, refused }: AttemptHistory,
  { deadLetterAfter }: RetryLimits,
): boolean {
  if (kind === "refused" && (refused < REFUSED_MAX || overtaken > 0)) return true;
  return overtaken >= OVERTAKEN_MAX || (deadLetterAfter !== null && tries >= deadLetterAfter);
}

function doubled({ first, max }: RetryLimits["retryMs"], times: number): number {
  return Math.min(max, first * 2 ** Math.min(times, 30));
}
