/** First contact with a cluster of which only a token is known. */
import type { X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import { connect } from "node:tls";
import { QuorateError, reasonOf } from "@quorate/core";
import { deferred } from "../deferred.ts";
import { parseHostPort } from "../host-port.ts";
import { pinOf } from "./derived-keys.ts";
import { type Token, tokenPin } from "./token.ts";

const TIMEOUT_MS = 5_000;
/** A server sends its own certificate and that of its authority. */
const CHAIN_LENGTH_MAX = 4;

/**
 * Connects by TLS, sends nothing, and compares the server's authority with the pin of the token.
 * Returns the authority's certificate (PEM): trust it, and nothing else, on the connection that
 * carries the token.
 * @throws QuorateError QUORATE_UNSAFE when another cluster answers, or something that is none;
 * QUORATE_DISCONNECTED, QUORATE_TIMEOUT when nobody does.
 */
export async function pinnedAuthority(
  address: string,
  { pin }: Pick<Token, "pin">,
  timeoutMs: number = TIMEOUT_MS,
): Promise<string> {
  const own = await certificateOf(address, timeoutMs);
  const authority = issuersOf(own).find((one) => tokenPin(pinOf(one.publicKey)).equals(pin));
  // A server may send any certificate beside its own: the signature is what counts
  if (authority !== undefined && own.verify(authority.publicKey)) return authority.toString();
  const message = `${address} does not belong to the cluster that made the token: nothing was sent to it`;
  const advice = "check the address; if the cluster got new keys since, make a new token";
  throw new QuorateError("QUORATE_UNSAFE", `${message}. ${advice}`);
}

function certificateOf(address: string, timeoutMs: number): Promise<X509Certificate> {
  const { host, port } = parseHostPort(address);
  const { promise, resolve, reject } = deferred<X509Certificate>();
  const fail = (code: "QUORATE_DISCONNECTED" | "QUORATE_TIMEOUT", why: string): void =>
    reject(new QuorateError(code, `${address}: ${why}`));
  const socket = connect({
    host,
    port,
    ...(isIP(host) === 0 ? { servername: host } : {}),
    ALPNProtocols: ["h2"],
    rejectUnauthorized: false, // decided by the pin
  });
  const timer = setTimeout(() => {
    fail("QUORATE_TIMEOUT", `no answer within ${timeoutMs / 1_000} s`);
    socket.destroy();
  }, timeoutMs);
  socket.on("secureConnect", () => {
    const certificate = socket.getPeerX509Certificate();
    if (certificate === undefined) fail("QUORATE_DISCONNECTED", "shows no certificate");
    else resolve(certificate);
    socket.destroy();
  });
  socket.on("error", (error) => fail("QUORATE_DISCONNECTED", connectionTrouble(error)));
  socket.on("close", () => {
    clearTimeout(timer);
    fail("QUORATE_DISCONNECTED", "closed the connection");
  });
  return promise;
}

function connectionTrouble(error: Error): string {
  const { code = "" } = error as NodeJS.ErrnoException;
  if (code === "ECONNREFUSED") return "nothing listens there (ECONNREFUSED)";
  if (code === "ENOTFOUND" || code === "EAI_AGAIN") return `the name does not resolve (${code})`;
  if (code.startsWith("ERR_SSL")) return "does not speak TLS: is the port right?";
  return reasonOf(error);
}

function issuersOf(certificate: X509Certificate): X509Certificate[] {
  const found: X509Certificate[] = [];
  let next = certificate.issuerCertificate;
  while (next !== undefined && found.length < CHAIN_LENGTH_MAX) {
    found.push(next);
    next = next.issuerCertificate === next ? undefined : next.issuerCertificate;
  }
  return found;
}
