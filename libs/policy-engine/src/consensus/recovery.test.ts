/** Tests recovery with complete engines: most are lost, and one continues (docs/adr/0023). */
import { WATCHDOG_ATTRIBUTE, attribute, noticeOf } from "@quorate/cib";
import { describe, expect, test } from "vitest";
import { nodeState } from "@quorate/replica";
import { TestCluster } from "../testbed/cluster-with-membership.ts";
import { LEAP } from "./recovered-state.ts";

const note = { kind: "alarm", type: "a.b", severity: "info", node: null, resource: null, data: {} };
const conditions = (cluster: TestCluster, node: string): string[] =>
  [...cluster.engines.get(node)!.replica.nodes].map(
    ([name, { condition }]) => `${name} ${condition}`,
  );
const viewOf = (cluster: TestCluster, node: string): string[] =>
  cluster.engines.get(node)!.replica.view.members.map((member) => member.node);
const votersOf = (cluster: TestCluster, node: string): string => {
  const { voters, learners } = cluster.engines.get(node)!.electorate;
  return [...voters, ...learners.map((name) => `(${name})`)].join(" ");
};

/** n1 and n2 are destroyed, and n3 has listened long enough to recover. */
function afterLoss(): TestCluster {
  const cluster = new TestCluster("n1", "n2", "n3");
  expect(cluster.ask("n3", { ...note, message: "before" })).toBe("ok");
  cluster.destroy("n1", "n2");
  cluster.run(60);
  return cluster;
}

describe("recovery from one node's store", () => {
  test("keeps the state, and needs only one vote afterwards", () => {
    const cluster = afterLoss();
    const before = cluster.engines.get("n3")!;
    const { term } = before.raftStatus;
    const { applied } = before.replica;
    expect(cluster.recover("n3")).toBe("ok");
    cluster.run(100);
    const after = cluster.engines.get("n3")!;
    expect([cluster.leaders, votersOf(cluster, "n3")]).toEqual([["n3"], "n3 (n1) (n2)"]);
    expect([after.clusterUuid, after.bootstrapWhy]).toEqual(["new-n3", ""]);
    expect(after.replica.outbox.map(({ message }) => message)).toContain("before");
    expect(cluster.ask("n3", { ...note, message: "after" })).toBe("ok");
    const event = after.replica.outbox.find(({ type }) => type === "cluster.recovered");
    expect(event).toMatchObject({ index: applied + LEAP, data: { by: "root", cutOff: "n1 n2" } });
    expect(cluster.claims.at(-1)!.term).toBeGreaterThan(term + LEAP);
    cluster.start("n3"); // restart from disk
    cluster.run(100);
    expect(cluster.ask("n3", { ...note, message: "later" })).toBe("ok");
  });

  test("treats all other nodes as lost until they are confirmed off", () => {
    const cluster = afterLoss();
    const { replica: old } = cluster.engines.get("n3")!;
    old.nodes.set("n1", { ...old.nodes.get("n1")!, condition: "fenced" });
    cluster.recover("n3");
    cluster.run(100);
    expect(conditions(cluster, "n3")).toEqual(["n1 lost", "n2 lost", "n3 member"]);
    const { replica } = cluster.engines.get("n3")!;
    const standing = nodeState(replica.cib, "n1")!;
    expect([attribute(standing, "in_ccm"), attribute(standing, "expected")]).toEqual([
      "false",
      "member",
    ]);
    expect(cluster.ask("n3", { kind: "fenceConfirmed", target: "n1" })).toBe("ok");
    expect(conditions(cluster, "n3")).toEqual(["n1 fenced", "n2 lost", "n3 member"]);
  });

  test("admits a new machine with a lost node's name only after that node is confirmed off", () => {
    const cluster = afterLoss();
    cluster.recover("n3");
    cluster.run(100);
    cluster.startEmpty("n1");
    cluster.run(100);
    expect(cluster.engines.get("n1")!.bootstrapWhy).toContain("quorate node replace n1");
    expect([viewOf(cluster, "n3"), conditions(cluster, "n3")[0]]).toEqual([["n3"], "n1 lost"]);
    cluster.destroy("n1");
    cluster.run(100);
    expect(cluster.ask("n3", { kind: "fenceConfirmed", target: "n1" })).toBe("ok");
    cluster.boot("n1");
    cluster.run(100);
    expect(viewOf(cluster, "n3")).toEqual(["n1", "n3"]);
    expect(cluster.ask("n3", { kind: "members", change: "replace", node: "n1" })).toBe("ok");
    cluster.run(100);
    expect([votersOf(cluster, "n3"), votersOf(cluster, "n1")]).toEqual([
      "n1 n3 (n2)",
      "n1 n3 (n2)",
    ]);
  });

  test("keeps entries that were not known to be committed", () => {
    const cluster = new TestCluster("n1", "n2", "n3");
    const [leader = ""] = cluster.leaders;
    for (const name of ["n1", "n2", "n3"]) if (name !== leader) cluster.destroy(name);
    expect(cluster.ask(leader, { ...note, message: "the last" })).toBeUndefined();
    const { replica } = cluster.engines.get(leader)!;
    expect(replica.outbox.map(({ message }) => message)).not.toContain("the last");
    cluster.run(60);
    expect(cluster.recover(leader)).toBe("ok");
    const after = cluster.engines.get(leader)!.replica.outbox.map(({ message }) => message);
    expect(after.slice(-2)).toEqual(["the last", expect.stringContaining("recovered the cluster")]);
  });
});

