/** Tests the parsing of `--since` and the matching of event filters. */
import type { ClusterEvent } from "@quorate/core";
import { expect, test } from "vitest";
import { isWanted, readSince } from "./event-filter.ts";

const NOW = new Date(2026, 11, 21, 14, 5, 30);
const at = (...parts: [number, number, number, number, number]): number =>
  new Date(...parts).getTime();

test.each([
  { text: "90s", want: NOW.getTime() - 90_000 },
  { text: "3min", want: NOW.getTime() - 180_000 },
  { text: "1h30min", want: NOW.getTime() - 5_400_000 },
  { text: "2h", want: NOW.getTime() - 7_200_000 },
  { text: "1D", want: NOW.getTime() - 86_400_000 },
  { text: "14:05", want: at(2026, 11, 21, 14, 5) },
  { text: "23:30", want: at(2026, 11, 20, 23, 30) },
  { text: "2026-12-20", want: at(2026, 11, 20, 0, 0) },
  { text: "2026-12-20 08:15", want: at(2026, 11, 20, 8, 15) },
  { text: "Mon Dec 21 09:00:00 2026", want: at(2026, 11, 21, 9, 0) },
  { text: "25:00", want: null },
  { text: "yesterday or so", want: null },
])("since $text", ({ text, want }) => {
  expect(readSince(text, NOW.getTime())).toBe(want);
});

const lost = { type: "node.lost", node: "Node2", atMs: 1_000 } as ClusterEvent;

test.each([
  { name: "all", filter: {}, want: true },
  { name: "a wildcard type", filter: { types: ["fencing.*", "NODE.*"] }, want: true },
  { name: "another type", filter: { types: ["node.l", "*.started"] }, want: false },
  {
    name: "any one of several patterns",
    filter: { types: ["node*lost", "nodeXlost"] },
    want: true,
  },
  { name: "the node", filter: { node: "node2" }, want: true },
  { name: "another node", filter: { node: "node1" }, want: false },
  { name: "an event before --since", filter: { sinceMs: 1_001 }, want: false },
])("$name", ({ filter, want }) => {
  expect(isWanted(lost, { sinceMs: null, types: [], node: null, ...filter })).toBe(want);
});
