import { setImmediate } from "node:timers/promises";
import { silentLogger } from "@quorate/runtime";
import { expect, test } from "vitest";
import { watchJetStream } from "./jetstream-watch.ts";

function watched() {
  const state = { isOn: true as boolean | null, isMember: true, probes: 0, asks: 0, restarts: 0 };
  let nowMs = 0;
  const fault = watchJetStream({
    node: "b",
    async probe() {
      state.probes += 1;
      return state.isOn === null ? null : { isOn: state.isOn, serverId: `${state.restarts}` };
    },
    async askServers() {
      state.asks += 1;
      const followers = state.isMember ? [{ server: "b", silentMs: 500 }] : [];
      const group = { version: "2.10.27", leader: "a", groupSize: 3, peers: ["b", "c"] };
      return ["a", "b"].map((server) => ({ server, ...group, followers, replicas: [] }));
    },
    server: { take: async () => void (state.restarts += 1) },
    clock: { nowMs: () => nowMs },
    log: silentLogger,
  });
  const after = async (seconds: number, change: Partial<typeof state> = {}) => {
    Object.assign(state, change);
    for (let tick = 0; tick < seconds; tick += 1) {
      nowMs += 1_000;
      fault();
      await setImmediate();
    }
    return fault();
  };
  return { state, after };
}

test("only an answer changes the result, and a healthy server is probed rarely", async () => {
  const { state, after } = watched();
  expect(await after(60, { isOn: null })).toBeNull();
  expect(await after(240, { isOn: true })).toBeNull();
  expect(state).toMatchObject({ probes: 5, asks: 1 });
  expect(await after(60, { isOn: false })).toBe("off");
  expect(await after(60, { isOn: null })).toBe("off");
  expect(await after(5, { isOn: true })).toBeNull();
});

test("a server that joins late, or falls silent after it has joined, keeps running", async () => {
  const { state, after } = watched();
  await after(80, { isMember: false });
  await after(10, { isMember: true });
  expect([await after(600, { isMember: false }), state.restarts]).toEqual([null, 0]);
});

test("a server that is left out is restarted once, and then reported until it joins", async () => {
  const { state, after } = watched();
  expect([await after(90, { isMember: false }), state.restarts]).toEqual([null, 1]);
  expect([await after(600), state.restarts]).toEqual(["left-out", 1]);
  expect(await after(60, { isMember: true })).toBeNull();
});
