import { expect, test } from "vitest";
import type { Fault } from "./fault.ts";
import { AFTERMATH_MS, Health, faultyNodes } from "./health.ts";
import { NODES } from "./nodes.ts";

const NOBODY: ReadonlySet<string> = new Set();
const cut = (from: string, to: string): Fault => ({ kind: "one-way", from, to });

test.each<{ name: string; away?: string[]; faults: Fault[]; want: string[] }>([
  { name: "nothing is wrong", faults: [], want: [] },
  {
    name: "a process hangs",
    faults: [{ kind: "hang", node: "node2", program: "executor" }],
    want: ["node2"],
  },
  { name: "one node cannot reach another", faults: [cut("node1", "node2")], want: [] },
  {
    name: "a node is connected to only a minority",
    faults: [cut("node1", "node2"), cut("node1", "node3"), cut("node4", "node1")],
    want: ["node1"],
  },
  {
    name: "a minority is cut off",
    faults: [
      {
        kind: "partition",
        parts: [
          ["node1", "node4"],
          ["node2", "node3", "node5"],
        ],
      },
    ],
    want: ["node1", "node4"],
  },
  {
    name: "the majority that is left has a node without power",
    away: ["node5"],
    faults: [
      {
        kind: "partition",
        parts: [
          ["node1", "node4"],
          ["node2", "node3", "node5"],
        ],
      },
    ],
    want: [...NODES],
  },
  {
    name: "CPU load does not make a node unhealthy",
    faults: [{ kind: "busy", programs: 8 }],
    want: [],
  },
])("$name: $want", ({ away, faults, want }) => {
  const situation = { nodes: NODES, away: new Set(away), faults };
  expect([...faultyNodes(situation)]).toEqual(want);
});

test("a node is healthy from AFTERMATH_MS after a fault until its next fault", () => {
  const health = new Health();
  const hang: Fault = { kind: "hang", node: "node1", program: "executor" };
  health.sample(1_000, { nodes: NODES, away: NOBODY, faults: [hang] });
  health.sample(2_000, { nodes: NODES, away: NOBODY, faults: [] });
  const laterMs = 2_000 + AFTERMATH_MS + 1;
  health.sample(laterMs + 100, { nodes: NODES, away: new Set(["node1"]), faults: [] });
  expect(health.wasHealthy("node1", 1_500)).toBe(false);
  expect(health.wasHealthy("node1", laterMs - 1)).toBe(false);
  expect(health.wasHealthy("node1", laterMs)).toBe(true);
  expect(health.wasHealthy("node1", laterMs + 200)).toBe(false);
  expect(health.wasHealthy("node2", 1_500)).toBe(true);
});
