/**
 * Matches IP addresses against `no_proxy`. Node.js compares the entries as text, and so misses
 * networks, and other spellings of an IPv6 address.
 */
import { BlockList, isIP } from "node:net";

/** True if `host` is an IP address that an entry such as `fd00::/8` or `[::1]:8080` covers. */
export function isExemptAddress(
  noProxy: string,
  { host, port }: { readonly host: string; readonly port: string },
): boolean {
  const version = isIP(host);
  if (version === 0) return false;
  const [family, bitsMax] = version === 6 ? (["ipv6", 128] as const) : (["ipv4", 32] as const);
  const exempt = new BlockList();
  for (const entry of noProxy.split(/[\s,]+/)) {
    const [, address = "", onlyPort = port, bits = bitsMax] =
      /^\[?([\da-f:.]+)(?:\](?::(\d+))?)?(?:\/(\d+))?$/i.exec(entry) ?? [];
    if (isIP(address) === version && onlyPort === port && Number(bits) <= bitsMax)
      exempt.addSubnet(address, Number(bits), family);
  }
  return exempt.check(host, family);
}
