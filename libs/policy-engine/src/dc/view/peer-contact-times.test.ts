import type { MembershipReport } from "@quorate/membership";
import { expect, test } from "vitest";
import { PeerContactTimes } from "./peer-contact-times.ts";

test("a node is new when it is added, also for the second time, and not at the start", () => {
  const heard = new PeerContactTimes();
  const report = { peers: [] } as unknown as MembershipReport;
  const see = (nodes: string, nowMs: number): void =>
    heard.onReport(report, new Map(nodes.split(" ").map((node) => [node, null])), nowMs);
  see("a b", 100);
  see("a b c", 200);
  expect(["a", "c"].map((node) => heard.addedAt(node))).toEqual([Number.NEGATIVE_INFINITY, 200]);
  see("a b", 300);
  see("a b c", 400);
  expect(heard.addedAt("c")).toBe(400);
});
