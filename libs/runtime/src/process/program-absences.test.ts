import { expect, test } from "vitest";
import { ProgramAbsences } from "./program-absences.ts";

test("one that worked may return for a minute, counted once for all who ask", () => {
  const absences = new ProgramAbsences(["a"]);
  expect(absences.mayReturn("a", 1_000)).toBe(true);
  expect(absences.mayReturn("a", 60_999)).toBe(true);
  expect(absences.mayReturn("a", 61_000)).toBe(false);
  expect(absences.mayReturn("a", 90_000)).toBe(false);
  absences.noteWorked("a");
  expect(absences.mayReturn("a", 91_000)).toBe(true);
});

test("one that never worked does not", () => {
  const absences = new ProgramAbsences();
  expect(absences.mayReturn("a", 0)).toBe(false);
  absences.noteWorked("a");
  expect(absences.mayReturn("a", 0)).toBe(true);
});
