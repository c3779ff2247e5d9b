import { type ClusterEvent, EVENT_CATALOGUE, type EventSeverity } from "@quorate/core";
import { expect, test } from "vitest";
import { wants } from "./routing.ts";
import { endedBy, alertUpdatesOf } from "./alert-lifecycle.ts";

interface Given extends Partial<ClusterEvent> {
  readonly type: string;
}

function event(given: Given): ClusterEvent {
  const known: Readonly<Record<string, { readonly severity: EventSeverity }>> = EVENT_CATALOGUE;
  const severity = known[given.type]?.severity ?? "error";
  const place = { index: 7, ordinal: 0, atMs: 0, node: null, resource: null };
  return { ...place, severity, message: "", data: {}, ...given };
}

function describeUpdates(given: Given): string {
  const troubles = alertUpdatesOf(event(given), "web");
  const texts = troubles.map(({ key, isOver }) => `${key} ${isOver ? "over" : "on"}`);
  return [...new Set(texts)].join(", ") || "-";
}

test("treats a failover as one alert, from the loss of the node until it rejoins", () => {
  const node = "node2";
  const story = [
    { type: "node.lost", node },
    { type: "fencing.started", node },
    { type: "fencing.succeeded", node },
    { type: "resource.started", node: "node1", resource: "ip", incident: "7.0" },
    { type: "group.failover-completed", node: "node1", resource: "web", data: { from: node } },
    { type: "node.joined", node },
  ];
  expect(story.map(describeUpdates)).toEqual([
    "web/node.lost/node2 on",
    "web/node.lost/node2 on",
    "web/fencing.failed/node2 over",
    "web/resource.failed//ip over",
    "-",
    "web/node.lost/node2 over, web/fencing.failed/node2 over, " +
      "web/cluster.problem/node2//cannot-commit over",
  ]);
});

test.each<{ name: string; given: Given; want: string }>([
  {
    name: "a resource that fails",
    given: { type: "resource.failed", node: "a", resource: "db" },
    want: "web/resource.failed//db on",
  },
  {
    name: "a recovery on another node",
    given: { type: "resource.started", node: "b", resource: "db", incident: "7.0" },
    want: "web/resource.failed//db over",
  },
  {
    name: "a routine start",
    given: { type: "resource.started", node: "b", resource: "db" },
    want: "-",
  },
  { name: "a change", given: { type: "cib.changed" }, want: "-" },
  {
    name: "a cluster problem",
    given: { type: "cluster.problem", node: "a", data: { problem: "disk" } },
    want: "web/cluster.problem/a//disk on",
  },
  {
    name: "a custom alert",
    given: { type: "storage.disk-full", node: "a" },
    want: "web/storage.disk-full/a on",
  },
  {
    name: "the end of a custom alert",
    given: { type: "storage.disk-full", node: "a", severity: "info" },
    want: "web/storage.disk-full/a over",
  },
  {
    name: "a test, which is always a new alert",
    given: { type: "notifier.test", data: { recipient: "ops" } },
    want: "web/notifier.test///7.0 on",
  },
  {
    name: "a type named like an Object property",
    given: { type: "constructor" },
    want: "web/constructor on",
  },
])("$name: $want", ({ given, want }) => expect(describeUpdates(given)).toBe(want));

test.each<{ given: Given; want: string[] }>([
  { given: { type: "fencing.started" }, want: ["error"] },
  { given: { type: "fencing.failed" }, want: ["critical"] },
  { given: { type: "node.joined" }, want: ["error", "critical", "critical"] },
  { given: { type: "resource.failed", severity: "warning" }, want: ["error"] },
  { given: { type: "cluster.problem", severity: "critical" }, want: ["critical"] },
  { given: { type: "cluster.problem-ended" }, want: ["warning", "critical"] },
  { given: { type: "a.b", severity: "critical" }, want: ["critical"] },
  { given: { type: "a.b", severity: "info" }, want: ["warning", "error", "critical"] },
  { given: { type: "fencing.succeeded", data: { action: "on" } }, want: [] },
])("resolves every severity that the alert can have: $given.type", ({ given, want }) => {
  expect(alertUpdatesOf(event(given), "web").map(({ severity }) => severity)).toEqual(want);
});

test.each(["cluster.problem-ended", "fencing.succeeded", "node.joined"])(
  "a recipient of critical alerts gets %s, which may resolve one",
  (type) => {
    const route = {
      name: "pager",
      match: ["*"],
      severityMin: "critical",
      wantsEnds: true,
    } as const;
    expect(wants(route, event({ type }))).toBe(true);
  },
);

test("sends a resolving event to recipients of the events that opened or updated the alert", () => {
  const types = endedBy(event({ type: "node.joined", node: "a" })).map(({ type }) => type);
  expect(types).toEqual(expect.arrayContaining(["node.lost", "fencing.failed"]));
  expect(endedBy(event({ type: "node.lost" }))).toEqual([]);
  const joined = event({ type: "node.joined", node: "a" });
  const route = { name: "pager", match: ["fencing.*"], severityMin: "error" } as const;
  const fenced = event({ type: "fencing.succeeded" });
  expect(wants(route, joined)).toBe(false);
  expect(wants({ ...route, wantsEnds: true }, joined)).toBe(true);
  expect(wants({ ...route, wantsEnds: true, match: ["resource.*"] }, fenced)).toBe(false);
  // Any recipient may have a direct alarm open, such as one about a resource
  expect(wants({ ...route, wantsEnds: true, match: ["resource.*"] }, joined)).toBe(true);
});
