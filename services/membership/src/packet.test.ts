import type { Beat } from "@quorate/membership";
import { createRingSeal } from "@quorate/runtime";
import { expect, test } from "vitest";
import { HeartbeatReader } from "@quorate/wire";
import { PACKET_BYTES_MAX, openPacket, sealBeat } from "./packet.ts";

const withKey = (key: string) => createRingSeal({ key, former: null });
const KEY = withKey("0123456789abcdef");
const seal = (beat: Beat, key = KEY): Uint8Array => sealBeat(beat, key)[0]!;
const BEAT: Beat = {
  clusterId: "t",
  from: "a",
  bootId: "boot",
  session: "s",
  sequence: 7,
  link: "nats",
  echoes: { b: "x" },
  hears: ["b"],
  suspects: ["c"],
  suspectedLives: {},
  progress: { policyEngineAgeMs: 3, executorAgeMs: null },
  state: "up",
};
test("a signed heartbeat verifies with the same key", () => {
  expect(openPacket(seal(BEAT), KEY, new HeartbeatReader())).toEqual({
    ok: true,
    beat: BEAT,
    isCurrent: true,
  });
});

test.each([
  { name: "another key", packet: seal(BEAT, withKey("another key, as long")), why: "signature" },
  { name: "one bit of the content", packet: flipped(seal(BEAT), 40), why: "signature" },
  { name: "one bit of the signature", packet: flipped(seal(BEAT), 3), why: "signature" },
  { name: "cut off", packet: seal(BEAT).subarray(0, 60), why: "signature" },
  { name: "an empty packet", packet: new Uint8Array(), why: "signature" },
  { name: "a zero signature without a body", packet: new Uint8Array(32), why: "signature" },
  { name: "a signed empty body", packet: KEY.seal(new Uint8Array())[0]!, why: "malformed" },
  {
    name: "larger than any heartbeat",
    packet: seal({ ...BEAT, bootId: "b".repeat(PACKET_BYTES_MAX) }),
    why: "size",
  },
])("rejects: $name", ({ packet, why }) =>
  expect(openPacket(packet, KEY, new HeartbeatReader())).toEqual({ ok: false, why }),
);

test("a heartbeat of the largest cluster fits, with the longest names and all peers suspected", () => {
  const names = Array.from({ length: 64 }, (_, index) => `${index}`.padStart(63, "n"));
  const bootId = "01234567-89ab-cdef-0123-456789abcdef";
  const beat: Beat = {
    ...BEAT,
    from: names[0]!,
    bootId,
    session: "0123456789abcdef",
    hears: [],
    suspects: names.slice(1),
    echoes: Object.fromEntries(names.map((name) => [name, "0123456789abcdef"])),
    suspectedLives: Object.fromEntries(names.map((name) => [name, bootId])),
  };
  expect(openPacket(seal(beat), KEY, new HeartbeatReader())).toEqual({
    ok: true,
    beat,
    isCurrent: true,
  });
});

function flipped(packet: Uint8Array, at: number): Uint8Array {
  const copy = Uint8Array.from(packet);
  copy[at]! ^= 1;
  return copy;
}
