import { machineFindings } from "@quorate/health";
import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { watchPacemaker } from "./pacemaker-watch.ts";

test("a Pacemaker on the node is a problem until it is masked, and is polled rarely", async () => {
  let facts = { isRunning: false, isEnabled: false };
  let [nowMs, polls] = [0, 0];
  const inspect = async (): Promise<typeof facts> => {
    polls += 1;
    return facts;
  };
  const pacemaker = watchPacemaker({ inspect, clock: { nowMs: () => nowMs }, log: console });
  const findings = () => [...machineFindings("n1", { pacemaker: pacemaker() })];
  const after = async (seconds: number): Promise<readonly string[]> => {
    for (let tick = 0; tick < seconds; tick += 1) {
      nowMs += 1_000;
      findings();
      await setImmediate();
    }
    return findings().map(({ kind, severity, text }) => `${kind} ${severity} ${text}`);
  };
  expect(await after(60)).toEqual([]);
  expect(polls).toBe(2);
  facts = { isRunning: true, isEnabled: true };
  expect(await after(30)).toEqual([
    "pacemaker critical n1: Pacemaker is running, so Quorate starts and stops no resource on " +
      "this node. Run `systemctl stop pacemaker && systemctl mask pacemaker` there",
  ]);
  facts = { isRunning: false, isEnabled: true };
  expect(await after(2)).toEqual([expect.stringMatching(/^pacemaker warning .* is enabled/)]);
  facts = { isRunning: false, isEnabled: false };
  expect(await after(2)).toEqual([]);
});
