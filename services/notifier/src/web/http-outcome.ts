/** Maps an HTTP response to a delivery outcome. Source: RFC 9110, 15; RFC 6585. */
import type { DeliveryOutcome } from "@quorate/notifier";

/** The 4xx statuses that reject the request's content. */
const CONTENT_ERRORS: readonly number[] = [400, 409, 413, 414, 415, 422, 431];
/** The temporary 4xx statuses: Request Timeout, Too Early and Too Many Requests. */
const TEMPORARY_ERRORS: readonly number[] = [408, 425, 429];

const GONE = 410;

export interface Answer {
  readonly status: number;
  /** The raw Retry-After header, in seconds or as a date. */
  readonly retryAfter: string | null;
  /** The `Date` header, which gives the server's time rounded down to a second. */
  readonly date?: string | undefined;
  /** The start of the response body, or empty if it is not useful. */
  readonly bodyExcerpt?: string;
}

export function isAccepted({ status }: Pick<Answer, "status">): boolean {
  return status >= 200 && status < 300;
}

/** `wallMs` is when the response arrived. */
export function httpOutcome(
  { status, retryAfter, bodyExcerpt = "" }: Answer,
  wallMs: number,
): DeliveryOutcome {
  if (isAccepted({ status })) return { kind: "delivered" };
  const reason = `answered with ${status}${bodyExcerpt === "" ? "" : `: ${bodyExcerpt}`}`;
  if (status === GONE) return { kind: "gone", reason };
  if (CONTENT_ERRORS.includes(status)) return { kind: "refused", reason };
  if (status < 500 && !TEMPORARY_ERRORS.includes(status)) return { kind: "misconfigured", reason };
  const retryAfterMs = waitMs(retryAfter, wallMs);
  if (retryAfterMs > 0) return { kind: "failed", reason, retryAfterMs };
  return { kind: "failed", reason, ...(status < 500 ? { isAnswer: true } : { isOfEvent: true }) };
}

/** Returns the Retry-After delay, or 0 if the header is missing or invalid. */
function waitMs(retryAfter: string | null, wallMs: number): number {
  if (retryAfter === null) return 0;
  if (/^\d+$/.test(retryAfter)) return Number(retryAfter) * 1_000;
  return Math.max(0, Date.parse(retryAfter) - wallMs) || 0;
}
