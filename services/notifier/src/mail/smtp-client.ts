/**
 * Sends a mail by SMTP and returns the outcome for each mailbox. This is the only module that
 * imports nodemailer.
 */
import { once } from "node:events";
import { type Socket, connect } from "node:net";
import { callbackify } from "node:util";
import { reasonOf } from "@quorate/core";
import type { DeliveryOutcome } from "@quorate/notifier";
import { readSecret } from "@quorate/runtime";
import { type EmailSinkConfig, isLoopback } from "@quorate/setup";
import { type NodemailerError, createTransport } from "nodemailer";
import parseAddresses from "nodemailer/lib/addressparser";
import MimeNode from "nodemailer/lib/mime-node";
import { cappedDelayMs } from "@quorate/runtime/timer";
import { readBytes } from "@quorate/runtime/input";
import type { EmailMessage } from "./email-message.ts";
import { formsOfLogin, hideSecrets } from "../programs/hide-secrets.ts";
import { addressLiteral, fullName } from "./ehlo-name.ts";
import type { OutcomeByMailbox } from "./combined-mail.ts";
import { AnswerWatch, SMTP_LIMITS, type SmtpLimits } from "./smtp-timeouts.ts";
import type { SinkContext } from "../recipients/recipient.ts";
import { smtpOutcome } from "./smtp-outcome.ts";
import { recipientTrust } from "../network/trusted-authorities.ts";

export interface Mail extends EmailMessage {
  readonly from: string;
  /** The addresses in the To header. */
  readonly to: readonly string[];
}

export interface SmtpOptions extends Pick<SinkContext, "readSecret"> {
  readonly smtp: EmailSinkConfig["smtp"];
  /**
   * Timeout for establishing the TCP connection. The timeouts for the server's replies are in
   * `limits`.
   */
  readonly timeoutMs: number;
  readonly limits?: SmtpLimits;
}

/** Returns the distinct envelope addresses. An invalid entry is kept, so that it gets reported. */
export function mailboxesOf(to: readonly string[]): readonly string[] {
  const parts = to.flatMap((entry) => {
    const parsed = parseAddresses(entry, { flatten: true });
    return parsed.length > 1 ? parsed.map(({ address, name }) => address || name) : entry;
  });
  return [...new Set([...envelopeOf(to), ...parts.filter(isInvalid)])];
}

function envelopeOf(to: readonly string[]): readonly string[] {
  return new MimeNode("text/plain").setEnvelope({ to: [...to] }).getEnvelope().to;
}

function isInvalid(address: string): boolean {
  return envelopeOf([address]).length === 0;
}

/** Sends the mail and returns the outcome for each mailbox. Never rejects. */
export async function sendBySmtp(
  mail: Mail,
  mailboxes: readonly string[],
  options: SmtpOptions,
): Promise<OutcomeByMailbox> {
  const { passwordFile } = options.smtp;
  let password: string | null = null;
  let refused: readonly NodemailerError[] = [];
  let failure: unknown = null;
  try {
    password =
      passwordFile === null ? null : await (options.readSecret ?? readSecret)(passwordFile);
    refused = (await converse(mail, mailboxes, { ...options, password })).rejectedErrors ?? [];
  } catch (error) {
    refused = (error as NodemailerError).rejectedErrors ?? [];
    failure = error;
  }
  const outcomeFor = (mailbox: string): DeliveryOutcome => {
    if (isInvalid(mailbox)) return { kind: "misconfigured", reason: "the mail address is invalid" };
    const error = refused.find(({ recipient }) => recipient === mailbox) ?? failure;
    if (error === null) return { kind: "delivered" };
    return outcomeOf(error, { smtp: options.smtp, password });
  };
  return new Map(mailboxes.map((mailbox) => [mailbox, outcomeFor(mailbox)]));
}

interface Login {
  readonly smtp: EmailSinkConfig["smtp"];
  readonly password: string | null;
}

const SPARE_MS = 10_000;

type Sent = Pick<NodemailerError, "rejectedErrors">;

