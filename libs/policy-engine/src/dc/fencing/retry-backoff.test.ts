import { expect, test } from "vitest";
import { RetryBackoff } from "./retry-backoff.ts";

/** Returns the pause after each of a series of immediate failures. */
function pauses(turns: number, failures: number): readonly number[] {
  const retry = new RetryBackoff(16_000);
  let nowMs = 0;
  return Array.from({ length: failures }, () => {
    const failedMs = nowMs;
    retry.failed("node2", nowMs, turns);
    while (!retry.isOver("node2", nowMs)) nowMs += 500;
    return nowMs - failedMs;
  });
}

test("each pause is twice as long as the one before, up to the longest", () => {
  expect(pauses(1, 7)).toEqual([500, 1_000, 2_000, 4_000, 8_000, 16_000, 16_000]);
});

test("pauses grow only after every gateway has been tried", () => {
  expect(pauses(3, 7)).toEqual([500, 500, 500, 1_000, 1_000, 1_000, 2_000]);
});
