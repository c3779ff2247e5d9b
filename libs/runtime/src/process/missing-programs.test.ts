import { expect, test } from "vitest";
import { ProgramAbsences } from "./missing-programs.ts";

test("a program that worked before gets one minute to return, shared by all callers", () => {
  const absences = new ProgramAbsences(["a"]);
  expect(absences.mayReturn("a", 1_000)).toBe(true);
  expect(absences.mayReturn("a", 60_999)).toBe(true);
  expect(absences.mayReturn("a", 61_000)).toBe(false);
  expect(absences.mayReturn("a", 90_000)).toBe(false);
  absences.noteWorked("a");
  expect(absences.mayReturn("a", 91_000)).toBe(true);
});

test("a program that never worked is not waited for", () => {
  const absences = new ProgramAbsences();
  expect(absences.mayReturn("a", 0)).toBe(false);
  absences.noteWorked("a");
  expect(absences.mayReturn("a", 0)).toBe(true);
});
