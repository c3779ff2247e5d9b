import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { watchJetStream } from "./jetstream-watch.ts";

test("only an answer changes the result, and a healthy server is probed rarely", async () => {
  let answer: boolean | null = null;
  let [nowMs, probes] = [0, 0];
  const probe = async (): Promise<boolean | null> => {
    probes += 1;
    return answer;
  };
  const isOff = watchJetStream({ probe, clock: { nowMs: () => nowMs } });
  const after = async (seconds: number, next: boolean | null): Promise<boolean> => {
    answer = next;
    for (let tick = 0; tick < seconds; tick += 1) {
      nowMs += 1_000;
      isOff();
      await setImmediate();
    }
    return isOff();
  };
  expect([await after(60, null), await after(120, true), probes]).toEqual([false, false, 3]);
  expect(await after(60, false)).toBe(true);
  expect(await after(60, null)).toBe(true);
  expect(await after(5, true)).toBe(false);
});
