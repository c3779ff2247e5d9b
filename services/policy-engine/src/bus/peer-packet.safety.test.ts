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

test("accepts a forwarded client request", () => {
  const packet: Packet = readPeerPacket(handedOver(encodeCommand(CLEANUP)));
  expect(packet).toEqual({
    clusterId: "uuid",
    kind: "propose",
    from: "n2",
    data: [encodeCommand(CLEANUP)],
  });
});

test("the decoders reject a fragment of a large packet", async () => {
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
  { name: "an empty proposal, reserved for a new leader", data: [new Uint8Array()] },
  { name: "an undecodable proposal", data: [new Uint8Array([1, 2, 3])] },
  {
    name: "an undecodable proposal after a valid one",
    data: [encodeCommand(CLEANUP), new Uint8Array([255, 255])],
  },
  { name: "a fencing result, which only the DC may write", data: [encodeCommand(FENCED)] },
])("rejects the whole packet: $name", ({ data }) => {
  expect(() => readPeerPacket(handedOver(...data))).toThrow(
    expect.objectContaining({ code: "QUORATE_WIRE_INVALID" }),
  );
});
