import { expect, test } from "vitest";
import { checkOwnName, listWarning, votersOf } from "./voters.ts";

const ROSTER = { a: "1", b: "2", c: "3" };

test.each([
  { listed: ["a"], want: ["a", "b", "c"] },
  { listed: ["a", "b", "c", "d"], want: ["a", "b", "c"] },
  { listed: ["a", "b", "x"], want: ["a", "b", "c"] },
  // The order of the voters must match version 0.1.0, because replicas of all versions must be
  // equal
  { listed: ["c", "a", "b"], want: ["c", "a", "b"] },
])(
  "the stored member list decides who votes, whatever is configured: $listed",
  ({ listed, want }) => {
    expect(votersOf(listed, ROSTER)).toEqual(want);
  },
);

test("the configured list is used until a member list is stored", () => {
  expect(votersOf(["b", "a"], null)).toEqual(["b", "a"]);
});

test("a configured list that differs from the members gives a warning with names and advice", () => {
  const voters = ["a", "b", "c"];
  expect(listWarning("c", { listed: ["c", "b", "a"], members: voters })).toBe("");
  const shortened = listWarning("c", { listed: ["c"], members: voters });
  expect(shortened).toMatch(/`nodes` in quorate.yaml of c lacks a, b\. Voting is not affected/);
  expect(shortened).toContain("the members are a, b, c");
  expect(shortened).toContain("List exactly these nodes");
  const other = listWarning("c", { listed: ["a", "c", "d"], members: voters });
  expect(other).toContain("of c lacks b and lists non-members (d). Voting");
});

test("a store votes under its own name only", () => {
  const identity = { storeId: "3", clusterUuid: "u", roster: ROSTER };
  expect(() => checkOwnName("c", identity)).not.toThrow();
  expect(() => checkOwnName("c", { ...identity, roster: null })).not.toThrow();
  const refusal = { code: "QUORATE_UNSAFE", message: expect.stringContaining("belongs to c") };
  for (const other of ["a", "d"]) {
    expect(() => checkOwnName(other, identity)).toThrow(expect.objectContaining(refusal));
  }
});
