/**
 * Engines that only write and read their log: feature levels, snapshots, and nodes that come and
 * go.
 */
import { describe, expect, test } from "vitest";
import { Cluster, NAMES, codec } from "./testbed/small-cluster.ts";
import { replicaDigest, stateOf } from "@quorate/replica";

/** One of the three has a program of version 0.1.0, and does not lead. */
function withOldNode(): Cluster {
  const clusters = NAMES.map((name) => new Cluster(name));
  return clusters.find(({ old, leader }) => !old.has(leader))!;
}

const levels = (cluster: Cluster): number[] =>
  NAMES.map((name) => cluster.engines.get(name)!.replica.featureLevel);
const foundings = (cluster: Cluster): (string | null)[] =>
  NAMES.map((name) => cluster.engines.get(name)!.replica.founding);
const logged = (cluster: Cluster): number[] =>
  NAMES.map((name) => cluster.disks.get(name)!.entries.length);

test("a new cluster has the level of its nodes, and a log that stays short", () => {
  const cluster = new Cluster();
  expect(levels(cluster)).toEqual([5, 5, 5]);
  const founding = foundings(cluster)[0]!;
  expect(founding).toMatch(/^[0-9a-z]+$/);
  expect(foundings(cluster)).toEqual([founding, founding, founding]);
  expect(stateOf(cluster.engines.get("n2")!.replica)).toMatchObject({ founding });
  for (let rounds = 0; rounds < 10; rounds += 1) cluster.write(cluster.leader, 20);
  expect(Math.max(...logged(cluster))).toBeLessThan(45);
});

test("beside an older program nothing is forgotten, and nobody can finish the upgrade", () => {
  const cluster = withOldNode();
  const [old] = cluster.old;
  const others = NAMES.filter((name) => name !== old);
  cluster.write(cluster.leader, 60);
  expect([levels(cluster), Math.min(...logged(cluster)) > 60]).toEqual([[1, 1, 1], true]);
  for (const node of others) {
    const asked = cluster.ask(node, { kind: "featureLevel", level: 2 });
    cluster.run(4);
    expect(cluster.answers.get(asked)).toBe(
      `${old}: the version there does not know feature level 2. Upgrade first`,
    );
  }
  for (const node of others) {
    const asked = cluster.ask(node, { kind: "members", change: "remove", node: old });
    cluster.run(40);
    expect(cluster.answers.get(asked)).toContain("quorate upgrade finish");
  }
  // What it does not know would end it, now and at each start
  const { entries } = cluster.disks.get(old!)!;
  const kinds = entries.flatMap(({ data }) => (data.length > 0 ? [codec.decode(data).kind] : []));
  expect(kinds.filter((kind) => ["featureLevel", "members"].includes(kind))).toEqual([]);
  cluster.old.clear();
  cluster.run(4);
  const asked = cluster.ask("n2", { kind: "featureLevel", level: 2 });
  cluster.run(4);
  expect([cluster.answers.get(asked), levels(cluster)]).toEqual(["ok", [2, 2, 2]]);
  expect(foundings(cluster)).toEqual([null, null, null]); // ids of its events stay as they are
  expect(cluster.eventLog).toContain(
    "n1: The cluster has feature level 2 now (root): no node can go back to an older version",
  );
  for (let rounds = 0; rounds < 3; rounds += 1) cluster.write(cluster.leader, 20);
  expect(Math.max(...logged(cluster))).toBeLessThan(45);
});

test("a node that was not heard may have an older program", () => {
  const cluster = new Cluster("n1", "n2", "n3");
  cluster.old.clear();
  cluster.away.add("n3");
  for (const node of ["n1", "n2"]) cluster.start(node); // they know nobody yet
  cluster.run(100);
  const asked = cluster.ask(cluster.leader, { kind: "featureLevel", level: 2 });
  cluster.run(4);
  expect(cluster.answers.get(asked)).toMatch(/^n3: not heard yet/);
});

