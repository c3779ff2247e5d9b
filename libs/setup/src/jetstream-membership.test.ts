import { expect, test } from "vitest";
import { type JetStreamReport, jetStreamMembership } from "./jetstream-membership.ts";

/** `silentMs` is the time since this server's last Raft message from the server b. */
function report(server: string, leader: string | null, silentMs?: number): JetStreamReport {
  const followers = silentMs === undefined ? [] : [{ server: "b", silentMs }];
  return { server, version: "2.10.27", leader, groupSize: 3, followers };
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
