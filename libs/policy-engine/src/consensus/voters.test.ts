import { expect, test } from "vitest";
import { checkOwnName, listWarning, votersOf } from "./voters.ts";

const ROSTER = { a: "1", b: "2", c: "3" };

test.each([
  { listed: ["a"], want: ["a", "b", "c"] },
  { listed: ["a", "b", "c", "d"], want: ["a", "b", "c"] },
  { listed: ["a", "b", "x"], want: ["a", "b", "c"] },
  // As version 0.1.0 has it, whose replicas must be equal to ours
  { listed: ["c", "a", "b"], want: ["c", "a", "b"] },
])("the roster votes, whatever is listed: $listed", ({ listed, want }) => {
  expect(votersOf(listed, ROSTER)).toEqual(want);
});

test("before there is a roster the list stands for it", () => {
  expect(votersOf(["b", "a"], null)).toEqual(["b", "a"]);
});

test("a list that is not the roster is told, with the names and what to do", () => {
  const voters = ["a", "b", "c"];
  expect(listWarning("c", { listed: ["c", "b", "a"], members: voters })).toBe("");
  const shortened = listWarning("c", { listed: ["c"], members: voters });
  expect(shortened).toMatch(/`nodes` in quorate.yaml of c lacks a, b\. This changes no vote/);
  expect(shortened).toContain("a, b, c belong to the cluster");
  expect(shortened).toContain("Write these there");
  const other = listWarning("c", { listed: ["a", "c", "d"], members: voters });
  expect(other).toContain("of c lacks b and has d, not of this cluster. This");
});

test("a store votes under its own name only", () => {
  const identity = { storeId: "3", clusterUuid: "u", roster: ROSTER };
  expect(() => checkOwnName("c", identity)).not.toThrow();
  expect(() => checkOwnName("c", { ...identity, roster: null })).not.toThrow();
  const refusal = { code: "QUORATE_UNSAFE", message: expect.stringContaining("that of c") };
  for (const other of ["a", "d"]) {
    expect(() => checkOwnName(other, identity)).toThrow(expect.objectContaining(refusal));
  }
});
