import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Timers } from "./io-interfaces.ts";
import { WakeTimer } from "./wake-timer.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Returns the times at which the timer fired, relative to the start. */
function wakeTimes(use: (timer: WakeTimer, clock: { nowMs(): number }) => void): number[] {
  const startMs = Date.now();
  const nowMs = (): number => Date.now() - startMs;
  const after: Timers["after"] = (delayMs, act) => {
    const timer = setTimeout(act, delayMs);
    return () => clearTimeout(timer);
  };
  const clock: Timers = { nowMs, wallMs: nowMs, after, every: after };
  const times: number[] = [];
  use(new WakeTimer(clock, () => void times.push(clock.nowMs())), clock);
  vi.advanceTimersByTime(10_000);
  return times;
}

test.each([
  { name: "wakes once, never early", set: [500], want: [501] },
  { name: "a deadline in the past fires immediately", set: [-3], want: [1] },
  { name: "the latest deadline wins", set: [500, 900], want: [901] },
  { name: "null cancels the timer", set: [500, null], want: [] },
])("$name", ({ set, want }) => {
  expect(wakeTimes((timer) => set.forEach((wakeMs) => timer.set(wakeMs)))).toEqual(want);
});

test("does not fire after stop()", () => {
  const times = wakeTimes((timer) => {
    timer.set(500);
    timer.stop();
  });
  expect(times).toEqual([]);
});
