import { expect, test } from "vitest";
import { type Commit, outageGaps } from "./outage.ts";

/** Returns one commit every 100 ms, including both ends. */
function commitsOf(server: string, fromMs: number, toMs: number): Commit[] {
  const length = (toMs - fromMs) / 100 + 1;
  return Array.from({ length }, (_, row) => ({
    row,
    atMs: fromMs + row * 100,
    address: "",
    server,
  }));
}

const BEFORE = commitsOf("old", 0, 300);

test("a fault that leaves the server running gives no figure", () => {
  expect(outageGaps([...BEFORE, ...commitsOf("old", 2_000, 9_000)])).toBeNull();
});

test("the first commits of the new server do not end the trial", () => {
  expect(outageGaps([...BEFORE, ...commitsOf("new", 2_000, 3_000)])).toBeNull();
});

test("a change of server counts, however short it is", () => {
  const commits = [...BEFORE, ...commitsOf("new", 400, 3_000)];
  expect(outageGaps(commits)).toEqual([{ fromMs: 300, toMs: 400 }]);
});

test("a second interruption counts too", () => {
  const after = [...commitsOf("new", 2_000, 2_500), ...commitsOf("new", 4_000, 6_000)];
  expect(outageGaps([...BEFORE, ...after])).toEqual([
    { fromMs: 300, toMs: 2_000 },
    { fromMs: 2_500, toMs: 4_000 },
  ]);
});
