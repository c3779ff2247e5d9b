/** Turns a saved login into the address and the certificates for a connection. */
import { lookup } from "node:dns/promises";
import { isIP } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterContext } from "./context-file.ts";
import { hostAndPort, withPort } from "./find-context.ts";

export function tlsOf({
  ca,
  certificate,
  key,
}: Pick<ClusterContext, "ca" | "certificate" | "key">): {
  readonly ca: Uint8Array;
  readonly certificate: Uint8Array;
  readonly key: Uint8Array;
  readonly isAnyName: true;
} {
  const [authority, own, secret] = [ca, certificate, key].map((pem) => Buffer.from(pem));
  return { ca: authority!, certificate: own!, key: secret!, isAnyName: true };
}

/** DNS lookup timeout, so that an unreachable name server does not block the command. */
const LOOKUP_MS = 2_000;

/**
 * Returns the gRPC target for `address`. If `address` names a host, the target is that host only.
 * If `address` names a cluster, the target lists all of the cluster's addresses, so that any
 * reachable node can answer.
 */
export async function targetOf({ addresses }: ClusterContext, address: string): Promise<string> {
  const named = withPort(address).toLowerCase();
  if (addresses.some((one) => one.toLowerCase() === named)) return named;
  const numbers = (await Promise.all(addresses.map(resolveAddress))).filter((one) => one !== null);
  const [first] = numbers;
  if (first === undefined) return addresses[0] ?? "";
  // A gRPC address list must use a single address family.
  const alike = numbers.filter(({ family }) => family === first.family).map(({ text }) => text);
  return `ipv${first.family}:${[...new Set(alike)].join(",")}`;
}

interface ResolvedAddress {
  readonly family: number;
  /** The IP address and port. */
  readonly text: string;
}

/**
 * Resolves `host:port` to an IP address. Returns null if the host name does not resolve in time.
 */
async function resolveAddress(address: string): Promise<ResolvedAddress | null> {
  const { host, port } = hostAndPort(address);
  const found =
    isIP(host) === 0
      ? await Promise.race([lookup(host).catch(() => null), sleep(LOOKUP_MS, null, { ref: false })])
      : { address: host, family: isIP(host) };
  if (found === null) return null;
  const { family } = found;
  return { family, text: `${family === 6 ? `[${found.address}]` : found.address}:${port}` };
}
