/**
 * Classifies SMTP errors. 4xx replies are temporary and 5xx replies are permanent (RFC 5321,
 * 4.2.1). A permanent error about the mail's content or size rejects only that one event. Any other
 * permanent error counts as a misconfiguration that affects all events.
 */
import type { DeliveryOutcome } from "@quorate/notifier";

export interface SmtpError {
  /** The nodemailer error code, such as EMESSAGE or ECONNECTION. */
  readonly code?: string | undefined;
  /**
   * The command that failed, such as "MAIL FROM", "RCPT TO" or "DATA" (which includes the body).
   */
  readonly command?: string | undefined;
  /** The SMTP reply code. Absent if there was no reply. */
  readonly responseCode?: number | undefined;
}

/** The SMTP reply code for "exceeded storage allocation". */
const TOO_MUCH = 552;

export function smtpOutcome(error: SmtpError, reason: string): DeliveryOutcome {
  const { code, command, responseCode = 0 } = error;
  // EMESSAGE without a reply means that the mail exceeds the server's advertised size limit.
  const isTooLarge = command === "MAIL FROM" && (code === "EMESSAGE" || responseCode === TOO_MUCH);
  if (isTooLarge) return { kind: "refused", reason };
  if (command === "DATA" && responseCode >= 400) {
    return responseCode >= 500
      ? { kind: "refused", reason }
      : { kind: "failed", reason, isOfEvent: true };
  }
  if (responseCode >= 500) return { kind: "misconfigured", reason };
  return { kind: "failed", reason, ...(responseCode > 0 && { isAnswer: true }) };
}
