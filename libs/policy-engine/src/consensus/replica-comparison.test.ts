/** A diverged replica is detected and gets a fresh snapshot. */
import { expect, test } from "vitest";
import { Cluster, NAMES } from "../testbed/small-cluster.ts";
import { ReplicaComparison } from "./replica-comparison.ts";
import { replicaDigest } from "@quorate/replica";

const digests = (cluster: Cluster): ReadonlySet<string> =>
  new Set(NAMES.map((name) => replicaDigest(cluster.engines.get(name)!.replica)));
const differences = (cluster: Cluster): string[] =>
  cluster.eventLog.filter((line) => line.includes("differs"));

/** Corrupts the replica as faulty memory would. */
function damage(cluster: Cluster, node: string): void {
  const { replica } = cluster.engines.get(node)!;
  replica.transition += 1;
  replica.fencedBootIds.add("never fenced");
}

test("equal replicas are left unchanged, whether built from the log or from a snapshot", () => {
  const cluster = new Cluster();
  const [away = ""] = cluster.followers;
  cluster.away.add(away);
  cluster.write(cluster.leader, 100);
  cluster.away.clear();
  cluster.run(40);
  expect(cluster.installed).toEqual([away]);
  cluster.write(cluster.leader, 100);
  expect([differences(cluster), digests(cluster).size, cluster.installed]).toEqual([[], 1, [away]]);
});

test.each(["follower", "leader"])(
  "a diverged %s is repaired, and the event is raised once",
  (role) => {
    const cluster = new Cluster();
    const node = role === "leader" ? cluster.leader : cluster.followers[0]!;
    damage(cluster, node);
    cluster.write(cluster.leader, 30);
    for (let number = 100; number < 120; number += 1) {
      cluster.ask(cluster.leader, { kind: "alarm", type: "test.note", message: `note ${number}` });
      cluster.run(2);
    }
    expect(cluster.installed).toEqual([node]);
    expect(digests(cluster).size).toBe(1);
    expect(cluster.engines.get(node)!.replica.fencedBootIds.has("never fenced")).toBe(false);
    expect(differences(cluster)).toHaveLength(NAMES.length);
    const own = cluster.eventLog.filter((line) => line.startsWith(`${node}: `));
    expect(own, "no event twice").toHaveLength(new Set(own).size);
    cluster.write(cluster.leader, 100);
    expect([cluster.installed, digests(cluster).size]).toEqual([[node], 1]);
  },
);

test.each([
  { name: "all equal", known: { a: 1, b: 1, c: 1 }, found: null },
  {
    name: "one of three differs",
    known: { a: 1, b: 2, c: 1 },
    found: { nodes: ["b"], healthy: ["a", "c"] },
  },
  {
    name: "the leader differs",
    known: { a: 1, b: 2, c: 2 },
    found: { nodes: ["a"], healthy: ["b", "c"] },
  },
  { name: "no majority yet", known: { a: 1, b: 2 }, found: null },
  {
    name: "all differ, so the leader's state wins",
    known: { a: 1, b: 2, c: 3 },
    found: { nodes: ["b", "c"], healthy: ["a"] },
  },
  {
    name: "a learner differs",
    known: { a: 1, b: 1, learner: 2 },
    found: { nodes: ["learner"], healthy: ["a", "b"] },
  },
])("$name", ({ known, found }) => {
  const comparison = new ReplicaComparison("a", 10);
  for (const [node, digest] of Object.entries(known)) {
    if (node === "a") comparison.made({ index: 10, digest });
    else comparison.note(node, { index: 10, digest });
  }
  const difference = comparison.find(["a", "b", "c"]);
  expect(difference && { nodes: difference.nodes, healthy: difference.healthy }).toEqual(found);
});
