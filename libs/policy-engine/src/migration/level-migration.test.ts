/** Tests complete engines on the stores of an old release (docs/adr/0021). */
import { WATCHDOG_ATTRIBUTE } from "@quorate/cib";
import { FEATURE_LEVEL, LOWEST_LEVEL } from "@quorate/core";
import { ACCEPTED_DOCUMENT } from "@quorate/health";
import { describe, expect, test } from "vitest";
import { isAskedToLeave } from "../node-state/leave-request.ts";
import { TestCluster } from "../testbed/cluster-with-membership.ts";
import { codec } from "../testbed/small-cluster.ts";

const NOTE = { kind: "alarm", type: "a.b", severity: "info", node: null, resource: null, data: {} };
const FINISH = { kind: "featureLevel", level: FEATURE_LEVEL };
const note = (message: string) => ({ ...NOTE, message });

/** Returns a stopped cluster whose stores a release with this feature level could have written. */
function storedAt(level: number, nodes = ["n1", "n2", "n3"], ...more: object[]): TestCluster {
  const cluster = new TestCluster(...nodes);
  for (const command of [note("stored"), ...more]) expect(cluster.ask("n1", command)).toBe("ok");
  cluster.run(100);
  const lowered = (data: Uint8Array): Uint8Array => {
    const command = data.length === 0 ? null : codec.decode(data);
    return command?.kind === "featureLevel" ? codec.encode({ ...command, level }) : data;
  };
  for (const [node, disk] of cluster.disks) {
    const entries = disk.entries.map((entry) => ({ ...entry, data: lowered(entry.data) }));
    const identity = { ...disk.identity, foundingLevel: level };
    const hardState = { ...disk.hardState, commit: entries.length };
    cluster.disks.set(node, { ...disk, entries, identity, hardState });
  }
  cluster.destroy(...nodes);
  cluster.claims.length = 0;
  cluster.effects.clear();
  return cluster;
}

function start(cluster: TestCluster, ...nodes: string[]): void {
  for (const node of nodes) cluster.start(node);
  cluster.run(300);
}

const replicaOf = (cluster, node = "n1") => cluster.engines.get(node).replica;
const levels = (cluster) => [...cluster.engines.values()].map((one) => one.replica.featureLevel);
const viewOf = (cluster) => replicaOf(cluster).view.members.map(({ node }) => node);

test.each([1, 3, 6, 8])("a cluster of level %i migrates, and keeps its data", (level) => {
  const cluster = storedAt(level);
  start(cluster, "n1", "n2", "n3");
  expect(levels(cluster)).toEqual([LOWEST_LEVEL, LOWEST_LEVEL, LOWEST_LEVEL]);
  expect(replicaOf(cluster).outbox.map(({ message }) => message)).toContain("stored");
  expect(replicaOf(cluster).ledger.covered.size).toBe(3);
  expect(cluster.ask("n2", FINISH)).toBe("ok");
  expect(levels(cluster)).toEqual([FEATURE_LEVEL, FEATURE_LEVEL, FEATURE_LEVEL]);
});

test("an absent voter does not block the migration, but `upgrade finish`", () => {
  const cluster = storedAt(8);
  start(cluster, "n1", "n2");
  expect(levels(cluster)).toEqual([LOWEST_LEVEL, LOWEST_LEVEL]);
  expect(cluster.ask("n1", FINISH)).toMatch(/^n3: not reached yet/);
});

test("a write that arrives first waits for the migration", () => {
  const cluster = storedAt(6);
  cluster.start("n1");
  cluster.start("n2");
  expect(cluster.ask("n2", note("early"))).toBeUndefined();
  cluster.run(100);
  const messages = replicaOf(cluster).outbox.map(({ message }) => message);
  const raised = messages.findIndex((text) => text.includes(`level ${LOWEST_LEVEL} (the upgrade)`));
  expect(raised).toBeGreaterThan(0);
  expect(messages.indexOf("early")).toBeGreaterThan(raised);
});

