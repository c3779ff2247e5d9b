import { execFileSync } from "node:child_process";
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

// A busy machine causes fewer voluntary context switches, never more
test.each([
  ["timer", "systemTimers({}).after(10, () => {})()"],
  ["unreferenced time limit", "new TimeLimit(10, { ref: false }).cancel()"],
])("a cancelled %s does not wake the thread", (_, startAndCancel) => {
  const script = `
    import { readFileSync } from "node:fs";
    import { setImmediate, setTimeout } from "node:timers/promises";
    import { systemTimers } from "${new URL("timers.ts", import.meta.url).href}";
    import { TimeLimit } from "${new URL("time-limit.ts", import.meta.url).href}";
    const status = () => readFileSync("/proc/thread-self/status", "utf8");
    const sleeps = () => status().match(/^voluntary\\D+(\\d+)/m)[1];
    const counts = [];
    for (let round = 0; round < 21; round++) {
      await setImmediate();
      const before = sleeps();
      ${startAndCancel};
      await setTimeout(30);
      counts.push(sleeps() - before);
    }
    console.log(counts.sort((a, b) => a - b)[10]);`;
  const median = execFileSync(process.execPath, ["--input-type=module", "--eval", script]);
  expect(Number.parseInt(String(median))).toBeLessThanOrEqual(1);
});