test("who lags behind the log gets a snapshot, with what it missed and was asked for meanwhile", () => {
  const cluster = new Cluster();
  const [late = ""] = cluster.followers;
  const { leader } = cluster;
  const command = { kind: "alarm", type: "test.note", message: "from the late node" };
  const asked = cluster.ask(late, command);
  cluster.away.add(late);
  cluster.write(leader, 100);
  cluster.eventLog.length = 0;
  const waiting = cluster.ask(late, command); // never leaves the node, but another took it over
  cluster.give(leader, {
    kind: "request",
    requestId: waiting,
    command: {
      ...command,
      atMs: 1,
      requestId: waiting,
      severity: "info",
      node: null,
      resource: null,
      data: {},
    } as never,
  });
  cluster.write(leader, 100);
  cluster.away.clear();
  cluster.run(40);
  const replicas = NAMES.map((name) => replicaDigest(cluster.engines.get(name)!.replica));
  expect([new Set(replicas).size, cluster.installed]).toEqual([1, [late]]);
  expect([cluster.answers.get(asked), cluster.answers.get(waiting)]).toEqual(["ok", "ok"]);
  expect(cluster.eventLog.filter((text) => text === `${late}: note 99`)).toHaveLength(2);
});

test("a node starts from its snapshot and the entries after it", () => {
  const cluster = new Cluster();
  const [node = ""] = cluster.followers;
  cluster.write(cluster.leader, 97);
  const before = replicaDigest(cluster.engines.get(node)!.replica);
  cluster.start(node);
  cluster.give(node, { kind: "tick" });
  const { applied } = cluster.engines.get(node)!.replica;
  expect(applied).toBeGreaterThan(80);
  cluster.run(4);
  expect(replicaDigest(cluster.engines.get(node)!.replica)).toBe(before);
  expect(cluster.installed).toEqual([]);
});

/** `n1 n2 n3 (n4)`: n4 has no vote yet. As each node knows it. */
function members(cluster: Cluster): string[] {
  return [...cluster.engines.values()].map(({ electorate: { voters, learners } }) =>
    [...voters, ...learners.map((name) => `(${name})`)].join(" "),
  );
}

test("in a cluster that was just made nobody is without a store that it knows", () => {
  const { engines } = new Cluster();
  expect([...engines.values()].map(({ storeless }) => storeless)).toEqual([[], [], []]);
});

