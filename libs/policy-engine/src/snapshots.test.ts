/** Tests feature levels, snapshots and membership changes on engines that manage no resources. */
import { FEATURE_LEVEL, LOWEST_LEVEL } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { Cluster, NAMES, codec } from "./testbed/small-cluster.ts";
import { replicaDigest, restoreReplica, stateOf } from "@quorate/replica";

/** Returns a cluster in which one follower appears to run the previous release. */
function withOldNode(): Cluster {
  const clusters = NAMES.map((name) => new Cluster({ [name]: LOWEST_LEVEL }));
  return clusters.find(({ supported, leader }) => !supported.has(leader))!;
}

const FINISH = { kind: "featureLevel", level: FEATURE_LEVEL };
const levels = (cluster: Cluster): number[] =>
  NAMES.map((name) => cluster.engines.get(name)!.replica.featureLevel);
const foundings = (cluster: Cluster): (string | null)[] =>
  NAMES.map((name) => cluster.engines.get(name)!.replica.founding);
const logged = (cluster: Cluster): number[] =>
  NAMES.map((name) => cluster.disks.get(name)!.entries.length);

test("a new cluster starts at its nodes' feature level and compacts its log", () => {
  const cluster = new Cluster();
  expect(levels(cluster)).toEqual([FEATURE_LEVEL, FEATURE_LEVEL, FEATURE_LEVEL]);
  const founding = foundings(cluster)[0]!;
  expect(founding).toMatch(/^[0-9a-z]+$/);
  expect(foundings(cluster)).toEqual([founding, founding, founding]);
  expect(stateOf(cluster.engines.get("n2")!.replica)).toMatchObject({ founding });
  for (let rounds = 0; rounds < 10; rounds += 1) cluster.write(cluster.leader, 20);
  expect(Math.max(...logged(cluster))).toBeLessThan(45);
});

test("the upgrade cannot finish while a node runs the previous release", () => {
  const cluster = withOldNode();
  const [old] = cluster.supported.keys();
  expect(levels(cluster)).toEqual(NAMES.map(() => LOWEST_LEVEL));
  for (const node of NAMES.filter((name) => name !== old)) {
    const asked = cluster.ask(node, FINISH);
    cluster.run(4);
    expect(cluster.answers.get(asked)).toBe(
      `${old}: the installed version does not support feature level ${FEATURE_LEVEL}. Upgrade first`,
    );
  }
  const before = foundings(cluster);
  cluster.supported.clear();
  cluster.run(4);
  const asked = cluster.ask("n2", FINISH);
  cluster.run(4);
  expect(cluster.answers.get(asked)).toBe("ok");
  expect(levels(cluster)).toEqual(NAMES.map(() => FEATURE_LEVEL));
  expect(foundings(cluster)).toEqual(before); // event ids must not change
  expect(cluster.eventLog).toContain(
    `n1: The cluster is now at feature level ${FEATURE_LEVEL} (root). Nodes can no longer be downgraded`,
  );
});

test("every store knows at once that the entry which raises the level is committed", () => {
  const cluster = withOldNode();
  cluster.supported.clear();
  cluster.run(4);
  cluster.ask("n2", FINISH);
  cluster.run(4);
  for (const { entries, hardState } of cluster.disks.values()) {
    const { index, data } = entries.at(-1)!;
    expect([codec.decode(data).kind, hardState.commit]).toEqual(["featureLevel", index]);
  }
});

test("the feature level cannot be raised while a node's version is unknown", () => {
  const cluster = withOldNode();
  cluster.supported.clear();
  cluster.away.add("n3");
  // the restarted nodes forget their peers' versions
  for (const node of ["n1", "n2"]) cluster.start(node);
  cluster.run(100);
  const asked = cluster.ask(cluster.leader, FINISH);
  cluster.run(4);
  expect(cluster.answers.get(asked)).toMatch(/^n3: not reached yet/);
});

test("a snapshot gets a new format only when the upgrade is finished", () => {
  const cluster = withOldNode();
  const { replica } = cluster.engines.get("n1")!;
  expect(stateOf(replica).format).toBe(1);
  cluster.supported.clear();
  cluster.run(4);
  cluster.ask("n2", FINISH);
  cluster.run(4);
  const state = stateOf(replica);
  expect(state.format).toBe(2);
  const newer = { ...state, featureLevel: FEATURE_LEVEL + 1 };
  expect(() => restoreReplica(replica, newer)).toThrow("upgrade Quorate");
});

