import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { AnswerWatch, SMTP_LIMITS } from "./smtp-limits.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const minutes = (count: number): number => count * 60_000;

// RFC 5321, 4.5.3.2: greeting, MAIL and RCPT 5 minutes, DATA 2, final dot 10
test("each answer may take as long as the standard wants", () => {
  const watch = new AnswerWatch(SMTP_LIMITS);
  for (const tnx of ["server", "client", "server", "client"]) {
    vi.advanceTimersByTime(minutes(5) - 1);
    watch.heard({ tnx });
  }
  watch.heard({ tnx: "message" });
  vi.advanceTimersByTime(minutes(10) - 1);
  expect(watch.signal.aborted).toBe(false);
  vi.advanceTimersByTime(1);
  expect(watch.signal.reason).toMatchObject({ message: "no answer within 600 s" });
});

test("a server that says nothing is given up, and other things that are logged are no answer", () => {
  const watch = new AnswerWatch(SMTP_LIMITS);
  vi.advanceTimersByTime(minutes(5) - 1);
  watch.heard({ tnx: "network" });
  vi.advanceTimersByTime(1);
  expect(watch.signal.aborted).toBe(true);
});

test("when it is over, nothing is aborted", () => {
  const watch = new AnswerWatch(SMTP_LIMITS);
  watch.end();
  vi.advanceTimersByTime(minutes(60));
  expect(watch.signal.aborted).toBe(false);
});
