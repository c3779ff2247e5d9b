import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { AnswerWatch, SMTP_LIMITS } from "./smtp-timeouts.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const minutes = (count: number): number => count * 60_000;

// RFC 5321, 4.5.3.2: greeting, MAIL and RCPT 5 minutes, DATA 2, final dot 10
test("allows each reply the time that RFC 5321 requires", () => {
  const watch = new AnswerWatch(SMTP_LIMITS);
  for (const tnx of ["server", "client", "server", "client"]) {
    vi.advanceTimersByTime(minutes(5) - 1);
    watch.onLogEntry({ tnx });
  }
  watch.onLogEntry({ tnx: "message" });
  vi.advanceTimersByTime(minutes(10) - 1);
  expect(watch.signal.aborted).toBe(false);
  vi.advanceTimersByTime(1);
  expect(watch.signal.reason).toMatchObject({ message: "no answer within 600 s" });
});

test("aborts if the server is silent, and does not count other log entries as replies", () => {
  const watch = new AnswerWatch(SMTP_LIMITS);
  vi.advanceTimersByTime(minutes(5) - 1);
  watch.onLogEntry({ tnx: "network" });
  vi.advanceTimersByTime(1);
  expect(watch.signal.aborted).toBe(true);
});

test("does not abort after end()", () => {
  const watch = new AnswerWatch(SMTP_LIMITS);
  watch.end();
  vi.advanceTimersByTime(minutes(60));
  expect(watch.signal.aborted).toBe(false);
});
