/**
 * How this machine introduces itself to a mail server: by its full name, which many relays ask for,
 * or by its address. Source: RFC 5321, 4.1.1.1 and 4.1.3.
 */
import { lookup, lookupService } from "node:dns/promises";
import { isIPv6 } from "node:net";
import { hostname } from "node:os";
import { setTimeout as pause } from "node:timers/promises";

export interface Names {
  readonly hostname: () => string;
  /** Rejects when it has none. */
  readonly addressOf: (name: string) => Promise<string>;
  /** Rejects when it has none. */
  readonly nameOf: (address: string) => Promise<string>;
}

const SYSTEM: Names = {
  hostname,
  addressOf: async (name) => (await lookup(name)).address,
  nameOf: async (address) => (await lookupService(address, 0)).hostname,
};
/** A name server that is away must not keep back a mail. */
const LOOKUP_MS = 2_000;

/** As `hostname --fqdn` says it; null: it has no such name. */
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
