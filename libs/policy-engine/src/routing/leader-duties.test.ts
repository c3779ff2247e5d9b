import { expect, test } from "vitest";
import { Witness } from "../consensus/witness.ts";
import type { EngineParts } from "./engine-parts.ts";
import { LeaderDuties } from "./leader-duties.ts";

test.each([
  { name: "waits for a node that is catching up", heardMs: 6_000, want: "bbbba" },
  { name: "does not wait for a silent node", heardMs: -1, want: "babab" },
  { name: "gives up a node that falls silent", heardMs: 100, want: "bbaba" },
])("a witness $name", ({ heardMs, want }) => {
  const peers = ["a", "b"].map((node) => ({ node, state: "alive", mutual: true }));
  const offers: string[] = [];
  const duties = new LeaderDuties({
    witness: new Witness("w", ["w"]),
    observations: { raft: { term: 2 }, report: { peers } },
    replica: { unreached: new Set(["b"]) },
    consensus: { termAt: () => 2 },
    stores: { hasSentSince: (_, sinceMs) => heardMs >= sinceMs },
    maintenance: { repairDivergence: () => null },
    migration: { isOperating: true, obstacle: "" },
    levels: { isIgnored: () => false },
    dc: { leading: false },
    out: { raft: ({ to }) => offers.push(to) },
  } as unknown as EngineParts);
  for (let nowMs = 0; nowMs <= 6_000; nowMs += 500) duties.lead({ nowMs, wallMs: nowMs });
  expect(offers.join("")).toBe(want);
});
