/** Parses and compares IPv4 and IPv6 addresses. Source: RFC 4291, "Text Representation". */

interface Address {
  readonly bits: 32 | 128;
  readonly value: bigint;
}

/** Returns null if `text` is not an IP address. Ignores a zone such as `%eth0`. */
function parseAddress(text: string): Address | null {
  const plain = text.replace(/%.*$/, "");
  return plain.includes(":") ? parseLong(plain) : parseShort(plain);
}

function parseShort(text: string): Address | null {
  const parts = text.split(".");
  if (parts.length !== 4 || !parts.every((part) => /^\d{1,3}$/.test(part) && Number(part) < 256)) {
    return null;
  }
  return { bits: 32, value: joined(parts.map(Number), 8) };
}

const GROUPS = 8;

function parseLong(text: string): Address | null {
  // An embedded IPv4 address, as in ::ffff:10.0.0.1
  const mapped = /^(.*:)(\d+\.\d+\.\d+\.\d+)$/.exec(text);
  const tail = mapped === null ? null : parseShort(mapped[2]!);
  if (mapped !== null && tail === null) return null;
  const low = tail === null ? "" : [tail.value >> 16n, tail.value & 0xffffn].map(hex).join(":");
  const [head = "", rest, ...more] = (mapped === null ? text : mapped[1]! + low).split("::");
  if (more.length > 0) return null;
  const first = groupsOf(head);
  const last = rest === undefined ? [] : groupsOf(rest);
  const left = GROUPS - first.length - last.length;
  if (rest === undefined ? left !== 0 : left < 1) return null;
  const groups = [...first, ...Array.from({ length: left }, () => "0"), ...last];
  if (!groups.every((group) => /^[0-9a-f]{1,4}$/i.test(group))) return null;
  return {
    bits: 128,
    value: joined(
      groups.map((group) => Number.parseInt(group, 16)),
      16,
    ),
  };
}

function hex(value: bigint): string {
  return value.toString(16);
}

function groupsOf(text: string): readonly string[] {
  return text === "" ? [] : text.split(":");
}

function joined(parts: readonly number[], bits: number): bigint {
  return parts.reduce((value, part) => (value << BigInt(bits)) | BigInt(part), 0n);
}

export function isSameAddress(one: string, other: string): boolean {
  const [a, b] = [parseAddress(one), parseAddress(other)];
  return a !== null && b !== null && a.bits === b.bits && a.value === b.value;
}

export interface Network {
  readonly address: string;
  readonly prefix: number;
}

/** Whether `address` can be reached in this network without a router. */
export function isInNetwork(address: string, { address: base, prefix }: Network): boolean {
  const [a, b] = [parseAddress(address), parseAddress(base)];
  if (a === null || b === null || a.bits !== b.bits) return false;
  const rest = BigInt(Math.max(0, a.bits - prefix));
  return a.value >> rest === b.value >> rest;
}
