/**
 * An SMTP server that records mail instead of delivering it, for tests and the demo. It implements
 * enough of RFC 5321 for real clients: EHLO, HELO, AUTH (any user, one password), MAIL, RCPT, DATA
 * with dot-stuffing, RSET, NOOP, QUIT.
 *
 * To run it standalone (Node 24): `node integration-tests/peers/mail-sink.ts [--listen
 * 127.0.0.1:2525]`. It prints one JSON line once it listens, and one per mail.
 */
import { type AddressInfo, type Server, type Socket, createServer } from "node:net";
import { TLSSocket } from "node:tls";
import { parseArgs } from "node:util";

export interface ReceivedMail {
  readonly from: string;
  readonly to: readonly string[];
  /**
   * The unfolded and decoded headers, keyed by lower-case name. For a repeated header, only the
   * last value is kept.
   */
  readonly headers: Readonly<Record<string, string>>;
  /** The decoded body. */
  readonly text: string;
  readonly atMs: number;
}

/**
 * A fault to inject:
 * - `noTls`: offers STARTTLS, then refuses it with 454.
 * - `repeats`: echoes the credentials when it rejects a login.
 * - `busy`: answers DATA with 451.
 * - `filter`: answers DATA with 554 if the body contains `text`.
 * - `reject`: answers 550 (or `code`) for the given recipients, or for all.
 * - `hang`: never sends the greeting.
 * - `late`: sends the greeting after `afterMs`.
 * - `slow`: records the mail at once, but acknowledges it after `afterMs`.
 */
export type MailFault =
  | { readonly kind: "none" | "busy" | "hang" | "noTls" | "repeats" }
  | { readonly kind: "filter"; readonly text: string }
  | { readonly kind: "late" | "slow"; readonly afterMs: number }
  | { readonly kind: "reject"; readonly recipients?: readonly string[]; readonly code?: number };

export interface MailSink {
  readonly address: string;
  readonly port: number;
  /** The accepted mails, in order of arrival. */
  mails(): readonly ReceivedMail[];
  /** The host name that the client gave in each EHLO. */
  greetings(): readonly string[];
  /** All passwords that clients have sent, right or wrong. */
  passwords(): readonly string[];
  /** The subjects of the mails that the `filter` fault refused, one entry per attempt. */
  refused(): readonly string[];
  setFault(fault: MailFault): void;
  close(): Promise<void>;
}

export interface MailSinkOptions {
  /** Default 127.0.0.1. */
  readonly address?: string;
  /** Default 0: any free port. */
  readonly port?: number;
  /** If set, clients must authenticate with this password before they send mail. */
  readonly password?: string;
  /** A key and certificate in PEM format. If set, the server offers STARTTLS. */
  readonly certificate?: { readonly key: string; readonly cert: string };
  readonly onMail?: (mail: ReceivedMail) => void;
}

interface Sink {
  readonly mails: ReceivedMail[];
  readonly passwords: string[];
  readonly refused: string[];
  readonly greetings: string[];
  readonly options: MailSinkOptions;
  fault: MailFault;
}

export async function startMailSink(options: MailSinkOptions = {}): Promise<MailSink> {
  const sink: Sink = {
    mails: [],
    passwords: [],
    refused: [],
    greetings: [],
    options,
    fault: { kind: "none" },
  };
  const sockets = new Set<Socket>();
  const server: Server = createServer((socket) => {
    sockets.add(socket);
    socket.on("close", () => sockets.delete(socket)).on("error", () => {});
    if (sink.fault.kind === "late") setTimeout(() => converse(socket, sink), sink.fault.afterMs);
    else if (sink.fault.kind !== "hang") converse(socket, sink);
  });
  await new Promise<void>((resolve, reject) =>
    server.once("error", reject).listen(options.port ?? 0, options.address ?? "127.0.0.1", resolve),
  );
  const { address, port } = server.address() as AddressInfo;
  return {
    address,
    port,
    mails: () => [...sink.mails],
    greetings: () => [...sink.greetings],
    passwords: () => [...sink.passwords],
    refused: () => [...sink.refused],
    setFault: (fault) => void (sink.fault = fault),
    close: () =>
      new Promise((resolve) => {
        for (const socket of sockets) socket.destroy();
        server.close(() => resolve());
      }),
  };
}

