/** What the answer of a web server means for an event. Pure. Source: RFC 9110, 15; RFC 6585. */
import type { DeliveryOutcome } from "@quorate/notifier";

/** Of the 4xx, those that are about what was sent. */
const OF_CONTENT: readonly number[] = [400, 409, 413, 414, 415, 422, 431];
/** Of the 4xx, those that time may mend: time-out, too early, too many. */
const FOR_NOW: readonly number[] = [408, 425, 429];

const GONE = 410;

export interface Answer {
  readonly status: number;
  /** As the header has it: seconds or a date. */
  readonly retryAfter: string | null;
  /** The header `Date`: the server's clock, rounded down to a second. */
  readonly date?: string | undefined;
  /** First words of the body; empty: none that help. */
  readonly said?: string;
}

export function isAccepted({ status }: Pick<Answer, "status">): boolean {
  return status >= 200 && status < 300;
}

/** `wallMs`: when it came. */
export function httpOutcome(
  { status, retryAfter, said = "" }: Answer,
  wallMs: number,
): DeliveryOutcome {
  if (isAccepted({ status })) return { kind: "delivered" };
  const reason = `answered with ${status}${said === "" ? "" : `: ${said}`}`;
  if (status === GONE) return { kind: "gone", reason };
  if (OF_CONTENT.includes(status)) return { kind: "refused", reason };
  if (status < 500 && !FOR_NOW.includes(status)) return { kind: "misconfigured", reason };
  const retryAfterMs = waitMs(retryAfter, wallMs);
  if (retryAfterMs > 0) return { kind: "failed", reason, retryAfterMs };
  return status < 500 ? { kind: "failed", reason } : { kind: "failed", reason, isOfEvent: true };
}

/** 0: nothing that could be understood. */
function waitMs(retryAfter: string | null, wallMs: number): number {
  if (retryAfter === null) return 0;
  if (/^\d+$/.test(retryAfter)) return Number(retryAfter) * 1_000;
  return Math.max(0, Date.parse(retryAfter) - wallMs) || 0;
}
