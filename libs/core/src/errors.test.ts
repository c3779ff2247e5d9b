/** Checks that docs/reference/errors.md matches the error table and covers every code. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { QUORATE_ERRORS, QuorateError, type QuorateErrorCode, reasonOf } from "./errors.ts";

const PAGE = readFileSync(new URL("../../../docs/reference/errors.md", import.meta.url), "utf8");

/** The cells of each table row that starts with an error code, in page order. */
const ROWS = PAGE.split("\n")
  .filter((line) => line.startsWith("| `QUORATE_"))
  .map((line) =>
    line
      .split("|")
      .slice(1, -1)
      .map((cell) => cell.trim()),
  );

test("the page lists exactly the codes of the table, in the same order", () => {
  expect(ROWS.map(([code]) => code)).toStrictEqual(
    Object.keys(QUORATE_ERRORS).map((code) => `\`${code}\``),
  );
});

test.each(ROWS)(
  "%s: gRPC status, retry and exit code match the table",
  (code, grpc, retry, exit) => {
    const error = QUORATE_ERRORS[code?.replaceAll("`", "") as QuorateErrorCode];
    expect([grpc, retry, exit]).toStrictEqual([
      error.grpc,
      error.retryable ? "yes" : "no",
      String(error.exit),
    ]);
  },
);

test.each(ROWS)("%s: meaning, cause and remedy are full sentences", (...cells) => {
  expect(cells).toHaveLength(7);
  for (const cell of cells.slice(4)) expect(cell).toMatch(/^[A-Z`].{10,}[.]$/);
});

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
