import { expect, test } from "vitest";
import { Cluster } from "./testbed/small-cluster.ts";

/** A number of ticks that is less than an election timeout. */
const SOON = 4;
/** A number of ticks that is more than an election timeout. */
const LONG = 30;

test("a resigning leader hands over within an election timeout", () => {
  const cluster = new Cluster();
  const { leader } = cluster;
  cluster.write(leader, 3);
  cluster.give(leader, { kind: "resign" });
  cluster.run(SOON);
  expect(cluster.engines.get(leader)?.raftStatus.role).toBe("follower");
  expect(cluster.followers).toContain(leader);
  expect(cluster.leader).not.toBe("");
});

test("a resigning leader chooses a responsive follower", () => {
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

test("a follower ignores a request to resign", () => {
  const cluster = new Cluster();
  const { leader, followers } = cluster;
  for (const node of followers) cluster.give(node, { kind: "resign" });
  cluster.run(SOON);
  expect(cluster.leader).toBe(leader);
});
