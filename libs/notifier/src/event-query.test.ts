import type { ClusterEvent } from "@quorate/core";
import { expect, test } from "vitest";
import { matchesQuery } from "./event-query.ts";

const lost = {
  type: "node.lost",
  severity: "error",
  resource: "ip",
  group: "web",
  incident: "7.0",
  node: "Node2",
  atMs: 1_000,
} as ClusterEvent;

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
  { name: "the resource's group", filter: { resource: "web" }, want: true },
  { name: "another resource", filter: { resource: "db" }, want: false },
  { name: "the full id of its incident", filter: { incident: "7.0-mjf3k2a9" }, want: true },
  { name: "another incident", filter: { incident: "7.1" }, want: false },
  { name: "a lower severity", filter: { severityMin: "warning" }, want: true },
  { name: "a higher severity", filter: { severityMin: "critical" }, want: false },
  { name: "an event after the end", filter: { untilMs: 999 }, want: false },
  { name: "another node", filter: { node: "node1" }, want: false },
  { name: "an event before --since", filter: { sinceMs: 1_001 }, want: false },
])("$name", ({ filter, want }) => {
  expect(matchesQuery(lost, { sinceMs: null, types: [], node: null, ...filter })).toBe(want);
});
