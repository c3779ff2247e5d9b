import type { PreflightFinding } from "@quorate/client";
import { expect, test } from "vitest";
import { errorId, isAccepted } from "./accepted-errors.ts";

function error(check: string, node: string, text: string): PreflightFinding {
  return { check, node, level: "error", text, remedy: null };
}

const ROWS = [
  error("programs", "a", "web needs nginx"),
  error("programs", "b", "web needs nginx"),
  error("programs", "a", "db needs redis"),
  error("takeover", "a", "it is not online in Pacemaker"),
];

test("an id accepts one error on one node", () => {
  const accept = [errorId(ROWS[0]!)!];
  expect(ROWS.map((row) => isAccepted(row, { accept }))).toEqual([true, false, false, false]);
});

test("--force accepts all errors except those of the takeover itself", () => {
  expect(ROWS.map((row) => isAccepted(row, { force: true }))).toEqual([true, true, true, false]);
});

test("an id does not depend on a measurement", () => {
  expect(errorId(error("clocks", "a", "its clock is 61.2 s ahead"))).toBe(
    errorId(error("clocks", "a", "its clock is 61.9 s ahead")),
  );
});
