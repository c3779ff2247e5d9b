/** Which cluster is meant. Pure. */
import type { ClusterContext, ContextList } from "./context-file.ts";

export const CONTROL_PORT = 7421;

/** `place`: the name of a context, or a host of its cluster with or without a port. */
export function findContext({ contexts }: ContextList, place: string): ClusterContext | null {
  if (Object.hasOwn(contexts, place)) return contexts[place] ?? null;
  const wanted = withPort(place).toLowerCase();
  const all = Object.values(contexts);
  const found = all.find(({ addresses }) => addresses.some((one) => one.toLowerCase() === wanted));
  return found ?? null;
}

/** The port of `quorate login` where none is given. An IPv6 address alone gets its brackets. */
export function withPort(place: string): string {
  if (/^\[.*\]:\d+$/.test(place) || /^[^:]+:\d+$/.test(place)) return place;
  if (/^\[.*\]$/.test(place)) return `${place}:${CONTROL_PORT}`;
  return place.includes(":") ? `[${place}]:${CONTROL_PORT}` : `${place}:${CONTROL_PORT}`;
}

/** Of an address with a port, as `withPort` gives it. */
export function hostAndPort(address: string): { readonly host: string; readonly port: number } {
  const [, host = "", port = ""] = /^\[?(.*?)\]?:(\d+)$/.exec(address) ?? [];
  return { host, port: Number(port) };
}

/** Names of gRPC, such as `dns:///node1:7421`, which are passed on as they are. */
const SCHEME = /^(?:dns|ipv4|ipv6|unix|unix-abstract):/;

/** A host alone was never an address that could be asked without having logged in. */
export function isHostAlone(place: string): boolean {
  return !place.includes("/") && !SCHEME.test(place) && withPort(place) !== place;
}
