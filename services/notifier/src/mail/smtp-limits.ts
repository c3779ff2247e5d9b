/**
 * How long a mail server may take. One that is given up while it has the mail gets it again with
 * the next try, so these are the times of RFC 5321, 4.5.3.2, which are the least.
 */
export interface SmtpLimits {
  /** For the greeting, and for the answer to each command. */
  readonly answerMs: number;
  /** Once it has the whole mail. */
  readonly acceptMs: number;
}

export const SMTP_LIMITS: SmtpLimits = { answerMs: 300_000, acceptMs: 600_000 };

/** What nodemailer tells a logger. */
interface LogEntry {
  /** "client" and "server": a line was sent or came. "message": the whole mail was sent. */
  readonly tnx?: string;
}

/** Aborts a conversation when the next answer takes too long. */
export class AnswerWatch {
  readonly #limits: SmtpLimits;
  readonly #late = new AbortController();
  #timer: NodeJS.Timeout | null = null;

  constructor(limits: SmtpLimits) {
    this.#limits = limits;
    this.#within(limits.answerMs);
  }

  get signal(): AbortSignal {
    return this.#late.signal;
  }

  heard({ tnx }: LogEntry): void {
    if (tnx === "client" || tnx === "server") this.#within(this.#limits.answerMs);
    else if (tnx === "message") this.#within(this.#limits.acceptMs);
  }

  end(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
  }

  #within(ms: number): void {
    this.end();
    const late = new Error(`no answer within ${ms / 1_000} s`);
    this.#timer = setTimeout(() => this.#late.abort(late), ms);
  }
}
