/**
 * Checks that the local nats-server has loaded the configuration and certificate that were written
 * for it. A rejected reload shows only in the server's own log, so this check compares the server's
 * certificate and tries to log in. The server's greeting also tells whether JetStream is on.
 * Source: NATS client protocol (INFO, CONNECT, PING, PONG, -ERR).
 */
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { type Socket, connect as connectTcp } from "node:net";
import { connect as connectTls } from "node:tls";
import { reasonOf } from "@quorate/core";
import type { QuorateConfig } from "../config/config-schema.ts";
import { readText } from "../files/files.ts";
import type { DerivedLogin } from "../keys/derived-keys.ts";
import { tlsFilesOf } from "../keys/tls-files.ts";
import { readBusLogins } from "./write-nats-server-config.ts";
import { Timer } from "../time/long-timer.ts";

export type BusProbe =
  | { readonly kind: "current" }
  | { readonly kind: "stale" | "unanswered"; readonly reason: string };

export interface BusProbeOptions {
  /** URL of this node's server. */
  readonly server: string;
  readonly paths: Pick<QuorateConfig["paths"], "data">;
  /** Logins from earlier configurations, which the server must now reject. */
  readonly revoked: readonly DerivedLogin[];
  /** Timeout per login attempt. */
  readonly timeoutMs?: number;
}

const TIMEOUT_MS = 4_000;
const REPLY_LENGTH_MAX = 65_536;

/** Checks whether the server uses the current certificate and logins. Never rejects. */
export async function probeBusServer(options: BusProbeOptions): Promise<BusProbe> {
  const { server, paths, revoked, timeoutMs = TIMEOUT_MS } = options;
  try {
    const certificate = new X509Certificate(await readText(tlsFilesOf(paths).certFile));
    const valid = await readBusLogins(paths);
    for (const login of [...valid, ...revoked]) {
      const { outcome } = await logIn(new URL(server), { login, certificate, timeoutMs });
      if (outcome === "other-certificate") return stale("it presents a different certificate");
      if (outcome === "refused" && valid.includes(login)) {
        return stale("it refuses the current cluster key");
      }
      if (outcome === "accepted" && revoked.includes(login)) {
        return stale("it still accepts a previous cluster key");
      }
    }
    return { kind: "current" };
  } catch (error) {
    return { kind: "unanswered", reason: reasonOf(error) };
  }
}

export interface JetStreamProbe {
  readonly isOn: boolean;
  /** Changes with every start of the server. */
  readonly serverId: string;
}

/**
 * Resolves with whether the server runs JetStream, or with null if that is unknown. It logs in,
 * because nats-server logs an error for a connection that ends after the greeting. Never rejects.
 */
export async function probeJetStream(
  options: Omit<BusProbeOptions, "revoked">,
): Promise<JetStreamProbe | null> {
  const { server, paths, timeoutMs = TIMEOUT_MS } = options;
  try {
    const certificate = new X509Certificate(await readText(tlsFilesOf(paths).certFile));
    const [login] = await readBusLogins(paths);
    if (login === undefined) return null;
    const { outcome, greeting } = await logIn(new URL(server), { login, certificate, timeoutMs });
    const [, serverId] = /"server_id":\s*"(\w+)"/.exec(greeting) ?? [];
    if (outcome !== "accepted" || serverId === undefined) return null;
    return { isOn: /"jetstream":\s*true/.test(greeting), serverId };
  } catch {
    return null;
  }
}

function stale(reason: string): BusProbe {
  return { kind: "stale", reason };
}

interface Attempt {
  readonly login: DerivedLogin;
  readonly certificate: X509Certificate;
  readonly timeoutMs: number;
}

interface Answer {
  readonly outcome: "accepted" | "refused" | "other-certificate";
  /** The server's INFO line. */
  readonly greeting: string;
}

/**
 * Tries one login by speaking the NATS protocol directly, because the client library does not
 * expose the server's certificate.
 */
async function logIn(
  { hostname, port }: URL,
  { login, certificate, timeoutMs }: Attempt,
): Promise<Answer> {
  const plain = connectTcp({ host: hostname.replace(/^\[|\]$/g, ""), port: Number(port) });
  let socket = plain;
  const expire = (): void => void socket.destroy(new Error(`no answer within ${timeoutMs} ms`));
  const timer = new Timer(expire, timeoutMs);
  try {
    const greeting = await receive(plain, /^INFO .*\r\n/);
    // The server's certificate is compared with the local certificate file instead of being
    // validated against a CA. No password is sent unless the two are identical.
    const secure = connectTls({ socket: plain, rejectUnauthorized: false });
    socket = secure;
    await once(secure, "secureConnect");
    if (secure.getPeerX509Certificate()?.raw.equals(certificate.raw) !== true) {
      return { outcome: "other-certificate", greeting };
    }
    const { user, password: pass } = login;
    const request = { name: "reload-check", user, pass, verbose: false, tls_required: true };
    secure.write(`CONNECT ${JSON.stringify(request)}\r\nPING\r\n`);
    const reply = await receive(secure, /^(?:PONG|-ERR .*)\r\n/m);
    if (reply.startsWith("PONG")) return { outcome: "accepted", greeting };
    if (/authorization violation/i.test(reply)) return { outcome: "refused", greeting };
    throw new Error(reply.trim());
  } finally {
    timer.cancel();
    socket.destroy();
    plain.destroy();
  }
}

/**
 * Resolves with the first received text that matches `pattern`. The error listener is left in
 * place, so that a late error is harmless.
 */
function receive(socket: Socket, pattern: RegExp): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = "";
    const onData = (chunk: Buffer): void => {
      text += chunk.toString("latin1");
      const [match] = pattern.exec(text) ?? [];
      if (match !== undefined) {
        socket.off("data", onData);
        resolve(match);
      } else if (text.length > REPLY_LENGTH_MAX) {
        socket.destroy(new Error("the answer is not that of a nats-server"));
      }
    };
    socket.on("data", onData);
    socket.on("error", reject);
    socket.once("close", () => reject(new Error("the server closed the connection")));
  });
}
