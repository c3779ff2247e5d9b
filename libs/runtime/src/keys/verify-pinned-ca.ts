/**
 * Verifies a cluster's CA on first contact, using only the hash of the CA's public key (the "pin")
 * from a join or login token.
 */
import type { X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import { connect } from "node:tls";
import { QuorateError, reasonOf } from "@quorate/core";
import { parseHostPort } from "@quorate/setup";
import { pinOf } from "./derived-keys.ts";
import { type Token, tokenPin } from "./token.ts";
import { Timer } from "../time/long-timer.ts";

const TIMEOUT_MS = 5_000;
/**
 * The maximum length of the server's certificate chain. A server normally sends just two
 * certificates: its own and its CA's.
 */
const CHAIN_LENGTH_MAX = 4;

/**
 * Connects with TLS, sends no data, and compares the server's CA with the token's pin. Returns the
 * CA certificate (PEM), which must be the only trust root of the connection that sends the token.
 * @throws QuorateError QUORATE_UNSAFE if the server does not belong to the token's cluster, or
 *   QUORATE_DISCONNECTED or QUORATE_TIMEOUT if no server answers.
 */
export async function pinnedAuthority(
  address: string,
  { pin }: Pick<Token, "pin">,
  timeoutMs: number = TIMEOUT_MS,
): Promise<string> {
  const own = await certificateOf(address, timeoutMs);
  const authority = issuersOf(own).find((one) => tokenPin(pinOf(one.publicKey)).equals(pin));
  // A server can include any certificate in its chain, so the signature must be verified too.
  if (authority !== undefined && own.verify(authority.publicKey)) return authority.toString();
  const message = `${address} does not belong to the cluster that issued the token, so nothing was sent to it`;
  const advice = "Check the address. If the cluster key has changed, create a new token";
  throw new QuorateError("QUORATE_UNSAFE", `${message}. ${advice}`);
}

function certificateOf(address: string, timeoutMs: number): Promise<X509Certificate> {
  const { host, port } = parseHostPort(address);
  const { promise, resolve, reject } = Promise.withResolvers<X509Certificate>();
  const fail = (code: "QUORATE_DISCONNECTED" | "QUORATE_TIMEOUT", why: string): void =>
    reject(new QuorateError(code, `${address}: ${why}`));
  const socket = connect({
    host,
    port,
    ...(isIP(host) === 0 ? { servername: host } : {}),
    ALPNProtocols: ["h2"],
    rejectUnauthorized: false, // verified by the pin instead
  });
  const timer = new Timer(() => {
    fail("QUORATE_TIMEOUT", `no answer within ${timeoutMs / 1_000} s`);
    socket.destroy();
  }, timeoutMs);
  socket.on("secureConnect", () => {
    const certificate = socket.getPeerX509Certificate();
    if (certificate === undefined) fail("QUORATE_DISCONNECTED", "presented no certificate");
    else resolve(certificate);
    socket.destroy();
  });
  socket.on("error", (error) => fail("QUORATE_DISCONNECTED", connectionErrorText(error)));
  socket.on("close", () => {
    timer.cancel();
    fail("QUORATE_DISCONNECTED", "closed the connection");
  });
  return promise;
}

function connectionErrorText(error: Error): string {
  const { code = "" } = error as NodeJS.ErrnoException;
  if (code === "ECONNREFUSED") return "nothing listens there (ECONNREFUSED)";
  // firewalld rejects a connection with an ICMP message that gives one of these errors
  if (code === "EHOSTUNREACH" || code === "EACCES") {
    const advice = "if a firewall blocks the port, `quorate preflight` there prints how to open it";
    return `cannot be reached (${code}); ${advice}`;
  }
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
