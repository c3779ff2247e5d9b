/**
 * Opens a client connection, either to the local node or to a cluster that the user has logged in
 * to.
 */
import { lookup } from "node:dns/promises";
import { isIP } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type { QuorateClient } from "@quorate/client";
import { NODE_NAME } from "@quorate/core";
import { CommandFailure, EXIT } from "../failure/exit-code.ts";
import { type ClusterContext, readContexts } from "./context-file.ts";
import type { EnvironmentVariables } from "../environment/variables.ts";
import { findContext, hostAndPort, isBareHost, withPort } from "./find-context.ts";
import { addressOfNode } from "./node-address.ts";

export async function connectTo(
  address: string,
  env: EnvironmentVariables,
): Promise<QuorateClient> {
  const { connectAsOwnUser, connectClient } = await import("@quorate/client"); // imported lazily
  if (address.startsWith("unix:")) return connectAsOwnUser(address);
  const known = await readContexts(env);
  const context = findContext(known, address);
  if (context !== null)
    return connectClient({ address: await targetOf(context, address), tls: tlsOf(context) });
  if (!isBareHost(address)) return connectClient({ address });
  const present = known.present === null ? null : findContext(known, known.present);
  if (present !== null && isIP(address) === 0 && NODE_NAME.test(address)) {
    const connect = async (target: string | null): Promise<QuorateClient> =>
      connectClient({ address: target ?? (await targetOf(present, "")), tls: tlsOf(present) });
    return connect(await addressOfNode(address, { context: present, connect }));
  }
  const advice = `Run \`quorate user add NAME --role ROLE\` on a cluster node to get a login command`;
  throw new CommandFailure(EXIT.usage, `you have not logged in to ${address}. ${advice}`);
}

function tlsOf({ ca, certificate, key }: Pick<ClusterContext, "ca" | "certificate" | "key">): {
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
async function targetOf({ addresses }: ClusterContext, address: string): Promise<string> {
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
