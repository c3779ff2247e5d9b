import type { Decision } from "@quorate/scheduler";
import { expect, test } from "vitest";
import { reasonsOf } from "../../explain/reasons.ts";
import { decisionInBrief } from "./decision-in-brief.ts";

/** Starts on n0. Of 64 nodes, only n40 could take over. */
function starts(count: number, reason: string): Decision {
  const candidates = Array.from({ length: 64 }, (_, at) => ({
    node: `n${at}`,
    score: 0,
    terms: [],
    excluded: null,
    ...(at % 40 !== 0 && { exclusion: { reason: "it is offline", state: "offline" } }),
  }));
  const each = Array.from({ length: count }, (_, at) => ({ resource: `r${at}`, to: "n0" }));
  return {
    actions: each.map((one) => ({ ...one, task: "Start", from: null, causes: [reason] })),
    assignments: each.map((one) => ({ ...one, candidates, reason })),
  } as unknown as Decision;
}

test("a large decision keeps the best candidates, and one that could take over", () => {
  const nodesOf = (count: number) =>
    decisionInBrief(starts(count, "")).assignments[0]!.candidates.map(({ node }) => node);
  expect(nodesOf(4_000)).toEqual(["n0", "n1", "n40"]);
  expect(nodesOf(10)).toHaveLength(64);
});

test("the reasons for thousands of starts fit into one log entry, and none is left out", () => {
  const reasons = reasonsOf(starts(4_000, "the only node ".repeat(100)));
  expect(JSON.stringify(reasons).length).toBeLessThan(1_500_000);
  expect(reasons.filter(({ causes }) => causes[0]?.startsWith("the only"))).toHaveLength(4_000);
});
