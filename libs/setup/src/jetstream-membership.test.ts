import { expect, test } from "vitest";
import {
  type JetStreamReport,
  jetStreamAdmission,
  jetStreamMembership,
} from "./jetstream-membership.ts";

/** `silentMs` is the time since this server's last Raft message from the server b. */
function report(server: string, leader: string | null, silentMs?: number): JetStreamReport {
  const followers = silentMs === undefined ? [] : [{ server: "b", silentMs }];
  const peers = server === leader ? ["a", "b", "c"].filter((other) => other !== server) : [];
  return { server, version: "2.10.27", leader, groupSize: 3, followers, peers, replicas: [] };
}
const judge = (server: string, reports: readonly JetStreamReport[]) =>
  jetStreamMembership({ server, runningMs: 60_000 }, reports);

test.each([
  ["leads", "member", [report("b", "b")]],
  ["answers its leader", "member", [report("a", "a", 900), report("b", "a")]],
  ["never answered its leader", "left-out", [report("a", "a"), report("b", "a")]],
  ["last answered before its start", "left-out", [report("a", "a", 61_000), report("b", "a")]],
  ["gives no report", "unknown", [report("a", "a")]],
  ["has no route to the leader", "unknown", [report("b", null), report("c", "a")]],
  ["is in a minority", "unknown", [report("b", null)]],
])("a server that %s: %s", (_, kind, reports) => {
  expect(judge("b", reports).kind).toBe(kind);
});

test("new servers that wait for an absent one are not restarted", () => {
  const reports = ["a", "b"].map((server) => ({ ...report(server, null), version: "2.15.1" }));
  expect(judge("a", reports).kind).toBe("unknown");
});

test("the servers of a majority without a leader restart in turn", () => {
  const reports = [report("b", null), report("a", null)];
  expect(judge("a", reports)).toEqual({
    kind: "left-out",
    restartAfterChecks: 6,
    reportAfterChecks: 48,
  });
  expect(judge("b", reports)).toEqual({
    kind: "left-out",
    restartAfterChecks: 30,
    reportAfterChecks: 48,
  });
});

/** The reports of a, b and c, while the group consists of `members`. */
function group(leader: string, members: string, change: Partial<JetStreamReport> = {}) {
  const peers = members.split(" ").filter((member) => member !== leader);
  return ["a", "b", "c"].map((server) => ({
    ...report(server, leader),
    groupSize: members.split(" ").length,
    peers: server === leader ? peers : [],
    ...change,
  }));
}
const REFUSED = group("a", "a c");

test.each([
  ["all are members", group("a", "a b c"), { kind: "complete" }],
  ["a member is off", group("a", "a b c").slice(0, 2), { kind: "complete" }],
  ["b was removed", REFUSED, { kind: "refused", leader: "a", servers: ["b"] }],
  ["the removed b leads", group("b", "a c"), { kind: "refused", leader: "b", servers: ["b"] }],
  ["b has not started", REFUSED.toSpliced(1, 1), { kind: "incomplete" }],
  ["b has not copied the log", REFUSED.with(1, report("b", "a")), { kind: "incomplete" }],
  ["the group still expects b", group("a", "a c", { groupSize: 3 }), { kind: "incomplete" }],
  ["the leader forgets", group("a", "a c", { version: "2.10.28" }), { kind: "incomplete" }],
  ["there is no leader", group("a", "a c", { leader: null }), { kind: "incomplete" }],
])("admission: %s", (_, reports, want) => {
  expect(jetStreamAdmission(["a", "b", "c"], reports)).toEqual(want);
});

test("the server of a removed node that still runs causes no restart", () => {
  expect(jetStreamAdmission(["a", "c"], REFUSED)).toEqual({ kind: "complete" });
});

test("a refused server lets the leaders restart first, and is no member even if it leads", () => {
  const want = { kind: "left-out", restartAfterChecks: 24, reportAfterChecks: 24 };
  expect([judge("b", REFUSED), judge("b", group("b", "a c"))]).toEqual([want, want]);
});
