/**
 * Tests the BPF programs by running them in a small interpreter. The chaos tests check that `tc`
 * accepts the programs.
 */
import { expect, test } from "vitest";
import type { PacketKind, PacketLoss } from "./machine.ts";
import { packetFilter } from "./packet-filter.ts";

const IPV4 = 0x0800;
const ARP = 0x0806;
const TCP = 6;
const UDP = 17;

interface Packet {
  readonly type?: number;
  readonly from: string;
  readonly to: string;
  /** The kernel's random number for this packet, scaled to between 0 and 1. */
  readonly chance?: number;
  readonly protocol?: number;
  readonly ports?: readonly [source: number, destination: number];
  readonly bytes?: number;
}

function isLost(losses: readonly PacketLoss[], packet: Packet): boolean {
  const [length, ...lines] = packetFilter(losses).split(",").slice(0, -1);
  expect(lines).toHaveLength(Number(length));
  const program = lines.map((line) => line.split(" ").map(Number));
  const frame = new DataView(new ArrayBuffer(38));
  frame.setUint16(16, packet.bytes ?? 100);
  frame.setUint8(23, packet.protocol ?? TCP);
  packet.ports?.forEach((port, index) => frame.setUint16(34 + 2 * index, port));
  frame.setUint16(12, packet.type ?? IPV4);
  packet.from.split(".").forEach((octet, index) => frame.setUint8(26 + index, Number(octet)));
  packet.to.split(".").forEach((octet, index) => frame.setUint8(30 + index, Number(octet)));
  const random = (packet.chance ?? 0.5) * 2 ** 32;
  let word = 0;
  for (let at = 0; ; at += 1) {
    const [code, jt = 0, jf = 0, k = 0] = program[at]!;
    if (code === 0x30) word = frame.getUint8(k);
    else if (code === 0x28) word = frame.getUint16(k);
    else if (code === 0x20) word = k === 0xfffff038 ? random : frame.getUint32(k);
    else if (code === 0x15) at += word === k ? jt : jf;
    else if (code === 0x35) at += word >= k ? jt : jf;
    else return k === 2;
  }
}

const [A, B, C] = ["10.77.0.1", "10.77.0.2", "10.77.0.254"];
const toB: PacketLoss = { direction: "out", peer: B, percent: 100 };
const fromB: PacketLoss = { direction: "in", peer: B, percent: 100 };
const someToC: PacketLoss = { direction: "out", peer: C, percent: 30 };
const some: PacketLoss = { direction: "out", peer: null, percent: 30 };

test.each<{ name: string; losses: PacketLoss[]; packet: Packet; lost: boolean }>([
  { name: "no rule", losses: [], packet: { from: A, to: B }, lost: false },
  { name: "to the peer", losses: [toB], packet: { from: A, to: B }, lost: true },
  { name: "to another", losses: [toB], packet: { from: A, to: C }, lost: false },
  { name: "an ARP packet", losses: [toB], packet: { type: ARP, from: A, to: B }, lost: false },
  { name: "from the peer", losses: [fromB], packet: { from: B, to: A }, lost: true },
  { name: "from another", losses: [fromB], packet: { from: C, to: A }, lost: false },
  {
    name: "30 %, draw above",
    losses: [some],
    packet: { from: A, to: B, chance: 0.31 },
    lost: false,
  },
  {
    name: "30 %, draw below",
    losses: [some],
    packet: { from: A, to: B, chance: 0.29 },
    lost: true,
  },
  {
    name: "the second rule, draw above",
    losses: [toB, someToC],
    packet: { from: A, to: C, chance: 0.31 },
    lost: false,
  },
  {
    name: "the second rule, draw below",
    losses: [toB, someToC],
    packet: { from: A, to: C, chance: 0.29 },
    lost: true,
  },
  {
    name: "passed by the first rule, dropped by the second",
    losses: [someToC, toB],
    packet: { from: A, to: B, chance: 0.9 },
    lost: true,
  },
])("$name: $lost", ({ losses, packet, lost }) => {
  expect(isLost(losses, packet)).toBe(lost);
});

test.each<{ only: PacketKind; packet: Partial<Packet>; lost: boolean }>([
  { only: "udp", packet: { protocol: UDP }, lost: true },
  { only: "udp", packet: { protocol: TCP }, lost: false },
  { only: { tcpPort: 4222 }, packet: { ports: [4222, 50_000] }, lost: true },
  { only: { tcpPort: 4222 }, packet: { ports: [50_000, 4222] }, lost: true },
  { only: { tcpPort: 4222 }, packet: { ports: [50_000, 80] }, lost: false },
  { only: { tcpPort: 4222 }, packet: { protocol: UDP, ports: [4222, 4222] }, lost: false },
  { only: { longerThan: 1400 }, packet: { bytes: 1400 }, lost: false },
  { only: { longerThan: 1400 }, packet: { bytes: 1401 }, lost: true },
])("only $only, and a packet with $packet: $lost", ({ only, packet, lost }) => {
  const losses = [{ ...toB, only }];
  expect(isLost(losses, { from: A, to: B, ...packet })).toBe(lost);
  expect(isLost(losses, { from: A, to: C, ...packet })).toBe(false);
  expect(isLost([...losses, toB], { from: A, to: B, ...packet })).toBe(true);
});
