import { expect, test } from "vitest";
import { Cluster } from "./testbed/small-cluster.ts";

/** Less than an election time-out. */
const SOON = 4;
/** More than one. */
const LONG = 30;

test("a leader that is about to end hands over before anybody misses it", () => {
  const cluster = new Cluster();
  const { leader } = cluster;
  cluster.write(leader, 3);
  cluster.give(leader, { kind: "resign" });
  cluster.run(SOON);
  expect(cluster.engines.get(leader)?.raftStatus.role).toBe("follower");
  expect(cluster.followers).toContain(leader);
  expect(cluster.leader).not.toBe("");
});

test("it hands over to a node that answers", () => {
  const cluster = new Cluster();
  const { leader, followers } = cluster;
  const [away = "", there = ""] = followers;
  cluster.away.add(away);
  cluster.run(LONG);
  cluster.write(leader, 3);
  cluster.give(leader, { kind: "resign" });
  cluster.run(SOON);
  expect(cluster.leader).toBe(there);
});

test("others do not mind being asked, and who is alone goes on", () => {
  const cluster = new Cluster();
  const { leader, followers } = cluster;
  for (const node of followers) cluster.give(node, { kind: "resign" });
  cluster.run(SOON);
  expect(cluster.leader).toBe(leader);
});
