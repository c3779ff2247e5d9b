/** Checks and formats IP addresses for configuration files. */

export const IPV4_GROUP: RegExp = /^(?:22[4-9]|23\d)(?:\.(?:25[0-5]|2[0-4]\d|1?\d?\d)){3}$/;
const IPV4 = /^(?:(?:25[0-5]|2[0-4]\d|1?\d?\d)(?:\.|$)){4}$/;

/** True for an IPv4 or IPv6 address, false for a host name. */
export function isNumericAddress(text: string): boolean {
  return isIpv4(text) || isIpv6(text);
}

export function isIpv4(text: string): boolean {
  return IPV4.test(text) && !text.endsWith(".");
}

/** True for an IPv6 address, which may have a zone after `%`, as in `fe80::1%eth0`. */
function isIpv6(text: string): boolean {
  const [address = "", zone = "none", ...more] = text.split("%");
  const halves = address.split("::");
  const groups = halves.flatMap((half) => (half === "" ? [] : half.split(":")));
  const endsInIpv4 = isIpv4(groups.at(-1) ?? "");
  const plain = endsInIpv4 ? groups.slice(0, -1) : groups;
  const count = plain.length + (endsInIpv4 ? 2 : 0);
  if (more.length > 0 || !/^[\w.-]+$/.test(zone) || halves.length > 2) return false;
  if (!plain.every((group) => /^[0-9a-f]{1,4}$/i.test(group))) return false;
  return halves.length === 2 ? count < 8 : count === 8;
}

export function isLoopbackAddress(text: string): boolean {
  return text.startsWith("127.") || text === "::1";
}

/** Returns `address:port`, with an IPv6 address in brackets. */
export function withPort(address: string, port: number): string {
  return address.includes(":") ? `[${address}]:${port}` : `${address}:${port}`;
}
