import { expect, test } from "vitest";
import { QuorateError, reasonOf } from "./errors.ts";

test("an error carries its code and details, and keeps its cause", () => {
  const cause = new Error("ENOENT");
  const error = new QuorateError("QUORATE_NOT_FOUND", "no such node", {
    details: { node: "node9" },
    cause,
  });
  expect([error.code, error.message, error.details, error.cause]).toStrictEqual([
    "QUORATE_NOT_FOUND",
    "no such node",
    { node: "node9" },
    cause,
  ]);
});

test.each([
  { name: "an error's message", error: new Error("refused"), want: "refused" },
  {
    name: "the name of an error without a message",
    error: new AggregateError([]),
    want: "AggregateError",
  },
  { name: "a thrown value that is not an error", error: "refused", want: "refused" },
])("reasonOf returns $name", ({ error, want }) => expect(reasonOf(error)).toBe(want));
