/** Parses and compares IPv4 and IPv6 addresses. Source: RFC 4291, "Text Representation". */

export interface Network {
  readonly address: string;
  readonly prefix: number;
}

/** A resource of any other agent may be a VLAN, a bridge or a tunnel. */
export function createsNoInterface(type: string): boolean {
  return /^(?:IPaddr2?|IPv6addr|Filesystem|LVM(?:-activate)?|drbd)$/.test(type);
}

export function isSameAddress(one: string, other: string): boolean {
  return isInNetwork(one, { address: other, prefix: 128 });
}

/** Returns one text for all spellings of an address, or null if `text` is no address. */
export function addressKey(text: string): string | null {
  return bitsOf(text);
}

/** Whether `address` can be reached in this network without a router. */
export function isInNetwork(address: string, { address: base, prefix }: Network): boolean {
  const [a, b] = [bitsOf(address), bitsOf(base)];
  return a !== null && a.length === b?.length && a.startsWith(b.slice(0, prefix));
}

/** Returns the binary digits, or null if `text` is no address. Ignores a zone such as `%eth0`. */
function bitsOf(text: string): string | null {
  const plain = text.replace(/%.*$/, "");
  if (!plain.includes(":")) return dottedBits(plain);
  const [head = null, tail, ...more] = plain.split("::").map(groupBits);
  // Only the end may be an IPv4 address, as in ::ffff:10.0.0.1
  if (head === null || tail === null || more.length > 0 || /\..*:/.test(plain)) return null;
  if (tail === undefined) return head.length === 128 ? head : null;
  return head.length + tail.length < 128 ? head.padEnd(128 - tail.length, "0") + tail : null;
}

function groupBits(text: string): string | null {
  const groups = (text === "" ? [] : text.split(":")).map((group) =>
    /^[0-9a-f]{1,4}$/i.test(group) ? binary(Number.parseInt(group, 16), 16) : dottedBits(group),
  );
  return groups.includes(null) ? null : groups.join("");
}

function dottedBits(text: string): string | null {
  const bytes = text.split(".").map(Number);
  const isValid = /^\d{1,3}(?:\.\d{1,3}){3}$/.test(text) && bytes.every((byte) => byte < 256);
  return isValid ? bytes.map((byte) => binary(byte, 8)).join("") : null;
}

function binary(value: number, digits: number): string {
  return value.toString(2).padStart(digits, "0");
}
