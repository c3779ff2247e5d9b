import type { RollingRun } from "@quorate/client";
import { expect, test } from "vitest";
import { adviceOf, renderRun } from "../../output/render-run.ts";
import { workLines } from "./work-lines.ts";

function run(results: string[], activity: string, more: object = {}): RollingRun {
  const work = {
    database: "shop",
    verb: "create",
    steps: [{}, {}, {}],
    undo: [{}],
    at: results.length,
    results: results.map((text) => ({ node: "n1", text })),
    resultCount: results.length,
    ...more,
  };
  const turn = { node: "node2", activity, task: { id: results.length } };
  const about = { kind: "database", by: "root", startedAtMs: 0, options: { hook: "" } };
  const nodes = [{ node: "n1" }, { node: "node2" }];
  return { ...about, state: "running", nodes, turn, work } as unknown as RollingRun;
}

test("every result is printed once, and only a slow step shows its activity", () => {
  const lines = workLines(run([], "checking"), 0);
  const done = ["checked", "created"];
  expect(lines(run([], "checking"), 0)).toEqual([]);
  expect(lines(run(done, "copying"), 1_900)).toEqual(["n1     checked", "n1     created"]);
  expect(lines(run(done, "copying"), 3_000)).toEqual([]);
  expect(lines(run(done, "copying: 5 %"), 4_000)).toEqual(["node2  copying: 5 % ..."]);
  expect(lines(run(done, "copying: 9 %"), 6_000)).toEqual([]);
  expect(lines(run(done, "copying: 20 %"), 9_000)).toEqual(["node2  copying: 20 % ..."]);
});

test("the status of a halted run names its step, and the commands that continue", () => {
  const halted = { ...run(["checked"], "copying"), state: "halted", reason: "n1 is down" } as const;
  expect(renderRun(halted, 0).toSpliced(1, 1)).toEqual([
    "The database create of shop has HALTED: n1 is down",
    "  n1     checked",
    "  node2  halted in step 2 of 3: copying",
    "After fixing the cause: quorate database resume",
    "To give up: quorate database abort",
  ]);
  const undoing = { ...run([], "removing", { isUndoing: true }), state: "halted" } as const;
  expect(adviceOf(undoing).at(-1)).toContain("quorate database abort --force");
});
