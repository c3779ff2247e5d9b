import { expect, test } from "vitest";
import { LeadershipTransfer } from "./leadership-transfer.ts";

// Seed 399208631: the path from the DC to b is broken, and the executor of c is restarting
test("an unreachable node is spared for a limited time while its only bridge cannot lead", () => {
  const effects: unknown[] = [];
  const transfer = new LeadershipTransfer({
    session: "s",
    replica: { unreached: new Map() },
    rules: { admitProgressMs: 1_000 },
    emit: (effect) => effects.push(effect),
  });
  const peer = { majoritySuspects: false, links: [], suspectedBy: [] };
  const peers = [
    { ...peer, node: "b", state: "suspected", suspectedBy: ["a"], heardBy: ["c"] },
    { ...peer, node: "c", state: "alive", mutual: true, progress: { executorAgeMs: null } },
  ];
  const uncommandable = new Map(["b", "c"].map((node) => [node, "no answer"]));
  const input = { report: { node: "a", peers }, uncommandable, unreached: [], missing: [] };
  const lostAt = (nowMs: number) => [...transfer.consider(input, { nowMs, wallMs: nowMs }).keys()];
  expect([lostAt(0), lostAt(9_000), lostAt(9_001)]).toEqual([[], [], ["b"]]);
  expect(effects).toEqual([]);
});
