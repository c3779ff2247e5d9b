import { type ClusterEvent, EVENT_CATALOGUE, type EventSeverity } from "@quorate/core";
import { expect, test } from "vitest";
import { wants } from "./routing.ts";
import { endedBy, troubleOf } from "./trouble.ts";

interface Given extends Partial<ClusterEvent> {
  readonly type: string;
}

function event(given: Given): ClusterEvent {
  const known: Readonly<Record<string, { readonly severity: EventSeverity }>> = EVENT_CATALOGUE;
  const severity = known[given.type]?.severity ?? "error";
  const place = { index: 7, ordinal: 0, atMs: 0, node: null, resource: null };
  return { ...place, severity, message: "", data: {}, ...given };
}

function told(given: Given): string {
  const trouble = troubleOf(event(given), "web");
  return trouble === null ? "-" : `${trouble.key} ${trouble.isOver ? "over" : "on"}`;
}

test("a failover is one trouble, from the loss of the node until it is back", () => {
  const node = "node2";
  const story = [
    { type: "node.lost", node },
    { type: "fencing.started", node },
    { type: "fencing.succeeded", node },
    { type: "resource.started", node: "node1", resource: "ip", incident: "7.0" },
    { type: "group.failover-completed", node: "node1", resource: "web", data: { from: node } },
    { type: "node.joined", node },
  ];
  expect(story.map(told)).toEqual([
    "web/node.lost/node2 on",
    "web/node.lost/node2 on",
    "web/node.lost/node2 on",
    "web/resource.failed//ip over",
    "web/node.lost/node2 on",
    "web/node.lost/node2 over",
  ]);
});

test.each<{ name: string; given: Given; want: string }>([
  {
    name: "a resource that fails",
    given: { type: "resource.failed", node: "a", resource: "db" },
    want: "web/resource.failed//db on",
  },
  {
    name: "its start elsewhere",
    given: { type: "resource.started", node: "b", resource: "db", incident: "7.0" },
    want: "web/resource.failed//db over",
  },
  {
    name: "a start like any other",
    given: { type: "resource.started", node: "b", resource: "db" },
    want: "-",
  },
  { name: "a change", given: { type: "cib.changed" }, want: "-" },
  {
    name: "a problem of a kind",
    given: { type: "cluster.problem", node: "a", data: { problem: "disk" } },
    want: "web/cluster.problem/a//disk on",
  },
  {
    name: "an alarm of a script",
    given: { type: "storage.disk-full", node: "a" },
    want: "web/storage.disk-full/a on",
  },
  {
    name: "its end",
    given: { type: "storage.disk-full", node: "a", severity: "info" },
    want: "web/storage.disk-full/a over",
  },
  {
    name: "a test, which is to be seen each time",
    given: { type: "notifier.test", data: { recipient: "ops" } },
    want: "web/notifier.test///7.0 on",
  },
  { name: "a name that objects have", given: { type: "constructor" }, want: "web/constructor on" },
])("$name: $want", ({ given, want }) => expect(told(given)).toBe(want));

test("each severity is that of the beginning, so that labels stay the same", () => {
  const story = ["node.lost", "fencing.failed", "node.joined"];
  expect(story.map((type) => troubleOf(event({ type }), "web")?.severity)).toEqual([
    "error",
    "error",
    "error",
  ]);
});

test("an end is news for whoever asked for the beginning, or for what came between", () => {
  const types = endedBy(event({ type: "node.joined", node: "a" })).map(({ type }) => type);
  expect(types).toEqual(expect.arrayContaining(["node.lost", "fencing.failed"]));
  expect(endedBy(event({ type: "node.lost" }))).toEqual([]);
  const joined = event({ type: "node.joined", node: "a" });
  const route = { name: "pager", match: ["fencing.*"], severityMin: "error" } as const;
  expect(wants(route, joined)).toBe(false);
  expect(wants({ ...route, wantsEnds: true }, joined)).toBe(true);
  expect(wants({ ...route, wantsEnds: true, match: ["resource.*"] }, joined)).toBe(false);
});
