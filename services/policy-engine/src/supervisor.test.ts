import type { InstanceHooks } from "@quorate/policy-engine";
import { QuorateError } from "@quorate/core";
import { silentLogger, systemClock } from "@quorate/runtime";
import { expect, test } from "vitest";
import { type Restartable, createSupervisor } from "./supervisor.ts";

const FULL = new QuorateError("QUORATE_STORE_FAILED", "the disk is full");
const PAUSE_MS = { first: 1, max: 4 };

/**
 * Creates a supervisor with fake instances that record their calls. `failures` has the error to
 * throw at each start, or null for success.
 */
function setUp(failures: readonly (Error | null)[] = []): {
  readonly supervisor: Restartable;
  readonly story: string[];
  readonly fail: (error: unknown) => void;
  readonly renew: () => void;
} {
  const story: string[] = [];
  const renewals: (() => void)[] = [];
  const tell: ((error: unknown) => void)[] = [];
  const begin = ({ onFailure, onRestartRequest }: InstanceHooks): Restartable => {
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
  const supervisor = createSupervisor({
    log: silentLogger,
    clock: systemClock,
    begin,
    crash,
    pauseMs: PAUSE_MS,
  });
  return {
    supervisor,
    story,
    fail: (error) => tell.at(-1)!(error),
    renew: () => renewals.at(-1)!(),
  };
}

test("shuts down after a failed write, and restarts until a start succeeds", async () => {
  const { supervisor, story, fail } = setUp([null, FULL, FULL]);
  await supervisor.start();
  fail(FULL);
  await expect.poll(() => story.at(-1)).toBe("start 4");
  await supervisor.stopIntake();
  await supervisor.close();
  const ends = (number: number): string[] => [
    `start ${number}`,
    `stop ${number}`,
    `close ${number}`,
  ];
  expect(story).toEqual([1, 2, 3, 4].flatMap(ends));
});

test("restarts immediately after the store was replaced, and retries on failure", async () => {
  const { supervisor, story, renew } = setUp([null, FULL, null]);
  await supervisor.start();
  renew();
  await expect.poll(() => story.at(-1)).toBe("start 3");
  renew();
  await expect.poll(() => story.at(-1)).toBe("start 4");
  await supervisor.stopIntake();
  await supervisor.close();
  expect(story.slice(0, 4)).toEqual(["start 1", "stop 1", "close 1", "start 2"]);
});

test("crashes on any other failure, and rejects if the first start fails", async () => {
  const { supervisor, story, fail } = setUp();
  await supervisor.start();
  fail(new Error("a defect"));
  expect(story).toEqual(["start 1", "crash: Error: a defect"]);
  await expect(setUp([FULL]).supervisor.start()).rejects.toBe(FULL);
  await supervisor.close();
});

test("does not restart if stopped while it waits to retry", async () => {
  const { supervisor, story, fail } = setUp();
  await supervisor.start();
  fail(FULL);
  await supervisor.stopIntake();
  await supervisor.close();
  expect(story.filter((line) => line.startsWith("start"))).toEqual(["start 1"]);
});
