/**
 * Blocks link-local addresses, so that events are not sent there by mistake: cloud providers serve
 * a machine's credentials at a link-local address. Source: RFC 3927; RFC 4291, 2.5.6; RFC 6052,
 * 2.1.
 */
import type { LookupAddress } from "node:dns";
import { BlockList, type LookupFunction, isIP } from "node:net";

const LINK_LOCAL = new BlockList();
LINK_LOCAL.addSubnet("169.254.0.0", 16, "ipv4"); // also as ::ffff:169.254.0.0
LINK_LOCAL.addSubnet("fe80::", 10, "ipv6");
LINK_LOCAL.addSubnet("64:ff9b::a9fe:0", 112, "ipv6"); // 169.254.0.0/16 through NAT64

/**
 * True if `host` is a link-local IP address. Always false for a host name, so the caller must check
 * the name's resolved addresses.
 */
export function isLinkLocal(host: string): boolean {
  const address = host.replace(/^\[(.*)\]$/, "$1").replace(/%.*$/, "");
  const family = isIP(address);
  return family !== 0 && LINK_LOCAL.check(address, family === 4 ? "ipv4" : "ipv6");
}

export class RefusedAddressError extends Error {}

/** Wraps `lookup` and removes the refused addresses from its results. */
export function guardedLookup(
  lookup: LookupFunction,
  isRefused: (address: string) => boolean,
): LookupFunction {
  return (name, options, done) => {
    lookup(name, { ...options, all: true }, (error, found) => {
      if (error !== null) return done(error, []);
      const all = typeof found === "string" ? [addressOf(found)] : found;
      const good = all.filter(({ address }) => !isRefused(address));
      const [first] = good;
      if (first === undefined) {
        const listed = all.map(({ address }) => address).join(", ");
        return done(new RefusedAddressError(`${name} resolves to ${listed}`), []);
      }
      return options.all === true ? done(null, good) : done(null, first.address, first.family);
    });
  };
}

function addressOf(address: string): LookupAddress {
  return { address, family: isIP(address) };
}