test("a follower asks a leader of the previous release for the migration", () => {
  const cluster = storedAt(8);
  for (const node of ["n1", "n2", "n3"]) cluster.supported.set(node, LOWEST_LEVEL);
  // The leader only poses as that release, and would not wait for the request
  const proposals = [];
  const give = cluster.give.bind(cluster);
  cluster.give = (node, ...inputs) => {
    const { packet } = inputs[0];
    if (packet?.kind === "propose")
      proposals.push(...packet.data.map((data) => codec.decode(data)));
    give(node, ...inputs);
  };
  cluster.start("n1");
  cluster.start("n2");
  cluster.run(60);
  expect(proposals).toMatchObject([{ kind: "featureLevel", level: LOWEST_LEVEL }]);
});

test("a node leaves while an older leader refuses the level, and returns by itself", () => {
  const cluster = storedAt(8);
  for (const node of ["n1", "n2"]) cluster.supported.set(node, LOWEST_LEVEL);
  cluster.start("n1");
  cluster.start("n2");
  // The leader only poses as the previous release, so the test refuses in its place
  let isRefusing = true;
  const give = cluster.give.bind(cluster);
  cluster.give = (node, ...inputs) => {
    const { packet } = inputs[0];
    const [command] =
      packet?.kind === "propose" ? packet.data.map((data) => codec.decode(data)) : [];
    if (command?.kind !== "featureLevel" || !isRefusing) return give(node, ...inputs);
    replicaOf(cluster, packet.from).requests.set(command.requestId, { message: "n3 is down" });
  };
  cluster.run(60);
  const follower = cluster.leaders[0] === "n1" ? "n2" : "n1";
  const isLeaving = () => isAskedToLeave(replicaOf(cluster).cib, follower);
  expect([levels(cluster), isLeaving()]).toEqual([[8, 8], true]);
  expect(cluster.engines.get(follower).outdatedWhy).toContain("because n3 is down");
  const disarming = { kind: "attribute", node: follower, name: WATCHDOG_ATTRIBUTE, value: null };
  cluster.give(follower, {
    kind: "request",
    requestId: "d",
    command: { ...disarming, requestId: "d", atMs: 1 },
  });
  cluster.run(2);
  expect([levels(cluster), cluster.answers.get("d")]).toEqual([[8, 8], "ok"]);
  isRefusing = false;
  cluster.run(200);
  expect([levels(cluster), isLeaving()]).toEqual([[LOWEST_LEVEL, LOWEST_LEVEL], false]);
});

describe("beside a voter of an outdated release", () => {
  /** The outdated node only poses as one, so it must never lead. */
  function withOutdated(level: number, supported = level): TestCluster {
    const cluster = storedAt(level);
    cluster.supported.set("n3", supported);
    const give = cluster.give.bind(cluster);
    cluster.give = (node, ...inputs) => {
      const kind = inputs[0].packet?.message?.kind;
      if (node === "n3" && kind === "timeoutNow") cluster.effects.add("n3 is offered the lead");
      else give(node, ...inputs.filter((one) => node !== "n3" || one.kind !== "tick"));
    };
    start(cluster, "n1", "n2", "n3");
    return cluster;
  }

  test("no level is raised and no node is the DC, until it is upgraded", () => {
    const cluster = withOutdated(8);
    const [leader] = cluster.leaders;
    expect([levels(cluster), cluster.claims]).toEqual([[8, 8, 8], []]);
    expect(cluster.effects).toContain("n3 is offered the lead");
    expect(cluster.engines.get(leader).outdatedWhy).toMatch(/n3 .* upgrade to 0.8.0 first/);
    expect(cluster.ask(leader, note("refused"))).toMatch(/upgrade to 0.8.0 first/);
    cluster.supported.set("n3", LOWEST_LEVEL);
    cluster.run(200);
    expect(levels(cluster)).toEqual([LOWEST_LEVEL, LOWEST_LEVEL, LOWEST_LEVEL]);
    expect(cluster.engines.get(leader).outdatedWhy).toBe("");
  });

  test("the migration begins when it stops", () => {
    const cluster = withOutdated(8);
    cluster.destroy("n3");
    cluster.run(200);
    expect(levels(cluster)).toEqual([LOWEST_LEVEL, LOWEST_LEVEL]);
  });

  test("it gets no turn if its release cannot recognise a stale store", () => {
    const cluster = withOutdated(2);
    expect([replicaOf(cluster).featureLevel, cluster.claims]).toEqual([2, []]);
    expect(cluster.effects).not.toContain("n3 is offered the lead");
  });

  test("it is asked to leave if it is still a member, and returns when it is upgraded", () => {
    const cluster = storedAt(8);
    cluster.start("n1");
    cluster.start("n2");
    while (replicaOf(cluster).featureLevel < LOWEST_LEVEL && cluster.nowMs < 60_000) cluster.run(1);
    cluster.supported.set("n3", 8);
    start(cluster, "n3");
    expect(isAskedToLeave(replicaOf(cluster).cib, "n3")).toBe(true);
    cluster.supported.clear();
    start(cluster, "n3");
    expect(isAskedToLeave(replicaOf(cluster).cib, "n3")).toBe(false);
  });

  test("a migrated cluster does not admit it, and does not count its vote", () => {
    const cluster = storedAt(8);
    start(cluster, "n1", "n2");
    expect(cluster.ask("n1", { kind: "fenceConfirmed", target: "n3" })).toBe("ok");
    cluster.supported.set("n3", 8);
    cluster.boot("n3");
    cluster.run(300);
    const [leader] = cluster.leaders;
    expect(viewOf(cluster)).toEqual(["n1", "n2"]);
    expect(cluster.engines.get(leader).outdatedWhy).toMatch(/^n3 .* upgrade to 0.8.0 first/);
    cluster.away.add(leader === "n1" ? "n2" : "n1");
    expect(cluster.ask(leader, note("with n3"))).toBeUndefined();
    cluster.away.clear();
    cluster.supported.clear();
    cluster.run(400);
    expect(viewOf(cluster)).toContain("n3");
  });
});

