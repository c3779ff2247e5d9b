/**
 * What it means for an event that a mail server did not take a mail. Pure. Source: RFC 5321, 4.2.1:
 * 4yz is for now, 5yz for good. What is refused for good is the event, if it is refused because of
 * the mail itself; else no event gets through.
 */
import type { DeliveryOutcome } from "@quorate/notifier";

export interface SmtpError {
  /** Of nodemailer: EMESSAGE, ECONNECTION ... */
  readonly code?: string | undefined;
  /** What the server answered to: "MAIL FROM", "RCPT TO", "DATA" (also for the mail itself) ... */
  readonly command?: string | undefined;
  /** Of the answer; absent when there was none. */
  readonly responseCode?: number | undefined;
}

/** "Requested mail action aborted: exceeded storage allocation" */
const TOO_MUCH = 552;

export function smtpOutcome(error: SmtpError, reason: string): DeliveryOutcome {
  const { code, command, responseCode = 0 } = error;
  // EMESSAGE without an answer: larger than the server says it takes
  const isTooLarge = command === "MAIL FROM" && (code === "EMESSAGE" || responseCode === TOO_MUCH);
  if (isTooLarge) return { kind: "refused", reason };
  if (command === "DATA" && responseCode >= 400) {
    return responseCode >= 500
      ? { kind: "refused", reason }
      : { kind: "failed", reason, isOfEvent: true };
  }
  return responseCode >= 500 ? { kind: "misconfigured", reason } : { kind: "failed", reason };
}