/** State of one connection. */
interface Session {
  from: string | null;
  to: string[];
  /** The lines of the message that is being received, or null outside the DATA command. */
  data: string[] | null;
  authenticated: boolean;
  offersTls: boolean;
  /** The line that AUTH LOGIN expects next. */
  awaits: "user" | "password" | null;
}

function converse(socket: Socket, sink: Sink, isSecured = false): void {
  const { certificate, password } = sink.options;
  const offersTls = certificate !== undefined && !isSecured;
  const session: Session = {
    from: null,
    to: [],
    data: null,
    authenticated: password === undefined,
    offersTls,
    awaits: null,
  };
  const say = (line: string): void => void socket.write(`${line}\r\n`);
  let rest = "";
  if (!isSecured) say("220 mail-sink ESMTP");
  socket.setEncoding("latin1");
  socket.on("data", (chunk: string) => {
    const lines = (rest + chunk).split("\r\n");
    rest = lines.pop() ?? "";
    for (const line of lines) {
      if (offersTls && line === "STARTTLS" && sink.fault.kind === "noTls") {
        say("454 4.7.0 TLS is not available now");
        continue;
      }
      if (offersTls && line === "STARTTLS") {
        say("220 go on");
        socket.removeAllListeners("data");
        const secured = new TLSSocket(socket, { isServer: true, ...certificate });
        secured.on("error", () => {}); // the client may reject the certificate
        return converse(secured, sink, true);
      }
      const isContent = session.data !== null;
      const answer = isContent ? content(session, sink, line) : command(session, sink, line);
      if (answer !== null && isContent && sink.fault.kind === "slow")
        setTimeout(() => say(answer), sink.fault.afterMs);
      else if (answer !== null) say(answer);
      if (answer?.startsWith("221") === true) socket.end();
    }
  });
}

function command(session: Session, sink: Sink, line: string): string | null {
  if (session.awaits !== null) return login(session, sink, line);
  const verb = line.split(/[ :]/)[0]?.toUpperCase() ?? "";
  switch (verb) {
    case "EHLO":
      sink.greetings.push(line.slice(5));
      return `250-mail-sink\r\n250-8BITMIME${session.offersTls ? "\r\n250-STARTTLS" : ""}${sink.options.password === undefined ? "" : "\r\n250-AUTH PLAIN LOGIN"}\r\n250 SIZE 10485760`;
    case "HELO":
    case "NOOP":
      return "250 OK";
    case "AUTH":
      return authenticate(session, sink, line);
    case "MAIL":
      if (!session.authenticated) return "530 5.7.0 authentication required";
      session.from = bracketed(line);
      session.to = [];
      return "250 OK";
    case "RCPT":
      return recipient(session, sink, bracketed(line));
    case "DATA":
      if (session.to.length === 0) return "503 5.5.1 no recipients";
      session.data = [];
      return "354 go on";
    case "RSET":
      session.to = [];
      return "250 OK";
    case "QUIT":
      return "221 bye";
    default:
      return "502 5.5.2 not known here";
  }
}

function recipient(session: Session, sink: Sink, address: string): string {
  if (session.from === null) return "503 5.5.1 MAIL first";
  const { fault } = sink;
  if (fault.kind === "reject" && (fault.recipients?.includes(address) ?? true))
    return fault.code === undefined ? "550 5.1.1 no such mailbox" : `${fault.code} not taken`;
  session.to.push(address);
  return "250 OK";
}

function authenticate(session: Session, sink: Sink, line: string): string {
  const [, mechanism = "", initial] = line.split(" ");
  if (mechanism.toUpperCase() === "PLAIN" && initial !== undefined)
    return check(session, sink, fromBase64(initial).split("\0")[2] ?? "");
  session.awaits = "user";
  return "334 VXNlcm5hbWU6";
}

function login(session: Session, sink: Sink, line: string): string {
  if (session.awaits === "user") {
    session.awaits = "password";
    return "334 UGFzc3dvcmQ6";
  }
  session.awaits = null;
  return check(session, sink, fromBase64(line));
}

