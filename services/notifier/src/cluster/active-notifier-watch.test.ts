/**
 * These tests use fake timers. A change that is noticed without advancing the time therefore cannot
 * have been found by the periodic poll.
 */
import { QuorateError } from "@quorate/core";
import { silentLogger } from "@quorate/runtime";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { watchActive } from "./active-notifier-watch.ts";
import type { OutboxClient } from "./outbox-client.ts";

let dc: () => string | null;
let online: string[];
let changes: boolean[];
let watch: ReturnType<typeof watchActive>;
let onElection: (isOpen: boolean) => void;

beforeEach(async () => {
  vi.useFakeTimers();
  dc = () => "node1";
  online = ["node1"];
  changes = [];
  watch = watchActive({
    outbox: {
      dc: async () => dc(),
      isOnline: async (node) => online.includes(node),
      followElections(onChange) {
        onElection = onChange;
        return { close() {} };
      },
    } as OutboxClient,
    node: "node1",
    log: silentLogger,
    clock: { nowMs: () => 0, wallMs: () => 0 },
    onChange: async (share) => void changes.push(share !== null),
  });
  await vi.advanceTimersByTimeAsync(0);
});
afterEach(() => {
  watch.close();
  vi.useRealTimers();
});

const fail = (code: "QUORATE_DISCONNECTED" | "QUORATE_TIMEOUT") => (): never => {
  throw new QuorateError(code, "no answer");
};

test.each([
  { name: "stops delivery if another node is the DC", answer: () => "node2", want: [true, false] },
  { name: "stops delivery if there is no DC", answer: () => null, want: [true, false] },
  {
    name: "stops delivery if the policy-engine has exited",
    answer: fail("QUORATE_DISCONNECTED"),
    want: [true, false],
  },
  {
    name: "keeps delivering if the policy-engine is only slow",
    answer: fail("QUORATE_TIMEOUT"),
    want: [true],
  },
  { name: "keeps delivering if this node is still the DC", answer: () => "node1", want: [true] },
])("check() queries the DC at once and $name", async ({ answer, want }) => {
  dc = answer;
  watch.check();
  watch.check();
  await vi.advanceTimersByTimeAsync(0);
  expect(changes).toEqual(want);
});

test.each([
  { name: "is online, waits for its notifier to commit", nodes: ["node1", "node2"], waits: true },
  { name: "is lost, starts delivering at once", nodes: ["node1"], waits: false },
])("when the previous DC $name", async ({ nodes, waits }) => {
  online = nodes;
  dc = () => "node2";
  watch.check();
  await vi.advanceTimersByTimeAsync(0);
  dc = () => "node1";
  watch.check();
  await vi.advanceTimersByTimeAsync(0);
  expect(changes).toEqual(waits ? [true, false] : [true, false, true]);
  await vi.advanceTimersByTimeAsync(500);
  expect(changes).toEqual([true, false, true]);
});

test("a standby polls only while elections are not reported to it", async () => {
  const queriesIn5s = async (isOpen: boolean) => {
    const query = vi.fn<() => string>(() => "node2");
    dc = query;
    onElection(isOpen);
    await vi.advanceTimersByTimeAsync(5_500);
    return query.mock.calls.length;
  };
  expect(await queriesIn5s(true)).toBe(1);
  expect(await queriesIn5s(false)).toBe(6);
});

test("an election during a query is not missed", async () => {
  dc = () => "node2";
  onElection(true);
  dc = () => "node1";
  onElection(true);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(changes).toEqual([true, false, true]);
});

test("a standby leaves a new DC half a second for its failover", async () => {
  dc = () => "node2";
  onElection(true);
  await vi.advanceTimersByTimeAsync(0);
  expect(changes, "the former DC stops at once").toEqual([true, false]);
  dc = () => "node1";
  onElection(true);
  await vi.advanceTimersByTimeAsync(499);
  expect(changes).toEqual([true, false]);
  await vi.advanceTimersByTimeAsync(1);
  expect(changes).toEqual([true, false, true]);
});
