/**
 * Time stands still unless a test moves it: whatever happens after the first answer is not the next
 * poll.
 */
import { QuorateError } from "@quorate/core";
import { silentLogger } from "@quorate/runtime";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { ActiveWatch } from "@quorate/notifier";
import { watchActive } from "./active-watch.ts";
import type { OutboxClient } from "./outbox-client.ts";

let dc: () => string | null;
let online: string[];
let changes: boolean[];
let watch: ActiveWatch;

beforeEach(async () => {
  vi.useFakeTimers();
  dc = () => "node1";
  online = ["node1"];
  changes = [];
  watch = watchActive({
    outbox: {
      dc: async () => dc(),
      isOnline: async (node) => online.includes(node),
    } as OutboxClient,
    node: "node1",
    log: silentLogger,
    clock: { nowMs: () => 0, wallMs: () => 0 },
    onChange: async (active) => void changes.push(active),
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
  { name: "another DC ends the delivery", answer: () => "node2", want: [true, false] },
  { name: "so does none", answer: () => null, want: [true, false] },
  {
    name: "so does a policy-engine that has ended",
    answer: fail("QUORATE_DISCONNECTED"),
    want: [true, false],
  },
  { name: "one that is busy does not", answer: fail("QUORATE_TIMEOUT"), want: [true] },
  { name: "a false alarm changes nothing", answer: () => "node1", want: [true] },
])("in doubt it asks at once: $name", async ({ answer, want }) => {
  dc = answer;
  watch.check();
  watch.check();
  await vi.advanceTimersByTimeAsync(0);
  expect(changes).toEqual(want);
});

test.each([
  { name: "is there: its notifier gets time to commit", nodes: ["node1", "node2"], waits: true },
  { name: "is lost: the news of that go out at once", nodes: ["node1"], waits: false },
])("the DC comes from a node that $name", async ({ nodes, waits }) => {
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
