import { afterEach, expect, test, vi } from "vitest";
import { every } from "./timers.ts";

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
