import { expect, test } from "vitest";
import { EventQueue } from "./event-queue.ts";
import { MachineClock } from "./machine-clock.ts";

/** Traces a 300 ms timer and 300 ms of work on a machine that is paused from 100 ms to 1,100 ms. */
function trace(stopsClock: boolean, { losesPower = false } = {}): readonly string[] {
  const queue = new EventQueue();
  const clock = new MachineClock(queue);
  const lines: string[] = [];
  const note = (what: string) => () => void lines.push(`${what} ${queue.nowMs} ${clock.nowMs}`);
  clock.after(300, () => clock.whenRunning(note("timer")));
  clock.afterWork(300, note("work"));
  queue.after(100, () => clock.pause({ lastsMs: 1_000, stopsClock }));
  if (losesPower) queue.after(500, () => clock.reset());
  else queue.after(1_100, () => clock.resume(note("resumed")));
  while (queue.next(10_000));
  return lines;
}

test("with a running clock, timers are overdue after a pause and work is not done", () => {
  expect(trace(false)).toEqual(["resumed 1100 1100", "timer 1100 1100", "work 1300 1300"]);
});

test("with a stopped clock, the machine cannot tell that it was paused", () => {
  expect(trace(true)).toEqual(["resumed 1100 100", "timer 1300 300", "work 1300 300"]);
});

test("a power loss discards the timers that became due during the pause", () => {
  expect(trace(false, { losesPower: true })).not.toContainEqual(expect.stringMatching(/^timer/));
});