describe("recovery is refused without changes", () => {
  const refusals: readonly (readonly [string, () => readonly [TestCluster, string?], RegExp])[] = [
    [
      "while a majority is reachable",
      () => [new TestCluster("n1", "n2", "n3")],
      /^the cluster is working: n\d is the leader/,
    ],
    ["for another cluster's name", () => [afterLoss(), "d"], /^n3 belongs to cluster c, not d$/],
    [
      "while another store is reachable",
      () => {
        const cluster = new TestCluster("n1", "n2", "n3", "n4", "n5");
        cluster.destroy("n1", "n2", "n4");
        cluster.run(60);
        return [cluster];
      },
      /^n5 can be reached and may have newer data than n3/,
    ],
    [
      "by a node that has just started",
      () => {
        const cluster = afterLoss();
        cluster.start("n3");
        cluster.run(60);
        return [cluster];
      },
      /^n3 is still listening for other nodes: try again in 8 s$/,
    ],
    [
      "by a witness",
      () => {
        const cluster = afterLoss();
        cluster.witnesses.push("n3");
        cluster.start("n3");
        cluster.run(60);
        return [cluster];
      },
      /^n3 is a witness and cannot lead/,
    ],
    [
      "by a node that was to be fenced",
      () => {
        const cluster = afterLoss();
        cluster.engines.get("n3")!.replica.fencedBootIds.add(`${cluster.bootIdOf("n3")} n3`);
        return [cluster];
      },
      /^n3 was to be fenced/,
    ],
  ];
  test.each(refusals)("%s", (_, make, why) => {
    const [cluster, name] = make();
    const before = JSON.stringify(cluster.disks.get("n3"));
    expect(cluster.recover("n3", name)).toMatch(why);
    expect(JSON.stringify(cluster.disks.get("n3"))).toBe(before);
  });

  test("by a store that belongs to no cluster", () => {
    const cluster = new TestCluster("n1", "n2", "n3");
    cluster.startEmpty("n3");
    cluster.run(20);
    expect(cluster.recover("n3")).toMatch(/^there is no cluster to recover here: n3 cannot vote/);
  });
});

