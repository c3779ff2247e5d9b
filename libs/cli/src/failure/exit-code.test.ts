/** Every failure of the command ends with a code that docs/errors.md explains. */
import { readFileSync } from "node:fs";
import { isQuorateError } from "@quorate/core";
import { expect, test } from "vitest";
import { COMMAND_CODES, CommandFailure, EXIT } from "./exit-code.ts";

const PAGE = readFileSync(new URL("../../../../docs/errors.md", import.meta.url), "utf8");

test("the page has the codes of the command alone, with their exit codes", () => {
  const rows = [...PAGE.matchAll(/^\| (\d+) \| `(QUORATE_\w+)` \|/gm)];
  const listed = Object.fromEntries(rows.map(([, exit, code]) => [code, Number(exit)]));
  expect(listed).toStrictEqual(COMMAND_CODES);
});

test.each([
  { exit: EXIT.usage, code: "QUORATE_USAGE" },
  { exit: EXIT.notFound, code: "QUORATE_NOT_FOUND" },
  { exit: EXIT.error, code: "QUORATE_FAILED" },
])("exit code $exit is $code", ({ exit, code }) => {
  expect(new CommandFailure(exit, "no").errorCode).toBe(code);
});

test("a failure may have a closer code than its exit code", () => {
  const failure = new CommandFailure(EXIT.error, "no", "QUORATE_FENCING_FAILED");
  expect([failure.exit, failure.errorCode]).toStrictEqual([1, "QUORATE_FENCING_FAILED"]);
});

test("a failure on this side does not pass for an error of a service, which may be tried again", () => {
  expect(isQuorateError(new CommandFailure(EXIT.timeout, "no"))).toBe(false);
});
