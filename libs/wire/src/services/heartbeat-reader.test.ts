import type { Beat } from "@quorate/membership";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { decodeHeartbeat, encodeHeartbeat } from "./heartbeat.ts";
import { HeartbeatReader } from "./heartbeat-reader.ts";

const names = fc.constantFrom("a", "node2", "node3", "ö", "a-much-longer-name".repeat(8));
const sessions = fc.dictionary(names, fc.constantFrom("s1", "s2"), { maxKeys: 4 });
const lists = fc.uniqueArray(names, { maxLength: 4 });
const beats: fc.Arbitrary<Beat> = fc.record({
  clusterId: fc.constant("c"),
  from: fc.constantFrom("node2", "node3"),
  bootId: fc.constant("boot"),
  session: fc.constantFrom("s1", "s2"),
  sequence: fc.nat(),
  linkSequence: fc.integer({ min: 1 }),
  link: fc.constantFrom("nats", "udp:lan"),
  echoes: sessions,
  hears: lists,
  suspects: lists,
  suspectedLives: sessions,
  progress: fc.record({
    policyEngineAgeMs: fc.option(fc.nat()),
    executorAgeMs: fc.option(fc.nat()),
  }),
  state: fc.constantFrom("up", "leaving", "daemon-down"),
});

test("the cache never changes the result of decoding a heartbeat", async () => {
  await fc.assert(
    fc.property(fc.array(beats, { maxLength: 12 }), (said) => {
      const reader = new HeartbeatReader();
      for (const bytes of said.map(encodeHeartbeat))
        expect(reader.read(bytes)).toStrictEqual(decodeHeartbeat(bytes));
    }),
  );
});

test("unchanged lists are not decoded again", async () => {
  const reader = new HeartbeatReader();
  const [beat] = await fc.sample(beats, 1);
  const lively = { ...beat!, hears: ["node1"], sequence: 1 };
  const first = reader.read(encodeHeartbeat(lively));
  const second = reader.read(encodeHeartbeat({ ...lively, sequence: 2, link: "other" }));
  expect(second.hears).toBe(first.hears);
  expect(second).toEqual({ ...lively, sequence: 2, link: "other" });
});

test("corrupted bytes give the same result as without the cache", async () => {
  const outcome = (read: () => Beat): unknown => {
    try {
      return read();
    } catch (error) {
      return String(error);
    }
  };
  const reader = new HeartbeatReader();
  await fc.assert(
    fc.property(beats, fc.nat(), fc.nat({ max: 255 }), fc.boolean(), (beat, at, byte, isCut) => {
      const bytes = encodeHeartbeat(beat);
      reader.read(bytes);
      const place = at % bytes.length;
      const spoilt = isCut ? bytes.subarray(0, place) : bytes.with(place, byte);
      expect(outcome(() => reader.read(spoilt))).toStrictEqual(
        outcome(() => decodeHeartbeat(spoilt)),
      );
    }),
  );
});
