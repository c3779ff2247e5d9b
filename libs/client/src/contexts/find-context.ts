/** Finds the saved login context for a cluster name or host. Pure. */
import type { ClusterContext, ContextList } from "./context-file.ts";

export const CONTROL_PORT = 7421;

/** Looks up a context by its name or by one of its hosts, with or without a port. */
export function findContext({ contexts }: ContextList, place: string): ClusterContext | null {
  if (Object.hasOwn(contexts, place)) return contexts[place] ?? null;
  const wanted = withPort(place).toLowerCase();
  const all = Object.values(contexts);
  const found = all.find(({ addresses }) => addresses.some((one) => one.toLowerCase() === wanted));
  return found ?? null;
}

/**
 * Appends the default control port if the address has no port. Puts a bare IPv6 address in
 * brackets.
 */
export function withPort(place: string): string {
  if (/^\[.*\]:\d+$/.test(place) || /^[^:]+:\d+$/.test(place)) return place;
  if (/^\[.*\]$/.test(place)) return `${place}:${CONTROL_PORT}`;
  return place.includes(":") ? `[${place}]:${CONTROL_PORT}` : `${place}:${CONTROL_PORT}`;
}

/** Splits an address in the form that `withPort` returns. */
export function hostAndPort(address: string): { readonly host: string; readonly port: number } {
  const [, host = "", port = ""] = /^\[?(.*?)\]?:(\d+)$/.exec(address) ?? [];
  return { host, port: Number(port) };
}

/** Matches gRPC target names such as `dns:///node1:7421`, which are passed on unchanged. */
const SCHEME = /^(?:dns|ipv4|ipv6|unix|unix-abstract):/;

/**
 * True if the address is only a host name, without a scheme or port. Such an address works only
 * after `quorate login`.
 */
export function isBareHost(place: string): boolean {
  return !place.includes("/") && !SCHEME.test(place) && withPort(place) !== place;
}
