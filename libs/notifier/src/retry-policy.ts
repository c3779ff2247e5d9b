/**
 * What follows when an event was not delivered. Pure.
 *
 * One event that a recipient does not take must not keep others from it, and a recipient that takes
 * nothing must not use up all events. Whether it is the event or the recipient shows when another
 * event is tried right after it.
 *
 * Source: RFC 5321, 4.2.1 (what is refused for good is not sent again); Standard Webhooks 1.0,
 * "Delivery success and failure" (Retry-After, 410).
 */
import type { DeliveryOutcome } from "./sink.ts";

export type Failure = Extract<
  DeliveryOutcome,
  { readonly kind: "failed" | "misconfigured" | "refused" | "gone" }
>;

export interface RetryLimits {
  /** Pause after the first failure of an event; doubled after each further one, up to `max`. */
  readonly retryMs: { readonly first: number; readonly max: number };
  /** Tries after which an event is given up that was not refused; null: never. */
  readonly deadLetterAfter: number | null;
}

export interface SoFar {
  /** Tries of this event, with the one that is judged. */
  readonly tries: number;
  /** Later events that the recipient took since it was first tried. */
  readonly overtaken: number;
  /** Events that were refused and given up since the recipient last took one. */
  readonly refused: number;
}

export type Verdict =
  | {
      readonly kind: "again";
      readonly waitMs: number;
      /** With a new event it is tried again so soon. */
      readonly newsWaitMs: number;
      /** The next event is tried right now. */
      readonly mayOvertake: boolean;
    }
  | { readonly kind: "deadLetter" }
  /** No more events for this recipient. */
  | { readonly kind: "end" };

/** Events that may be refused in a row before it looks as if everything were. */
export const REFUSED_MAX = 2;

/** About a minute of tries. */
const OVERTAKEN_AFTER = 8;
const OVERTAKEN_MAX = 3;
/** Thousands of wrong logins a day would lock an account. */
const SLOW_MS_MAX = 3_600_000;
/** A date far ahead must not silence a recipient for ever. */
const RETRY_AFTER_MS_MAX = 86_400_000;

export function verdictOn(failure: Failure, soFar: SoFar, limits: RetryLimits): Verdict {
  if (failure.kind === "gone") return { kind: "end" };
  if (isGivenUp(failure, soFar, limits)) return { kind: "deadLetter" };
  const { retryMs } = limits;
  const { tries, overtaken } = soFar;
  const isLate = tries >= OVERTAKEN_AFTER;
  if (failure.kind === "failed") {
    const asked = Math.min(failure.retryAfterMs ?? 0, RETRY_AFTER_MS_MAX);
    const waitMs = Math.max(doubled(retryMs, tries - 1), asked);
    const mayOvertake = isLate && failure.isOfEvent === true;
    return { kind: "again", waitMs, newsWaitMs: overtaken > 0 ? 0 : waitMs, mayOvertake };
  }
  const waitMs = doubled({ ...retryMs, max: Math.max(retryMs.max, SLOW_MS_MAX) }, tries - 1);
  const newsWaitMs = overtaken > 0 ? 0 : Math.min(waitMs, retryMs.max);
  const mayOvertake = isLate || failure.kind === "refused";
  return { kind: "again", waitMs, newsWaitMs, mayOvertake };
}

function isGivenUp(
  { kind }: Failure,
  { tries, overtaken, refused }: SoFar,
  { deadLetterAfter }: RetryLimits,
): boolean {
  if (kind === "refused" && (refused < REFUSED_MAX || overtaken > 0)) return true;
  return overtaken >= OVERTAKEN_MAX || (deadLetterAfter !== null && tries >= deadLetterAfter);
}

function doubled({ first, max }: RetryLimits["retryMs"], times: number): number {
  return Math.min(max, first * 2 ** Math.min(times, 30));
}
