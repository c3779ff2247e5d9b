import type { ClusterEvent, EventSeverity } from "@quorate/core";
import { expect, test } from "vitest";
import { matchesPattern, wants } from "./routing.ts";

test.each([
  { pattern: "*", type: "node.lost", want: true },
  { pattern: "node.*", type: "node.lost", want: true },
  { pattern: "node.*", type: "node.", want: true },
  { pattern: "node.*", type: "nodes.lost", want: false },
  { pattern: "node.lost", type: "node.lost", want: true },
  { pattern: "node.lost", type: "node.lost-again", want: false },
  { pattern: "*.failed", type: "fencing.failed", want: true },
  { pattern: "*.failed", type: "fencing.failed-again", want: false },
  { pattern: "group.*-completed", type: "group.failover-completed", want: true },
  { pattern: "a*a", type: "a", want: false },
  { pattern: "a*b*c", type: "a-b-b-c", want: true },
  { pattern: "a*b*c", type: "a-c-b", want: false },
  { pattern: "**", type: "x", want: true },
  { pattern: "node?lost", type: "node.lost", want: false },
])("$pattern and $type: $want", ({ pattern, type, want }) =>
  expect(matchesPattern(pattern, type)).toBe(want),
);

test.each([
  { severityMin: "info", severity: "info", want: true },
  { severityMin: "warning", severity: "info", want: false },
  { severityMin: "error", severity: "critical", want: true },
] as const)(
  "with severityMin $severityMin, an event of severity $severity is wanted: $want",
  ({ severityMin, severity, want }) => {
    expect(wants({ name: "s", match: ["cib.*", "node.*"], severityMin }, event(severity))).toBe(
      want,
    );
  },
);

test.each([
  { recipient: "ops", types: "cib.changed node.lost", want: true },
  { recipient: "ops", types: "cib.changed", want: false },
  { recipient: "hook", types: "node.lost", want: false },
])("ops (node.*) is notified that $recipient missed $types: $want", ({ want, ...data }) => {
  const dropped = { ...event("error"), type: "notifier.events-dropped", data };
  expect(wants({ name: "ops", match: ["node.*"], severityMin: "critical" }, dropped)).toBe(want);
});

test.each([
  { nodes: ["node*"], about: { node: "node2" }, want: true },
  { nodes: ["node1"], about: { node: "node2" }, want: false },
  { nodes: ["node1"], about: {}, want: false },
  { resources: ["web"], about: { resource: "web" }, want: true },
  { resources: ["web"], about: { resource: "ip", group: "web" }, want: true },
  { resources: ["web"], about: { resource: "db" }, want: false },
  { nodes: ["node1"], resources: ["web"], about: { node: "node1", resource: "db" }, want: false },
])("the filter $nodes $resources matches an event about $about: $want", (row) => {
  const { about, want, ...filter } = row;
  const route = { name: "ops", match: ["*"], severityMin: "info", ...filter } as const;
  expect(wants(route, { ...event("error"), ...about })).toBe(want);
});

test("sends an addressed event only to its recipient, regardless of filters, and to the copy", () => {
  const summary = { ...event("info"), type: "notifier.summary", data: { recipient: "ops" } };
  const route = { match: ["fencing.*"], severityMin: "critical" } as const;
  expect(wants({ ...route, name: "ops" }, summary)).toBe(true);
  expect(wants({ match: ["*"], severityMin: "info", name: "others" }, summary)).toBe(false);
  expect(wants({ ...route, name: "jetstream", isCopy: true }, summary)).toBe(true);
});

function event(severity: EventSeverity): ClusterEvent {
  return {
    index: 1,
    ordinal: 0,
    type: "node.lost",
    severity,
    atMs: 0,
    node: null,
    resource: null,
    message: "",
    data: {},
  };
}
