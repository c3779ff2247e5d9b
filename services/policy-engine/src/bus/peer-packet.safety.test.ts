import type { Command } from "@quorate/replica";
import type { Packet } from "@quorate/policy-engine";
import {
  decodeExecutorReply,
  decodeExecutorReport,
  decodeExecutorRequest,
  encodeCommand,
  encodeRaftPacket,
} from "@quorate/wire";
import { expect, test } from "vitest";
import { readPeerPacket } from "./peer-packet.ts";

const CLEANUP: Command = {
  kind: "cleanup",
  atMs: 1,
  requestId: "r1",
  resource: "fs",
  node: null,
  by: "root",
};
const FENCED: Command = {
  kind: "fenceEnded",
  atMs: 1,
  fenceId: "f1",
  outcome: "succeeded",
  device: "pdu",
  detail: "",
};

function handedOver(...data: readonly Uint8Array[]): Uint8Array {
  return encodeRaftPacket({ clusterId: "uuid", kind: "propose", from: "n2", data });
}

test("a change that a client asked for is taken", () => {
  const packet: Packet = readPeerPacket(handedOver(encodeCommand(CLEANUP)));
  expect(packet).toEqual({
    clusterId: "uuid",
    kind: "propose",
    from: "n2",
    data: [encodeCommand(CLEANUP)],
  });
});

test("a piece of a large packet is no packet to a program that knows no pieces", async () => {
  // What version 0.1.0 does with a message of this kind
  const piece = new Uint8Array([
    7,
    ...new TextEncoder().encode("quorate"),
    1,
    0,
    0,
    0,
    0,
    2,
    0,
    0,
    1,
    2,
    3,
    4,
    5,
    6,
    7,
    8,
    10,
    1,
    65,
  ]);
  const readers = [
    readPeerPacket,
    decodeExecutorReply,
    decodeExecutorReport,
    decodeExecutorRequest,
  ];
  for (const read of readers)
    expect(() => read(piece)).toThrow(expect.objectContaining({ code: "QUORATE_WIRE_INVALID" }));
});

test.each([
  { name: "an empty proposal, the mark of a new leader's first entry", data: [new Uint8Array()] },
  { name: "one that no replica can read", data: [new Uint8Array([1, 2, 3])] },
  {
    name: "one of them after good ones",
    data: [encodeCommand(CLEANUP), new Uint8Array([255, 255])],
  },
  { name: "an outcome of a fencing, which is the DC's to write", data: [encodeCommand(FENCED)] },
])("$name is refused as a whole", ({ data }) => {
  expect(() => readPeerPacket(handedOver(...data))).toThrow(
    expect.objectContaining({ code: "QUORATE_WIRE_INVALID" }),
  );
});
