/**
 * A read is answered once this node has applied every entry that was committed before the read
 * arrived.
 */
import { expect, test } from "vitest";
import { Cluster } from "../testbed/small-cluster.ts";
import { PendingReads } from "./pending-reads.ts";

const appliedBy = (cluster: Cluster, node: string): number =>
  cluster.engines.get(node)!.replica.applied;

test("a follower reads what its leader had acknowledged", () => {
  const cluster = new Cluster();
  const [follower = ""] = cluster.followers;
  cluster.write(cluster.leader, 5);
  const acknowledged = appliedBy(cluster, cluster.leader);
  cluster.give(follower, { kind: "read", requestId: "r" });
  cluster.run(5);
  expect(cluster.answers.get("r")).toBe("ok");
  expect(appliedBy(cluster, follower)).toBeGreaterThanOrEqual(acknowledged);
});

test("a read on an isolated node times out", () => {
  const cluster = new Cluster();
  const { leader } = cluster;
  cluster.away.add(leader);
  cluster.give(leader, { kind: "read", requestId: "r" });
  cluster.run(150);
  expect(cluster.answers.has("r")).toBe(false);
  cluster.run(60);
  expect(cluster.answers.get("r")).toContain("may be stale");
});

test("one query serves all waiting reads, and a later read needs a new query", () => {
  const pending = new PendingReads(10_000);
  pending.add("a", 0);
  pending.add("b", 0);
  expect(pending.due(0)).toBe(1);
  pending.add("c", 1);
  expect(pending.due(1)).toBeNull();
  pending.answered({ id: 1, index: 7 });
  expect([pending.ready(6), pending.ready(7)]).toEqual([[], ["a", "b"]]);
  expect(pending.due(2)).toBe(2);
  expect([pending.due(501), pending.due(502)], "no answer came").toEqual([null, 3]);
  pending.answered({ id: 2, index: 8 });
  expect(pending.ready(9), "an answer that was only late").toEqual(["c"]);
});

test("a reply to a previous process's query is ignored", () => {
  for (const [before, now] of [
    [1_000, 5],
    [5, 1_000],
  ] as const) {
    const old = new PendingReads(10_000, before);
    old.add("a", 0);
    const pending = new PendingReads(10_000, now);
    pending.add("b", 0);
    pending.due(0);
    pending.answered({ id: old.due(0)!, index: 3 });
    expect(pending.ready(9)).toEqual([]);
  }
});

test("a reply to an earlier query does not serve a later read", () => {
  const pending = new PendingReads(10_000);
  pending.add("a", 0);
  expect(pending.due(0)).toBe(1);
  pending.add("b", 1);
  expect(pending.due(500)).toBe(2);
  pending.answered({ id: 1, index: 3 });
  expect(pending.ready(9)).toEqual(["a"]);
  expect(pending.expire(10_002)).toEqual(["b"]);
});
