import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { TimeLimit } from "./time-limit.ts";

/** The fake clock. Tests advance it without firing timers, to simulate a paused thread. */
let nowMs = 0;
beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  vi.spyOn(performance, "now").mockImplementation(() => nowMs);
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

function runFor(durationMs: number): void {
  for (let step = 0; step < durationMs; step += 1) {
    nowMs += 1;
    vi.advanceTimersByTime(1);
  }
}

function pauseFor(durationMs: number): void {
  nowMs += durationMs;
}

test("without a pause it expires on time, once, and leaves no timer", () => {
  const onExpiry = vi.fn();
  const limit = new TimeLimit(1_050, { onExpiry });
  runFor(1_049);
  expect(onExpiry).not.toHaveBeenCalled();
  runFor(1);
  expect([onExpiry.mock.calls.length, limit.leftMs(), vi.getTimerCount()]).toEqual([1, 0, 0]);
});

test("a pause of two minutes is not counted, even before the overdue timer has run", () => {
  const onExpiry = vi.fn();
  const limit = new TimeLimit(1_000, { onExpiry });
  runFor(400);
  pauseFor(120_000);
  expect([limit.leftMs(), limit.leftMs(), limit.extensionMs()]).toEqual([600, 600, 120_000]);
  runFor(599);
  expect(onExpiry).not.toHaveBeenCalled();
  runFor(400);
  expect(onExpiry).toHaveBeenCalledOnce();
});

test("a starved machine times out when the extension is used up", () => {
  const onExpiry = vi.fn();
  const limit = new TimeLimit(1_000, { onExpiry, extensionMsMax: 10_000 });
  const startedMs = nowMs;
  for (let round = 0; round < 100 && onExpiry.mock.calls.length === 0; round += 1) {
    pauseFor(1_000);
    vi.advanceTimersToNextTimer();
  }
  expect([nowMs - startedMs, limit.extensionMs()]).toEqual([11_000, 10_000]);
});

test("a cancelled limit leaves no timer", () => {
  new TimeLimit(1_000).cancel();
  expect(vi.getTimerCount()).toBe(0);
});
