import type { ClusterEvent } from "@quorate/core";
import { expect, test } from "vitest";
import { createResourceCounter } from "./resource-counts.ts";

function event(index: number, type: string, resource: string | null): ClusterEvent {
  const atMs = index * 1_000;
  const about = { type, resource, atMs, node: "n1", message: "", data: {} };
  return { index, ordinal: 0, severity: "info", ...about };
}

test("each event counts once, also when the cluster has dropped older ones", () => {
  const count = createResourceCounter(2_000);
  const before = event(1, "resource.started", "ip");
  const first = [
    before,
    event(2, "resource.started", "ip"),
    event(3, "resource.failed", "web:1"),
    event(3, "resource.failed", "web:0"),
    event(4, "resource.stopped", "ip"),
  ];
  expect(count(first)).toEqual({ starts: new Map([["ip", 1]]), failures: new Map([["web", 2]]) });

  count(first);
  const later = [...first.slice(3), event(5, "resource.started", "ip")];
  expect(count(later)).toEqual({ starts: new Map([["ip", 2]]), failures: new Map([["web", 2]]) });

  expect(count([]).starts).toEqual(new Map([["ip", 2]]));
});
