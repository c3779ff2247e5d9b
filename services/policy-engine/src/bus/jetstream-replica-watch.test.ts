import { setImmediate } from "node:timers/promises";
import { silentLogger } from "@quorate/runtime";
import { expect, test } from "vitest";
import { watchReplica } from "./jetstream-replica-watch.ts";

/** Watches the replica of b. Each check takes the next number of events that it lacks. */
async function watched(missing: readonly (number | "off")[]) {
  const left = [...missing];
  const reportOf = (server: string, messages: number) => {
    const group = {
      leader: "a",
      followers: ["b", "c"].map((one) => ({ server: one, silentMs: 1 })),
    };
    const ends = { first: { sequence: 1, ageMs: 1e6 }, last: { sequence: messages, ageMs: 1e6 } };
    const replica = {
      stream: "s",
      ...group,
      ...ends,
      messages,
      bytes: messages,
      lastStoredAtMs: 0,
    };
    return { server, version: "2.10.27", ...group, groupSize: 3, peers: [], replicas: [replica] };
  };
  let minutes = 0;
  const difference = watchReplica({
    node: "b",
    stream: "s",
    async askServers() {
      const next = left.shift()!;
      if (next === "off") throw new Error("no server answers");
      return [reportOf("a", 100), reportOf("b", 100 - next), reportOf("c", 100)];
    },
    clock: { nowMs: () => minutes * 60_000 },
    log: silentLogger,
  });
  while (left.length > 0) {
    minutes += 1;
    difference();
    await setImmediate();
  }
  return { minutes, cause: difference()?.cause ?? null };
}

test.each([
  { name: "equal replicas are compared rarely", missing: [0, 0, 0], minutes: 21, cause: null },
  { name: "a replica that catches up", missing: [90, 70, 40, 10], minutes: 4, cause: null },
  { name: "a replica that lags twice", missing: [5, 5], minutes: 2, cause: null },
  { name: "a replica that stays behind", missing: [5, 5, 6], minutes: 3, cause: "fewer events" },
  { name: "no answer", missing: [5, 5, 5, "off"], minutes: 4, cause: "fewer events" },
  { name: "a repaired replica", missing: [5, 5, 5, 0], minutes: 4, cause: null },
] as const)("$name", async ({ missing, minutes, cause }) => {
  expect(await watched(missing)).toEqual({ minutes, cause });
});
