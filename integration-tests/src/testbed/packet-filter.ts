/**
 * Generates a classic BPF program that drops packets, for `tc filter ... bpf da bytecode`. No other
 * method works on every Debian machine: netem is often omitted, and iptables is not installed.
 */
import type { PacketKind, PacketLoss } from "./machine.ts";

/**
 * A BPF instruction: opcode, jump if true, jump if false, operand. A jump is the number of
 * instructions to skip.
 */
type Instruction = readonly [code: number, jt: number, jf: number, k: number];

const LOAD_BYTE = 0x30;
const LOAD_HALF = 0x28;
const LOAD_WORD = 0x20;
const IF_EQUAL = 0x15;
const IF_AT_LEAST = 0x35;
const RETURN = 0x06;
/** Offsets in an Ethernet frame whose IP header has no options. */
const ETHER_TYPE = 12;
const LENGTH = 16;
const PROTOCOL = 23;
const SOURCE = 26;
const DESTINATION = 30;
const SOURCE_PORT = 34;
const DESTINATION_PORT = 36;
const IPV4 = 0x0800;
const TCP = 6;
const UDP = 17;
/** Loading from this special offset yields a random 32-bit number. */
const RANDOM = 0xfffff038;
/** The return values that tell `tc` to drop or to pass a packet. */
const LOSE = 2;
const PASS = 0xffffffff;

/**
 * Returns the BPF program for these rules. The program drops only IPv4 packets, so ARP keeps
 * working, as with an overloaded switch.
 */
export function packetFilter(losses: readonly PacketLoss[]): string {
  const rules = losses.flatMap(lose);
  const isIpv4: readonly Instruction[] = [
    [LOAD_HALF, 0, 0, ETHER_TYPE],
    [IF_EQUAL, 1, 0, IPV4],
    [RETURN, 0, 0, PASS],
  ];
  const program = [...isIpv4, ...rules, [RETURN, 0, 0, PASS] as const];
  return `${program.length},${program.map((instruction) => `${instruction.join(" ")},`).join("")}`;
}

function lose({ direction, peer, percent, only }: PacketLoss): Instruction[] {
  const verdict: Instruction[] = [[RETURN, 0, 0, LOSE]];
  if (percent < 100) {
    const bound = Math.round((percent / 100) * 2 ** 32);
    verdict.unshift([LOAD_WORD, 0, 0, RANDOM], [IF_AT_LEAST, 1, 0, bound]);
  }
  if (only !== undefined) verdict.unshift(...skipUnless(only, verdict.length));
  if (peer === null) return verdict;
  const place = direction === "out" ? DESTINATION : SOURCE;
  return [[LOAD_WORD, 0, 0, place], [IF_EQUAL, 0, verdict.length, addressWord(peer)], ...verdict];
}

/** Returns instructions that skip the next `count` ones, unless the packet is of this kind. */
function skipUnless(kind: PacketKind, count: number): Instruction[] {
  if (kind === "udp")
    return [
      [LOAD_BYTE, 0, 0, PROTOCOL],
      [IF_EQUAL, 0, count, UDP],
    ];
  if ("longerThan" in kind) {
    return [
      [LOAD_HALF, 0, 0, LENGTH],
      [IF_AT_LEAST, 0, count, kind.longerThan + 1],
    ];
  }
  const ports: Instruction[] = [
    [LOAD_HALF, 0, 0, SOURCE_PORT],
    [IF_EQUAL, 2, 0, kind.tcpPort],
    [LOAD_HALF, 0, 0, DESTINATION_PORT],
    [IF_EQUAL, 0, count, kind.tcpPort],
  ];
  return [[LOAD_BYTE, 0, 0, PROTOCOL], [IF_EQUAL, 0, ports.length + count, TCP], ...ports];
}

function addressWord(address: string): number {
  return address.split(".").reduce((word, octet) => word * 256 + Number(octet), 0);
}
