/** A node returns with a stale store, restored from a backup or from a machine snapshot. */
import { expect, test } from "vitest";
import { whyNotCampaign } from "./stale-store.ts";
import { replicaDigest } from "@quorate/replica";
import { Cluster, NAMES } from "../testbed/small-cluster.ts";

/** Returns the events about stale stores that the nodes have published. */
const eventLog = (cluster: Cluster): string[] =>
  cluster.eventLog
    .filter((text) => /store|votes again/.test(text))
    .map((text) => text.slice(0, 60));

function expectEqualReplicas(cluster: Cluster): void {
  const digests = NAMES.map((name) => replicaDigest(cluster.engines.get(name)!.replica));
  expect(new Set(digests).size).toBe(1);
}

test.each([
  { name: "a copy of the files", isCopy: true },
  { name: "a reverted machine snapshot", isCopy: false },
])("$name: the node catches up before it votes, and all nodes get the events", ({ isCopy }) => {
  const cluster = new Cluster();
  const { leader } = cluster;
  const [old = "", other = ""] = cluster.followers;
  const backup = cluster.disks.get(old)!;
  cluster.write(leader, 10);
  cluster.eventLog.length = 0;
  cluster.disks.set(old, { ...backup, isCopy });
  cluster.away.add(other);
  cluster.start(old);
  cluster.run(5);
  expect(new Set(cluster.markedStale)).toEqual(new Set([old]));
  expect(cluster.engines.get(old)!.staleStoreWhy).toContain("has no vote until it has caught up");
  expect(cluster.engines.get(leader)!.peersWithStaleStore).toEqual([old]);
  cluster.away.clear();
  cluster.run(100);
  expect(cluster.engines.get(old)!.staleStoreWhy).toBe("");
  expect(cluster.engines.get(cluster.leader)!.peersWithStaleStore).toEqual([]);
  expectEqualReplicas(cluster);
  expect(eventLog(cluster).filter((text) => text.startsWith(other))).toEqual([
    `${other}: The store of ${old} is stale: it may have been restored from a backup`.slice(0, 60),
    `${other}: ${old} has caught up and votes again`,
  ]);
});

test("peers remember write counts across a restart of the whole cluster", () => {
  const cluster = new Cluster();
  const [old = ""] = cluster.followers;
  const backup = cluster.disks.get(old)!;
  cluster.write(cluster.leader, 10);
  cluster.run(30); // the write counts received from peers are persisted after a second
  cluster.disks.set(old, backup);
  for (const name of NAMES) cluster.start(name);
  cluster.run(200);
  expect(new Set(cluster.markedStale)).toEqual(new Set([old]));
  expectEqualReplicas(cluster);
});

test("a follower also detects a stale store, since it may be the only node that can", () => {
  const cluster = new Cluster();
  const { leader } = cluster;
  const [old = ""] = cluster.followers;
  const backup = cluster.disks.get(old)!;
  for (let round = 0; round < 20; round += 1) cluster.write(leader, 1);
  cluster.away.add(leader);
  cluster.disks.set(old, backup);
  cluster.start(old);
  cluster.run(100);
  expect([cluster.leader === leader, cluster.markedStale]).toEqual([false, []]);
  cluster.away.clear();
  cluster.run(250);
  expect(new Set(cluster.markedStale)).toEqual(new Set([old]));
  expect(cluster.engines.get(old)!.staleStoreWhy).toBe("");
  expectEqualReplicas(cluster);
});

test("an ordinary restart never marks a store as stale", () => {
  const cluster = new Cluster();
  for (let round = 0; round < 6; round += 1) {
    cluster.write(cluster.leader, 3);
    cluster.start(NAMES[round % 3]!);
    cluster.run(60);
  }
  expect([cluster.markedStale, eventLog(cluster)]).toEqual([[], []]);
});

test("a store from when the cluster had one node does not lead if other nodes are known", () => {
  const single = { members: ["a"], listed: ["a"], hasListened: true };
  const beat = { node: "b", state: "alive" };
  const report = { node: "a", peers: [beat] } as never;
  expect(whyNotCampaign({ ...single, report: null })).toBe(null);
  expect(whyNotCampaign({ ...single, report: null, hasListened: false })).toContain(
    "still listening",
  );
  expect(whyNotCampaign({ ...single, report })).toContain("lacks b and may be outdated");
  expect(whyNotCampaign({ ...single, listed: ["a", "c"], report })).toContain("lacks b, c");
  expect(whyNotCampaign({ ...single, members: ["a", "b"], report })).toBe(null);
});
