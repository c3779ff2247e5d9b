import { expect, test } from "vitest";
import { overallEvidence, presentOutages } from "./readiness-summary.ts";

test.each([
  ["yes", "yes drilled 1, yes checked 9, yes checked 5", "checked 5"],
  ["yes", "yes drilled 1, yes simulated 9", "simulated 9"],
  ["no", "yes simulated 1, no checked 7", "checked 7"],
])("the verdict %s of %s rests on %s", (verdict, rows, want) => {
  const nodes = rows.split(", ").map((row) => {
    const [own, level, atMs] = row.split(" ");
    return { verdict: own, evidence: { level, atMs: Number(atMs) } };
  });
  const { level, atMs } = overallEvidence({ verdict, nodes, domains: [] })!;
  expect(`${level} ${atMs}`).toBe(want);
});

test("a verdict that covers a failure domain is only simulated", () => {
  const nodes = [{ verdict: "yes", evidence: { level: "drilled", atMs: 1 } }];
  const report = { verdict: "yes", nodes, domains: [{ verdict: "yes" }], atMs: 9 };
  expect(overallEvidence(report)).toEqual({ level: "simulated", atMs: 9 });
});

test("a resource that is down already is named once", () => {
  const down = { kind: "down", cause: "db is down" };
  const nodes = [
    { obstacles: [down, { kind: "fencing", cause: "x" }] },
    { obstacles: [{ ...down }] },
  ];
  expect(presentOutages(nodes)).toEqual([down]);
});