test("a lagging node gets a snapshot, with the events and answers that it missed", () => {
  const cluster = new Cluster();
  const [late = ""] = cluster.followers;
  const { leader } = cluster;
  const command = { kind: "alarm", type: "test.note", message: "from the late node" };
  const asked = cluster.ask(late, command);
  cluster.away.add(late);
  cluster.write(leader, 100);
  cluster.eventLog.length = 0;
  // the request was not forwarded, so submit the same request id to the leader directly
  const waiting = cluster.ask(late, command);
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

/** Returns each node's member list, with learners in parentheses: `n1 n2 n3 (n4)`. */
function members(cluster: Cluster): string[] {
  return [...cluster.engines.values()].map(({ electorate: { voters, learners } }) =>
    [...voters, ...learners.map((name) => `(${name})`)].join(" "),
  );
}

test("no node counts as storeless just after bootstrap", () => {
  const { engines } = new Cluster();
  expect([...engines.values()].map(({ storeless }) => storeless)).toEqual([[], [], []]);
});

describe("membership changes", () => {
  /** Requests the change on `node` and returns the answer. */
  function change(cluster: Cluster, node: string, what: string): string | undefined {
    const [word, name] = what.split(" ");
    const asked = cluster.ask(node, { kind: "members", change: word, node: name });
    cluster.run(40);
    return cluster.answers.get(asked);
  }

  test("a new node gets the state, then the log, then a vote", () => {
    const cluster = new Cluster();
    cluster.write(cluster.leader, 50);
    expect(change(cluster, "n1", "add n4")).toMatch(/^found no policy-engine with an empty store/);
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
      "n1: n4 was added to the cluster; it will vote once it has caught up",
      "n1: n4 has caught up and is now a voter",
    ]);
    expect(change(cluster, "n1", "add n4")).toMatch(/^n4 is already a member/);
  });

  test("a node that lost its store can be replaced, and its old store cannot vote", () => {
    const cluster = new Cluster();
    cluster.write(cluster.leader, 50);
    const [lost = ""] = cluster.followers;
    const before = cluster.disks.get(lost)!;
    cluster.startEmpty(lost);
    cluster.run(40);
    expect(cluster.engines.get(lost)!.bootstrapWhy).toContain(`quorate node replace ${lost}`);
    expect(change(cluster, lost, `replace ${lost}`)).toContain(
      "cannot vote: the cluster knows a different store",
    );
    expect(change(cluster, cluster.leader, `replace ${lost}`)).toBe("ok");
    cluster.run(40);
    expect(members(cluster)).toEqual(Array(3).fill("n1 n2 n3"));
    expect(cluster.engines.get(lost)!.bootstrapWhy).toBe("");
    expect(cluster.disks.get(lost)!.identity.storeId).not.toBe(before.identity.storeId);
    cluster.disks.set(lost, before); // the old disk is put back
    cluster.start(lost);
    cluster.run(100);
    expect(cluster.engines.get(lost)!.bootstrapWhy).toMatch(
      /was removed from the cluster, or replaced.*`quorate join`/,
    );
    expect([lost, ""]).not.toContain(cluster.leader);
  });

  test.each([
    { name: "a node that starts again", isNew: false },
    { name: "an initial node that missed the bootstrap", isNew: true },
  ])("$name replays the log with the member list from bootstrap", ({ isNew }) => {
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
      cluster.start(cluster.leader); // reset the leader's record of the node's progress
      cluster.away.add("n4"); // n4 lacks the start of the log
    }
    cluster.start(node);
    cluster.run(100);
    const stateOn = (name: string): unknown => stateOf(cluster.engines.get(name)!.replica);
    expect(stateOn(node)).toEqual(stateOn(cluster.leader));
  });

  test("a node that crashed between storing a snapshot and its member list catches up at startup", () => {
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

  /** Marks the node as fenced in every replica. */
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

  test("invalid changes are rejected with a reason", () => {
    const cluster = new Cluster();
    expect(change(cluster, "n1", "remove n9")).toBe("n9 does not belong to the cluster");
    expect(change(cluster, "n1", "remove n2")).toMatch(/^n2 may still run resources/);
    expect(change(cluster, "n1", `replace ${cluster.leader}`)).toContain("with its known store");
    expect(change(cluster, "n1", "replace n9")).toMatch(
      /^n9 does not belong .* To add it.*`quorate join`/,
    );
    const [silent = "", asked = ""] = cluster.followers;
    cluster.away.add(silent);
    cluster.run(40);
    expect(change(cluster, asked, `replace ${silent}`)).toMatch(
      /^found no policy-engine with an empty/,
    );
  });

  test("a node that was removed while absent learns of it, and does not disrupt the leader", () => {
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
