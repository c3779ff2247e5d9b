/** Connections in the kernel's table: /proc/net/tcp and tcp6 (proc(5)). Pure. */
import type { TcpClient } from "@quorate/wire";

const ESTABLISHED = "01";
const COUNTERS = ["ActiveOpens", "PassiveOpens", "CurrEstab"];
/** How an IPv4 client of a server for IPv6 stands there. */
const MAPPED = "00000000000000000000ffff";

/** Those that are connected to this address of 4 or 16 bytes in hexadecimal digits. */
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
 * Of /proc/net/snmp: another text when a connection has begun or ended, of IPv4 or IPv6. Null: it
 * has no such counters.
 */
export function connectionCounts(snmp: string): string | null {
  const lines = snmp.split("\n").filter((line) => line.startsWith("Tcp: "));
  const [names = [], values = []] = lines.map((line) => line.split(" "));
  const counts = COUNTERS.map((name) => values[names.indexOf(name)]);
  return counts.includes(undefined) ? null : counts.join(" ");
}

/**
 * The kernel prints words of four bytes in the order of the processor, which is a little-endian
 * one.
 */
function swapped(digits: string): string {
  return digits.replaceAll(/(..)(..)(..)(..)/g, "$4$3$2$1");
}

function shortened(address: string): string {
  return address.startsWith(MAPPED) ? address.slice(MAPPED.length) : address;
}
