import { expect, test } from "vitest";
import { Witness } from "../consensus/witness.ts";
import type { EngineParts } from "./engine-parts.ts";
import { LeaderDuties } from "./leader-duties.ts";

test.each([
  { name: "waits for a node that is catching up", featureLevel: 8, answers: true, want: "bbbba" },
  { name: "does not wait for a silent node", featureLevel: 8, answers: false, want: "babab" },
  { name: "prefers no node during an upgrade", featureLevel: 7, answers: true, want: "ababa" },
])("a witness $name", ({ featureLevel, answers, want }) => {
  const peers = ["a", "b"].map((node) => ({ node, state: "alive", mutual: true }));
  const offers: string[] = [];
  const duties = new LeaderDuties({
    witness: new Witness("w", ["w"]),
    observations: { raft: { term: 2 }, report: { peers } },
    replica: { featureLevel, unreached: new Set(["b"]) },
    consensus: { termAt: () => 2 },
    stores: { hasSentSince: () => answers },
    maintenance: { repairDivergence: () => null },
    dc: { leading: false },
    out: { raft: ({ to }) => offers.push(to) },
  } as unknown as EngineParts);
  for (let nowMs = 0; nowMs <= 6_000; nowMs += 500) duties.lead({ nowMs, wallMs: nowMs });
  expect(offers.join("")).toBe(want);
});