describe("nodes that come and go", () => {
  /** What the client on `node` is told. */
  function change(cluster: Cluster, node: string, what: string): string | undefined {
    const [word, name] = what.split(" ");
    const asked = cluster.ask(node, { kind: "members", change: word, node: name });
    cluster.run(40);
    return cluster.answers.get(asked);
  }

  test("a new node gets the state, then the log, then a vote", () => {
    const cluster = new Cluster();
    cluster.write(cluster.leader, 50);
    expect(change(cluster, "n1", "add n4")).toMatch(
      /^no policy-engine with an empty store is heard/,
    );
    cluster.startEmpty("n4");
    cluster.run(20);
    expect(cluster.engines.get("n4")!.bootstrapWhy).toMatch(
      /`quorate join`.*configured in files.*quorate node add n4/,
    );
    expect(change(cluster, "n2", "add n4")).toBe("ok");
    cluster.run(40);
    expect(members(cluster)).toEqual(Array(4).fill("n1 n2 n3 n4"));
    expect([cluster.installed, cluster.engines.get("n4")!.bootstrapWhy]).toEqual([["n4"], ""]);
    const replicas = [...cluster.engines.values()].map(({ replica }) => replicaDigest(replica));
    expect(new Set(replicas).size).toBe(1);
    expect(cluster.eventLog.filter((text) => text.startsWith("n1: n4"))).toEqual([
      "n1: n4 belongs to the cluster now; it votes when it has all data",
      "n1: n4 has all data and votes",
    ]);
    expect(change(cluster, "n1", "add n4")).toMatch(/^n4 belongs to the cluster/);
  });

  test("a node whose store is lost is taken in again, and never votes twice", () => {
    const cluster = new Cluster();
    cluster.write(cluster.leader, 50);
    const [lost = ""] = cluster.followers;
    const before = cluster.disks.get(lost)!;
    cluster.startEmpty(lost);
    cluster.run(40);
    expect(cluster.engines.get(lost)!.bootstrapWhy).toContain(`quorate node replace ${lost}`);
    expect(change(cluster, lost, `replace ${lost}`)).toContain("takes no part in decisions");
    expect(change(cluster, cluster.leader, `replace ${lost}`)).toBe("ok");
    cluster.run(40);
    expect(members(cluster)).toEqual(Array(3).fill("n1 n2 n3"));
    expect(cluster.engines.get(lost)!.bootstrapWhy).toBe("");
    expect(cluster.disks.get(lost)!.identity.storeId).not.toBe(before.identity.storeId);
    cluster.disks.set(lost, before); // somebody puts the old disk back
    cluster.start(lost);
    cluster.run(100);
    expect(cluster.engines.get(lost)!.bootstrapWhy).toMatch(
      /was removed from the cluster, or replaced.*`quorate join`/,
    );
    expect([lost, ""]).not.toContain(cluster.leader);
  });

  test.each([
    { name: "a node that starts again", isNew: false },
    { name: "a founder that had not begun when the cluster was made", isNew: true },
  ])("$name applies the log from its beginning with the nodes of then", ({ isNew }) => {
    const cluster = new Cluster();
    const [node = ""] = cluster.followers;
    cluster.startEmpty("n4");
    cluster.run(20);
    expect(change(cluster, "n1", "add n4")).toBe("ok");
    const { identity, entries } = cluster.disks.get(node)!;
    expect(entries[0]?.index).toBe(1);
    if (isNew) {
      const hardState = { term: 0, votedFor: null, commit: 0 };
      const { storeId } = identity;
      const empty = { storeId, clusterUuid: null, roster: null };
      cluster.disks.set(node, { hardState, entries: [], identity: empty });
      cluster.start(cluster.leader); // who has led until now knows what the node had
      cluster.away.add("n4"); // its log begins later
    }
    cluster.start(node);
    cluster.run(100);
    const stateOn = (name: string): unknown => stateOf(cluster.engines.get(name)!.replica);
    expect(stateOn(node)).toEqual(stateOn(cluster.leader));
  });

  test("who stored a snapshot, and lost power before its members, stores them at its start", () => {
    const cluster = new Cluster();
    const [node = ""] = cluster.followers;
    const { identity } = cluster.disks.get(node)!;
    cluster.startEmpty("n4");
    cluster.run(20);
    expect(change(cluster, "n1", "add n4")).toBe("ok");
    cluster.write(cluster.leader, 50);
    const stored = cluster.disks.get(node)!;
    expect(stored.snapshot!.index).toBeGreaterThan(stored.identity.changedAt!);
    cluster.disks.set(node, { ...stored, identity });
    cluster.start(node);
    cluster.run(1);
    expect(cluster.disks.get(node)!.identity).toEqual(stored.identity);
  });

  /** As every replica knows it after a fencing. */
  function fence(cluster: Cluster, node: string): void {
    for (const { replica } of cluster.engines.values()) {
      replica.nodes.set(node, { ...replica.nodes.get(node)!, condition: "fenced" });
    }
  }

  test("a new leader changes nothing before an entry of its own term is committed", () => {
    const cluster = new Cluster();
    const { leader } = cluster;
    cluster.away.add(leader);
    fence(cluster, leader);
    let asked = "";
    let last: number | undefined;
    cluster.onLeader = (node) => {
      asked = cluster.ask(node, { kind: "members", change: "remove", node: leader });
      last = cluster.disks.get(node)!.entries.at(-1)?.data.length;
    };
    cluster.run(200);
    expect([last, cluster.answers.get(asked)]).toEqual([0, "ok"]);
  });

  test("what must not be is refused, and said", () => {
    const cluster = new Cluster();
    expect(change(cluster, "n1", "remove n9")).toBe("n9 does not belong to the cluster");
    expect(change(cluster, "n1", "remove n2")).toMatch(/^n2 may still run resources/);
    expect(change(cluster, "n1", `replace ${cluster.leader}`)).toContain(
      "with the store that it has",
    );
    expect(change(cluster, "n1", "replace n9")).toMatch(
      /^n9 does not belong .* To add it.*`quorate join`/,
    );
    const [silent = "", asked = ""] = cluster.followers;
    cluster.away.add(silent);
    cluster.run(40);
    expect(change(cluster, asked, `replace ${silent}`)).toMatch(/^no policy-engine with an empty/);
    expect(change(withOldNode(), "n1", "remove n2")).toMatch(/quorate upgrade finish/);
  });

  test("a node that was away while it was removed learns it, and disturbs nobody", () => {
    const cluster = new Cluster();
    const [away = ""] = cluster.followers;
    cluster.away.add(away);
    fence(cluster, away);
    expect(change(cluster, cluster.leader, `remove ${away}`)).toBe("ok");
    const { leader } = cluster;
    cluster.away.clear();
    cluster.run(200);
    expect(cluster.leader).toBe(leader);
    expect(cluster.engines.get(away)!.bootstrapWhy).toMatch(
      /was removed from the cluster, or replaced.*`quorate join`/,
    );
  });
});