describe("recovery with watchdogs", () => {
  function afterNotices(...nodes: readonly string[]): TestCluster {
    const cluster = new TestCluster("n1", "n2", "n3");
    for (const node of nodes) {
      const notice = { name: WATCHDOG_ATTRIBUTE, value: `25000ms/${cluster.bootIdOf(node)}` };
      expect(cluster.ask(node, { kind: "attribute", node, ...notice })).toBe("ok");
    }
    cluster.destroy("n1", "n2");
    cluster.run(60);
    return cluster;
  }

  test("drops the notices of the other nodes", () => {
    const cluster = afterNotices("n1", "n2");
    expect(cluster.recover("n3")).toBe("ok");
    const { root } = cluster.engines.get("n3")!.replica.cib;
    expect([noticeOf(root, "n1"), noticeOf(root, "n2")]).toEqual([null, null]);
  });

  test.each([
    { name: "has a notice", notices: ["n3"], hasWatchdog: false },
    { name: "may have a notice that its store lacks", notices: [], hasWatchdog: true },
  ])("needs a reboot of a node that $name", ({ notices, hasWatchdog }) => {
    const cluster = afterNotices(...notices);
    cluster.hasWatchdog = hasWatchdog;
    cluster.start("n3");
    cluster.run(220);
    expect(cluster.recover("n3")).toMatch(/may count n3 as reset by its watchdog.*: reboot n3/);
    cluster.boot("n3");
    cluster.run(220);
    expect(cluster.recover("n3")).toBe("ok");
  });
});

test("a survivor with an empty store does not block recovery", () => {
  const cluster = new TestCluster("n1", "n2", "n3", "n4", "n5");
  cluster.destroy("n1", "n2", "n4");
  cluster.run(60);
  const before = cluster.disks.get("n5")!;
  const identity = { storeId: "empty", clusterUuid: null, roster: null };
  cluster.disks.set("n5", {
    hardState: { term: 0, votedFor: null, commit: 0 },
    entries: [],
    identity,
  });
  cluster.start("n5"); // same boot
  cluster.run(100);
  expect(cluster.recover("n3")).toBe("ok");
  cluster.run(100);
  expect(viewOf(cluster, "n3")).toEqual(["n3", "n5"]); // n5 has its known boot id, so it is admitted
  expect(before.identity.clusterUuid).not.toBeNull();
});

test("two separately recovered survivors detect each other when they reconnect", () => {
  const cluster = new TestCluster("n1", "n2", "n3");
  cluster.destroy("n2");
  cluster.away.add("n3");
  cluster.run(400);
  const inOtherCluster = (): unknown =>
    ["n1", "n3"].map((node) => cluster.engines.get(node)!.inOtherCluster);
  for (const node of ["n1", "n3"]) expect(cluster.recover(node)).toBe("ok");
  cluster.run(100);
  expect(inOtherCluster()).toEqual([[], []]);
  cluster.away.clear();
  cluster.run(20);
  expect(inOtherCluster()).toEqual([["n3"], ["n1"]]);
});

describe("the old majority returns", () => {
  /** n1 and n2 kept running in another partition while n3 was recovered. */
  function parted(): TestCluster {
    const cluster = new TestCluster("n1", "n2", "n3");
    cluster.away.add("n3");
    cluster.run(400);
    expect(cluster.recover("n3")).toBe("ok");
    cluster.run(100);
    expect(cluster.leaders).toHaveLength(2);
    return cluster;
  }

  test("and steps down at once, leaving one leader", () => {
    const cluster = parted();
    cluster.away.clear();
    cluster.run(100);
    expect(cluster.leaders).toEqual(["n3"]);
    for (const node of ["n1", "n2"]) {
      const { bootstrapWhy, inOtherCluster } = cluster.engines.get(node)!;
      expect([bootstrapWhy.includes("was removed from the cluster"), inOtherCluster]).toEqual([
        true,
        [],
      ]);
    }
    expect(viewOf(cluster, "n3")).toEqual(["n1", "n2", "n3"]);
  });

  test("and does not offer its old member list to empty stores", () => {
    const cluster = parted();
    cluster.away.clear();
    cluster.run(100);
    for (const empty of ["n1", "n2"]) {
      cluster.startEmpty(empty);
      cluster.run(20);
      expect(cluster.engines.get(empty)!.bootstrapWhy).toContain(`quorate node replace ${empty}`);
    }
  });

  test("and stays down even while the new cluster is unreachable", () => {
    const cluster = parted();
    cluster.away.clear();
    cluster.run(100);
    cluster.destroy("n3");
    for (const node of ["n1", "n2"]) cluster.boot(node);
    cluster.run(400);
    expect(cluster.leaders).toEqual([]);
  });
});
