import { expect, test } from "vitest";
import { type Failure, type RetryLimits, type AttemptHistory, verdictOn } from "./retry-policy.ts";

const LIMITS: RetryLimits = { retryMs: { first: 500, max: 30_000 }, deadLetterAfter: null };
const FIRST: AttemptHistory = { tries: 1, overtaken: 0, refused: 0 };
const BUSY: Failure = { kind: "failed", reason: "451", isOfEvent: true };
const AWAY: Failure = { kind: "failed", reason: "ECONNREFUSED" };
const LOGIN: Failure = { kind: "misconfigured", reason: "535" };
const REFUSED: Failure = { kind: "refused", reason: "554" };

/** Returns the wait in seconds after each of the first `tries` attempts. */
function waits(failure: Failure, tries: number): readonly number[] {
  return Array.from({ length: tries }, (_, before) => {
    const verdict = verdictOn(failure, { ...FIRST, tries: before + 1 }, LIMITS);
    return verdict.kind === "again" ? verdict.waitMs / 1_000 : Number.NaN;
  });
}

test("retries a temporary failure forever, with backoff", () => {
  expect(waits(AWAY, 9)).toEqual([0.5, 1, 2, 4, 8, 16, 30, 30, 30]);
  expect(verdictOn(AWAY, { ...FIRST, tries: 1e9 }, LIMITS)).toMatchObject({ waitMs: 30_000 });
});

test.each([
  { name: "longer than the backoff", retryAfterMs: 3_600_000, want: 3_600_000 },
  { name: "shorter than the backoff", retryAfterMs: 10, want: 500 },
  { name: "years away", retryAfterMs: 1e15, want: 86_400_000 },
])("bounds a Retry-After that is $name", ({ retryAfterMs, want }) => {
  const verdict = verdictOn({ ...AWAY, retryAfterMs }, FIRST, LIMITS);
  expect(verdict).toMatchObject({ kind: "again", waitMs: want, waitOnNewEventMs: want });
});

test("backs off to hourly retries for a misconfiguration, but retries sooner for a new event", () => {
  expect(waits(LOGIN, 15).slice(-3)).toEqual([2_048, 3_600, 3_600]);
  const verdict = verdictOn(LOGIN, { ...FIRST, tries: 99 }, LIMITS);
  expect(verdict).toMatchObject({ waitOnNewEventMs: 30_000 });
});

test.each([
  { name: "refused", failure: REFUSED, soFar: {}, want: "deadLetter" },
  { name: "third refusal in a row", failure: REFUSED, soFar: { refused: 2 }, want: "next" },
  {
    name: "third refusal in a row, but the next event was accepted",
    failure: REFUSED,
    soFar: { refused: 2, overtaken: 1 },
    want: "deadLetter",
  },
  { name: "a busy server", failure: BUSY, soFar: { tries: 7 }, want: "wait" },
  { name: "busy for a minute", failure: BUSY, soFar: { tries: 8 }, want: "next" },
  { name: "busy for this event only", failure: BUSY, soFar: { overtaken: 3 }, want: "deadLetter" },
  { name: "unreachable for days", failure: AWAY, soFar: { tries: 9_999 }, want: "wait" },
  { name: "wrong password", failure: LOGIN, soFar: { tries: 7 }, want: "wait" },
  { name: "wrong password for a minute", failure: LOGIN, soFar: { tries: 8 }, want: "next" },
  { name: "gone", failure: { kind: "gone", reason: "410" } as const, soFar: {}, want: "end" },
])("$name: $want", ({ failure, soFar, want }) => {
  const verdict = verdictOn(failure, { ...FIRST, ...soFar }, LIMITS);
  const waiting = verdict.kind === "again" && verdict.mayOvertake ? "next" : "wait";
  expect(verdict.kind === "again" ? waiting : verdict.kind).toBe(want);
});

test("dead-letters an event after deadLetterAfter attempts", () => {
  const limits = { ...LIMITS, deadLetterAfter: 3 };
  const kinds = [2, 3].map((tries) => verdictOn(AWAY, { ...FIRST, tries }, limits).kind);
  expect(kinds).toEqual(["again", "deadLetter"]);
});
