import { expect, test } from "vitest";
import { Cluster, codec } from "../testbed/small-cluster.ts";

/** Replaces a store, and loses the leader before the others learn that the promotion committed. */
function loseLeaderAfterPromotion({ isLearnerAhead }: { isLearnerAhead: boolean }) {
  const cluster = new Cluster();
  const { leader } = cluster;
  const [voter, learner] = cluster.followers as [string, string];
  const votersOf = (node: string) => cluster.engines.get(node)!.electorate.voters.length;
  cluster.startEmpty(learner);
  cluster.run(120);
  let hasShrunk = false;
  cluster.isDropped = () => {
    hasShrunk ||= votersOf(leader) === 2;
    return hasShrunk && votersOf(leader) === 3;
  };
  cluster.ask(leader, { kind: "members", change: "replace", node: learner });
  for (let tick = 0; tick < 100 && !cluster.isDropped(); tick += 1) cluster.run(1);
  expect([leader, voter, learner].map(votersOf)).toEqual([3, 2, 2]);
  cluster.engines.delete(leader);
  cluster.isDropped = () => false;
  if (isLearnerAhead) {
    const disk = cluster.disks.get(learner)!;
    const last = disk.entries.at(-1)!;
    expect(codec.decode(last.data)).toMatchObject({ change: "promote" });
    const next = { ...last, index: last.index + 1, data: new Uint8Array(0) };
    cluster.disks.set(learner, { ...disk, entries: [...disk.entries, next] });
    cluster.start(learner);
  }
  cluster.start(voter);
  cluster.run(400);
  return { cluster, voter, learner };
}

test("the survivors elect a leader although only the lost leader applied the promotion", () => {
  const { cluster, voter, learner } = loseLeaderAfterPromotion({ isLearnerAhead: false });
  expect([voter, learner]).toContain(cluster.leader);
});

test("the promoted node is elected if it has the longer log", () => {
  const { cluster, learner } = loseLeaderAfterPromotion({ isLearnerAhead: true });
  expect(cluster.leader).toBe(learner);
});