describe("two nodes", () => {
  const xml = `<crm_config><cluster_property_set id="o">
    <nvpair id="o1" name="two-node" value="true"/></cluster_property_set></crm_config>`;
  const operation = { kind: "replace", section: "crm_config", xml, force: true };
  const CONFIRM = { kind: "fenceConfirmed", target: "n2" };

  test.each([
    { level: 8, want: /may not continue alone/ },
    { level: LOWEST_LEVEL, want: /^ok$/ },
  ])("at level $level, confirming the peer off answers $want", ({ level, want }) => {
    const cluster = storedAt(level, ["n1", "n2"], { kind: "cib", operation });
    start(cluster, "n1");
    expect(cluster.ask("n1", CONFIRM)).toMatch(want);
  });

  test("an unmigrated node keeps its resources while its peer is away", () => {
    const cluster = storedAt(8, ["n1", "n2"], { kind: "cib", operation });
    start(cluster, "n1");
    cluster.run(300);
    expect(cluster.effects).toContain("n1 raftStatus");
    expect(cluster.effects).not.toContain("n1 schedule");
  });

  test("`upgrade finish` waits for a peer that has lost its vote", () => {
    const cluster = storedAt(LOWEST_LEVEL, ["n1", "n2"], { kind: "cib", operation });
    start(cluster, "n1");
    expect(cluster.ask("n1", CONFIRM)).toBe("ok");
    expect(cluster.ask("n1", FINISH)).toMatch(/^n2: not reached yet/);
  });
});

test("a recovery migrates the store, with its documents and its ledger", () => {
  const xml = `<crm_config><cluster_property_set id="o">
    <nvpair id="o1" name="maintenance-mode" value="true"/></cluster_property_set></crm_config>`;
  const operation = { kind: "replace", section: "crm_config", xml, force: true };
  const cluster = storedAt(3, undefined, { kind: "cib", operation });
  start(cluster, "n1");
  expect([levels(cluster), cluster.recover("n1")]).toEqual([[3], "ok"]);
  const stored = codec.decodeState(cluster.disks.get("n1").snapshot.data);
  expect(stored.featureLevel).toBe(LOWEST_LEVEL);
  expect(new Map(stored.documents).get(ACCEPTED_DOCUMENT).text).toContain("maintenance");
  expect(stored.ledger).toEqual({ holders: [], covered: [] });
  cluster.run(100);
  expect(cluster.ask("n1", note("after"))).toBe("ok");
});
