/** The choice of the DC by its links, on complete engines. */
import { expect, test } from "vitest";
import { LINK_FAULTS, linkFaultsNote } from "./node-state/link-faults.ts";
import { TestCluster } from "./testbed/cluster-with-membership.ts";
import { LivenessBench } from "./testbed/liveness-bench.ts";
import { LinkPreference } from "./dc/view/link-preference.ts";
import { applyCommand } from "@quorate/replica";

const NODES = ["n1", "n2", "n3"];

/** Returns each node's attribute change for faults such as `12 lan`, which both ends see. */
function notes(faults: readonly string[]) {
  return NODES.map((node) => {
    const own = faults.flatMap((text) => {
      const ends = [`n${text[0]}`, `n${text[1]}`];
      const peer = ends.find((one) => one !== node);
      return ends.includes(node) ? { node, peer, link: text.slice(3) } : [];
    });
    return { kind: "attribute", node, name: LINK_FAULTS, value: linkFaultsNote(own) };
  });
}

function preferring() {
  const { replica } = new LivenessBench();
  const record = (faults) => {
    for (const note of notes(faults)) {
      const index = replica.applied + 1;
      applyCommand(replica, index, { ...note, atMs: 1, requestId: `r${index}` });
    }
  };
  return { record, preference: new LinkPreference("n1", replica) };
}

test.each([
  ["its cable is cut", ["12 lan", "13 lan"], ["n2", "n3"]],
  ["its path to n2 is cut", ["12 lan"], ["n3"]],
  ["it has no routes", ["12 nats", "13 nats"], ["n2", "n3"]],
  ["a switch is dead", ["12 san", "13 san", "23 san"], []],
  ["another node is cut", ["13 lan", "23 lan"], []],
  ["the others lack a path that it has", ["12 lan", "13 lan", "12 nats", "23 san"], []],
])("the DC n1 has these successors if %s", (_, faults, want) => {
  const { record, preference } = preferring();
  record(faults);
  expect([0, 9_000, 10_000].map((atMs) => preference.successors(atMs))).toEqual([[], [], want]);
});

test("a node hands over at most three times an hour", () => {
  const { record, preference } = preferring();
  record(["12 lan", "13 lan"]);
  let transfers = 0;
  for (let atMs = 0; atMs < 3_600_000; atMs += 1_000) {
    if (preference.successors(atMs).length === 0) continue;
    preference.onTransfer(atMs);
    transfers += 1;
  }
  expect(transfers).toBe(3);
});

function steadyCluster() {
  const cluster = new TestCluster(...NODES);
  cluster.answersPings = true;
  cluster.run(100);
  return cluster;
}

/** The node after the leader by name, which would normally succeed it, has a cut cable. */
function withCutFollower() {
  const cluster = steadyCluster();
  const [leader] = cluster.leaders;
  const [cut, healthy] = NODES.filter((node) => node !== leader);
  for (const note of notes([leader, healthy].map((node) => `${cut[1]}${node[1]} lan`)))
    expect(cluster.ask(leader, note)).toBe("ok");
  return { cluster, leader, cut, healthy };
}

test("a DC that is still deciding keeps its role despite a dead link", () => {
  // The testbed's scheduler never answers
  const cluster = steadyCluster();
  const [leader] = cluster.leaders;
  const faults = NODES.filter((node) => node !== leader).map((one) => `${leader[1]}${one[1]} lan`);
  for (const note of notes(faults)) expect(cluster.ask(leader, note)).toBe("ok");
  const { term } = cluster.engines.get(leader).raftStatus;
  cluster.run(400);
  expect([cluster.leaders, cluster.engines.get(leader).raftStatus.term]).toEqual([[leader], term]);
});

test("the better connected node campaigns first after the loss of the leader", () => {
  const { cluster, leader, healthy } = withCutFollower();
  cluster.destroy(leader);
  cluster.run(10);
  expect(cluster.leaders).toEqual([healthy]);
});