async function converse(
  { headers, ...mail }: Mail,
  mailboxes: readonly string[],
  { smtp, password, timeoutMs, limits = SMTP_LIMITS }: SmtpOptions & Login,
): Promise<Sent> {
  const { host, port, secure, user, caFile } = smtp;
  const requireTLS = mustEncrypt(smtp, password);
  // Verify the server's certificate only if encryption is required. Many mail servers have a
  // certificate that cannot be verified.
  const verifies = secure || requireTLS;
  const tls = {
    rejectUnauthorized: verifies,
    ...(verifies && caFile === undefined ? { secureContext: recipientTrust() } : {}),
    ...(caFile === undefined ? {} : { ca: await readBytes(caFile) }),
  };
  const ownName = smtp.name ?? (await fullName());
  const connecting = async (): Promise<{ readonly connection: Socket; readonly name: string }> => {
    const connection = await connectTo(smtp, timeoutMs);
    return { connection, name: ownName ?? addressLiteral(connection.localAddress ?? "") };
  };
  const watch = new AnswerWatch(limits);
  const transport = createTransport({
    host,
    port,
    secure,
    ...(password === null ? {} : { auth: { user, pass: password } }),
    requireTLS,
    ignoreTLS: smtp.tls === "none",
    // Fall back to plain text if a server advertises STARTTLS but fails it.
    opportunisticTLS: !requireTLS,
    tls,
    getSocket: (_, done) => callbackify(connecting)(done),
    // nodemailer's own timeouts are only a safety net. The shorter timeouts of `watch` expire
    // first.
    connectionTimeout: 4 * limits.answerMs + SPARE_MS,
    greetingTimeout: 2 * limits.answerMs + SPARE_MS,
    socketTimeout: 2 * limits.acceptMs + SPARE_MS,
    transactionLog: true,
    logger: { log: (entry: object) => watch.onLogEntry(entry) },
    disableFileAccess: true,
    disableUrlAccess: true,
  });
  try {
    return await transport.sendMail({
      ...mail,
      to: [...mail.to],
      envelope: { from: mail.from, to: [...mailboxes] },
      headers: { ...headers },
      signal: watch.signal,
    });
  } catch (error) {
    throw watch.signal.aborted ? watch.signal.reason : error;
  } finally {
    watch.end();
    transport.close();
  }
}

/** True if TLS is required by the configuration, or because a password would leave this machine. */
function mustEncrypt({ host, tls }: EmailSinkConfig["smtp"], password: string | null): boolean {
  return tls === "required" || (password !== null && !isLoopback(host));
}

async function connectTo(
  { host, port }: Pick<EmailSinkConfig["smtp"], "host" | "port">,
  withinMs: number,
): Promise<Socket> {
  const socket = connect({ host, port });
  const signal = AbortSignal.timeout(cappedDelayMs(withinMs));
  try {
    await once(socket, "connect", { signal });
    return socket;
  } catch (cause) {
    socket.on("error", () => {}).destroy();
    const { code = reasonOf(cause) } = cause as NodeJS.ErrnoException;
    const why = signal.aborted ? `the connection timed out after ${withinMs} ms` : code;
    throw new Error(`${host}:${port} cannot be reached: ${why}`, { cause });
  }
}

/** Converts an SMTP error into an outcome that quotes the server's reply without secrets. */
function outcomeOf(error: unknown, { smtp, password }: Login): DeliveryOutcome {
  const { host, port, secure, user } = smtp;
  const { code, command, responseCode } = error as NodemailerError;
  const secrets = password === null ? [] : formsOfLogin(user, password);
  // Redact the user name only in login errors. In other errors the user name may be a mail address
  // that the reader needs to see.
  const response = hideSecrets(reasonOf(error), code === "EAUTH" ? [...secrets, user] : secrets);
  if (code !== "ETLS" || secure || !mustEncrypt(smtp, password)) {
    return smtpOutcome({ code, command, responseCode }, response);
  }
  const what = password === null ? "TLS is required" : "the password is sent only over TLS";
  const reason =
    `${host}:${port} offers no working TLS, and ${what} (${response}). ` +
    "Enable STARTTLS on the server, or use its TLS port with secure: true";
  return { kind: "misconfigured", reason };
}
