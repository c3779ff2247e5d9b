import { afterEach, expect, test, vi } from "vitest";
import { every, runIntervalsEarly } from "./timers.ts";

afterEach(() => void vi.useRealTimers());

test("a thread's intervals fire together, regardless of when they started", () => {
  vi.useFakeTimers();
  const ends: string[] = [];
  const begin = (periodMs: number): (() => void) =>
    every(periodMs, () => ends.push(`${periodMs} at ${performance.now()}`));
  const stops = [begin(100)];
  vi.advanceTimersByTime(130);
  stops.push(begin(50));
  vi.advanceTimersByTime(77);
  stops.push(begin(100));
  ends.length = 0;
  vi.advanceTimersByTime(1_000);
  const times = new Set(ends.map((end) => end.split(" at ")[1]));
  expect(ends.length).toBe(10 + 20 + 10);
  expect(times.size).toBe(20);
  for (const stop of stops) stop();
  vi.advanceTimersByTime(1_000);
  expect(ends.length).toBe(40);
});

test("an interval that runs early keeps its rate, and falls back to its own timer", () => {
  vi.useFakeTimers();
  const calls = { early: 0, timer: 0 };
  let source = "timer";
  const stop = every(500, () => (calls[source] += 1));
  vi.advanceTimersToNextTimer();
  for (let wakeUp = 0; wakeUp < 50; wakeUp++) {
    vi.advanceTimersByTime(100);
    source = "early";
    runIntervalsEarly();
    source = "timer";
  }
  expect(calls).toEqual({ early: 10, timer: 1 });
  vi.advanceTimersByTime(1_450);
  expect(calls).toEqual({ early: 10, timer: 3 });
  stop();
  runIntervalsEarly();
  expect(calls).toEqual({ early: 10, timer: 3 });
});
