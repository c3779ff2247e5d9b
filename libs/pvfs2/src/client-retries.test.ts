import { expect, test } from "vitest";
import { DEFAULT_RETRIES, betterRetries, retryDurationMs, readInteger } from "./client-retries.ts";

test("the retry settings of the 2007 guide last two and a half minutes", () => {
  expect(retryDurationMs({ limit: 5, delayMs: 33_000, answerMs: 30_000, transferMs: 30_000 })).toBe(
    150_000,
  );
});

// For any configuration, the suggested settings must last long enough and reconnect quickly.
test.each([0, 1_000, 332_700, 3_600_000])(
  "suggested settings outlast a failover of %i ms",
  (neededMs) => {
    for (const limit of [0, 5, 1_000]) {
      for (const delayMs of [0, 2_000, 33_000, Number.POSITIVE_INFINITY]) {
        for (const answerMs of [0, 30_000, 300_000, Number.POSITIVE_INFINITY]) {
          const better = betterRetries(
            { limit, delayMs, answerMs, transferMs: answerMs },
            neededMs,
          );
          expect(retryDurationMs(better)).toBeGreaterThanOrEqual(neededMs);
          expect(better.delayMs).toBeLessThanOrEqual(1_000);
          expect(Number.isSafeInteger(better.limit)).toBe(true);
          expect(betterRetries(better, neededMs), "suggestions are stable").toStrictEqual(better);
        }
      }
    }
  },
);

test("the default delay is shortened, and the limit raised to match", () => {
  expect(betterRetries(DEFAULT_RETRIES, 100_000)).toStrictEqual({
    limit: 440,
    delayMs: 250,
    answerMs: 30_000,
    transferMs: 30_000,
  });
});

test("a short delay and a high limit are kept", () => {
  const good = { limit: 900, delayMs: 500, answerMs: 30_000, transferMs: 30_000 };
  expect(betterRetries(good, 100_000)).toStrictEqual(good);
});

test.each([
  ["30", 30],
  ["30s", 30],
  ["-1", -1],
  ["0x10", 16],
  ["010", 8],
  ["ten", null],
  ["", null],
])("%j is read as pvfs2-server reads it", (value, want) => {
  expect(readInteger({ name: "N", value, file: "f", line: 1 })).toBe(want);
});
