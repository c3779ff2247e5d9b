import { testLine } from "@quorate/membership";
import { expect, test } from "vitest";
import { KernelLogReceiver } from "./kernel-log-receiver.ts";

function setUp() {
  const counts = { lines: 0, replies: 0 };
  const receiver = new KernelLogReceiver(() => void (counts.lines += 1));
  const reply = (): void => void (counts.replies += 1);
  const send = (text: string, { from = "n2", nowMs = 0, times = 1 } = {}): void => {
    for (let sent = 0; sent < times; sent++)
      receiver.receive({ packet: Buffer.from(text), from, reply }, nowMs);
  };
  return { counts, receiver, send };
}

test("a flood from one peer is cut to 100 lines a second, and does not affect the others", () => {
  const { counts, send } = setUp();
  send("4,1,1,-;text", { times: 5_000 });
  expect(counts.lines).toBe(1_000);
  send("4,1,1,-;text", { times: 5_000, nowMs: 1_000 });
  expect(counts.lines).toBe(1_100);
  send("4,1,1,-;text", { from: "n3", nowMs: 1_000 });
  expect(counts.lines).toBe(1_101);
});

test("a flood of test lines gets few replies", () => {
  const { counts, send } = setUp();
  send(`11,1,1,-;${testLine("0".repeat(16))}\n`, { times: 5_000 });
  expect(counts).toEqual({ lines: 0, replies: 10 });
});

test("a datagram that is longer than the kernel's is dropped", () => {
  const { counts, send } = setUp();
  send("4,1,1,-;".padEnd(1_001, "x"));
  expect(counts.lines).toBe(0);
});

test("keeps the last receipt of a peer for a few seconds", () => {
  const { receiver, send } = setUp();
  for (const digit of "12") send(`quorate: received crash report test ${digit.repeat(16)}`);
  expect(receiver.receipts(1_000)).toEqual([{ node: "n2", token: "2".repeat(16) }]);
  expect(receiver.receipts(6_000)).toEqual([]);
});
