/** Parses /proc/net/tcp and /proc/net/tcp6 (see proc(5)). */
import type { TcpClient } from "@quorate/wire";

const ESTABLISHED = "01";
const COUNTERS = ["ActiveOpens", "PassiveOpens", "CurrEstab"];
/** The prefix of an IPv4-mapped IPv6 address. */
const MAPPED = "00000000000000000000ffff";

/** Returns the clients connected to `address`, which is 4 or 16 bytes in hexadecimal. */
export function clientsOf(address: string, table: string): readonly TcpClient[] {
  const local = (digits: string): string => swapped(digits).toUpperCase();
  const isShort = address.length === 8;
  const places = isShort ? [address, `${MAPPED}${address}`].map(local) : [local(address)];
  return places.flatMap((place) => {
    const line = new RegExp(` ${place}:(.{4}) ([0-9A-F]+):(.{4}) ${ESTABLISHED} `, "g");
    return [...table.matchAll(line)].map(([, serverPort = "", client = "", port = ""]) => ({
      address: shortened(swapped(client.toLowerCase())),
      port: Number.parseInt(port, 16),
      serverPort: Number.parseInt(serverPort, 16),
    }));
  });
}

/**
 * Returns a string from /proc/net/snmp that changes when an IPv4 or IPv6 connection opens or
 * closes. Returns null if the counters are missing.
 */
export function connectionCounts(snmp: string): string | null {
  const lines = snmp.split("\n").filter((line) => line.startsWith("Tcp: "));
  const [names = [], values = []] = lines.map((line) => line.split(" "));
  const counts = COUNTERS.map((name) => values[names.indexOf(name)]);
  return counts.includes(undefined) ? null : counts.join(" ");
}

/**
 * Reverses the bytes of each 32-bit word in a hexadecimal string. The kernel prints addresses in
 * host byte order, which is assumed to be little-endian.
 */
function swapped(digits: string): string {
  return digits.replaceAll(/(..)(..)(..)(..)/g, "$4$3$2$1");
}

function shortened(address: string): string {
  return address.startsWith(MAPPED) ? address.slice(MAPPED.length) : address;
}
