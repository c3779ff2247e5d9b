import { isQuorateError } from "@quorate/core";
import { expect, test } from "vitest";
import { CommandFailure, EXIT } from "./exit-code.ts";

test.each([
  { exit: EXIT.usage, code: "QUORATE_USAGE" },
  { exit: EXIT.notFound, code: "QUORATE_NOT_FOUND" },
  { exit: EXIT.error, code: "QUORATE_FAILED" },
])("exit code $exit is $code", ({ exit, code }) => {
  expect(new CommandFailure(exit, "no").errorCode).toBe(code);
});

test("a failure can carry a more specific error code than its exit code implies", () => {
  const failure = new CommandFailure(EXIT.error, "no", "QUORATE_FENCING_FAILED");
  expect([failure.exit, failure.errorCode]).toStrictEqual([1, "QUORATE_FENCING_FAILED"]);
});

test("a client-side failure is not mistaken for a retryable service error", () => {
  expect(isQuorateError(new CommandFailure(EXIT.timeout, "no"))).toBe(false);
});
