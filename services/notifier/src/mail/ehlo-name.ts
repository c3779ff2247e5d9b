/**
 * The name that this machine sends in EHLO: its fully qualified name, which many relays require, or
 * else its address. Source: RFC 5321, 4.1.1.1 and 4.1.3.
 */
import { lookup, lookupService } from "node:dns/promises";
import { isIPv6 } from "node:net";
import { hostname } from "node:os";
import { setTimeout as pause } from "node:timers/promises";

export interface Names {
  readonly hostname: () => string;
  /** Rejects if the name does not resolve. */
  readonly addressOf: (name: string) => Promise<string>;
  /** Rejects if the address has no name. */
  readonly nameOf: (address: string) => Promise<string>;
}

const SYSTEM: Names = {
  hostname,
  addressOf: async (name) => (await lookup(name)).address,
  nameOf: async (address) => (await lookupService(address, 0)).hostname,
};
/** Limits the DNS lookup, so that an unreachable name server cannot delay a mail. */
const LOOKUP_MS = 2_000;

/** Returns the name that `hostname --fqdn` prints, or null if there is none. */
export async function fullName(names: Names = SYSTEM): Promise<string | null> {
  const short = names.hostname();
  if (short.includes(".")) return short;
  const found = async (): Promise<string | null> => {
    try {
      const name = await names.nameOf(await names.addressOf(short));
      return name.startsWith(`${short}.`) ? name : null;
    } catch {
      return null;
    }
  };
  return Promise.race([found(), pause(LOOKUP_MS, null, { ref: false })]);
}

export function addressLiteral(address: string): string {
  return isIPv6(address) ? `[IPv6:${address}]` : `[${address}]`;
}
