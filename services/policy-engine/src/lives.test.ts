import type { InstanceHooks } from "@quorate/policy-engine";
import { QuorateError } from "@quorate/core";
import { silentLogger, systemClock } from "@quorate/runtime";
import { expect, test } from "vitest";
import { type Life, createLives } from "./lives.ts";

const FULL = new QuorateError("QUORATE_STORE_FAILED", "the disk is full");
const PAUSE_MS = { first: 1, max: 4 };

/** Creates fake instances that record their calls. `failures` has the error of each start. */
function rehearse(failures: readonly (Error | null)[] = []): {
  readonly lives: Life;
  readonly story: string[];
  readonly fail: (error: unknown) => void;
  readonly renew: () => void;
} {
  const story: string[] = [];
  const renewals: (() => void)[] = [];
  const tell: ((error: unknown) => void)[] = [];
  const begin = ({ onFailure, onRestartRequest }: InstanceHooks): Life => {
    renewals.push(onRestartRequest);
    const number = tell.push(onFailure);
    const say = (what: string): Promise<void> =>
      Promise.resolve(void story.push(`${what} ${number}`));
    const failure = failures[number - 1] ?? null;
    return {
      start: async () => {
        await say("start");
        if (failure !== null) throw failure;
      },
      stopIntake: () => say("stop"),
      close: () => say("close"),
    };
  };
  const crash = (error: unknown): void => void story.push(`crash: ${String(error)}`);
  const lives = createLives({
    log: silentLogger,
    clock: systemClock,
    begin,
    crash,
    pauseMs: PAUSE_MS,
  });
  return { lives, story, fail: (error) => tell.at(-1)!(error), renew: () => renewals.at(-1)!() };
}

test("shuts down after a failed write, and restarts until a start succeeds", async () => {
  const { lives, story, fail } = rehearse([null, FULL, FULL]);
  await lives.start();
  fail(FULL);
  await expect.poll(() => story.at(-1)).toBe("start 4");
  await lives.stopIntake();
  await lives.close();
  const ends = (number: number): string[] => [
    `start ${number}`,
    `stop ${number}`,
    `close ${number}`,
  ];
  expect(story).toEqual([1, 2, 3, 4].flatMap(ends));
});

test("restarts immediately after the store was replaced, and retries on failure", async () => {
  const { lives, story, renew } = rehearse([null, FULL, null]);
  await lives.start();
  renew();
  await expect.poll(() => story.at(-1)).toBe("start 3");
  renew();
  await expect.poll(() => story.at(-1)).toBe("start 4");
  await lives.stopIntake();
  await lives.close();
  expect(story.slice(0, 4)).toEqual(["start 1", "stop 1", "close 1", "start 2"]);
});

test("crashes on any other failure, and rejects if the first start fails", async () => {
  const { lives, story, fail } = rehearse();
  await lives.start();
  fail(new Error("a defect"));
  expect(story).toEqual(["start 1", "crash: Error: a defect"]);
  await expect(rehearse([FULL]).lives.start()).rejects.toBe(FULL);
  await lives.close();
});

test("does not restart if stopped while it waits to retry", async () => {
  const { lives, story, fail } = rehearse();
  await lives.start();
  fail(FULL);
  await lives.stopIntake();
  await lives.close();
  expect(story.filter((line) => line.startsWith("start"))).toEqual(["start 1"]);
});