function check(session: Session, sink: Sink, password: string): string {
  sink.passwords.push(password);
  session.authenticated = password === sink.options.password;
  if (!session.authenticated && sink.fault.kind === "repeats") {
    const encoded = Buffer.from(`\0quorate\0${password}`).toString("base64");
    return `535 5.7.8 quorate with ${password} (AUTH PLAIN ${encoded}) is wrong: ${password.slice(0, 8)}`;
  }
  return session.authenticated ? "235 2.7.0 welcome" : "535 5.7.8 wrong password";
}

function content(session: Session, sink: Sink, line: string): string | null {
  if (line !== ".") {
    session.data?.push(line.startsWith(".") ? line.slice(1) : line);
    return null;
  }
  const lines = session.data ?? [];
  session.data = null;
  if (sink.fault.kind === "busy") return "451 4.3.2 busy, try later";
  const mail = {
    from: session.from ?? "",
    to: [...session.to],
    ...parseMessage(lines),
    atMs: Date.now(),
  };
  if (sink.fault.kind === "filter" && mail.text.includes(sink.fault.text)) {
    sink.refused.push(mail.headers["subject"] ?? "");
    return "554 5.7.1 the content is not wanted here";
  }
  sink.mails.push(mail);
  sink.options.onMail?.(mail);
  return "250 2.0.0 kept";
}

function parseMessage(lines: readonly string[]): { headers: Record<string, string>; text: string } {
  const blank = lines.indexOf("");
  const head = (blank === -1 ? lines : lines.slice(0, blank))
    .join("\n")
    .replaceAll(/\n[ \t]+/g, " ");
  const headers: Record<string, string> = {};
  for (const line of head.split("\n")) {
    const colon = line.indexOf(":");
    if (colon > 0)
      headers[line.slice(0, colon).toLowerCase()] = decodeWords(line.slice(colon + 1).trim());
  }
  const body = blank === -1 ? [] : lines.slice(blank + 1);
  const [, boundary] = /boundary="?([^";]+)/.exec(headers["content-type"] ?? "") ?? [];
  if (boundary !== undefined) {
    // In a multipart message, the first part is the plain text
    const [start, end] = body.flatMap((line, at) => (line.startsWith(`--${boundary}`) ? [at] : []));
    return { headers, text: parseMessage(body.slice((start ?? -1) + 1, end)).text };
  }
  return {
    headers,
    text: decodeBody(body, (headers["content-transfer-encoding"] ?? "7bit").toLowerCase()),
  };
}

function decodeBody(lines: readonly string[], encoding: string): string {
  if (encoding === "base64") return fromBase64(lines.join(""));
  if (encoding === "quoted-printable") return utf8(unquote(lines.join("\n").replaceAll("=\n", "")));
  return utf8(lines.join("\n"));
}

/** Decodes the encoded words of a header (RFC 2047): `=?utf-8?Q?...?=` and `=?utf-8?B?...?=`. */
function decodeWords(text: string): string {
  const joined = text.replaceAll(/\?=\s+=\?/g, "?==?");
  return joined.replaceAll(/=\?utf-8\?([bq])\?([^?]*)\?=/gi, (_, kind: string, word: string) =>
    kind.toLowerCase() === "b" ? fromBase64(word) : utf8(unquote(word.replaceAll("_", " "))),
  );
}

function unquote(text: string): string {
  return text.replaceAll(/=([0-9A-F]{2})/gi, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
}

function fromBase64(text: string): string {
  return Buffer.from(text, "base64").toString("utf8");
}

function utf8(bytes: string): string {
  return Buffer.from(bytes, "latin1").toString("utf8");
}

function bracketed(line: string): string {
  return /<([^>]*)>/.exec(line)?.[1] ?? "";
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: { listen: { type: "string", default: "127.0.0.1:2525" } },
  });
  const [address = "127.0.0.1", port = "2525"] = values.listen.split(":");
  const sink = await startMailSink({
    address,
    port: Number(port),
    onMail: (mail) => process.stdout.write(`${JSON.stringify(mail)}\n`),
  });
  for (const signal of ["SIGINT", "SIGTERM"] as const)
    process.once(signal, () => void sink.close().then(() => process.exit(0)));
  process.stdout.write(
    `${JSON.stringify({ ready: true, address: sink.address, port: sink.port })}\n`,
  );
}

if (import.meta.main) await main();
