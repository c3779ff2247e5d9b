import { FEATURE_LEVEL } from "@quorate/core";
import { expect, test } from "vitest";
import { Bootstrap } from "./bootstrap.ts";
import type { Hello, StoredIdentity } from "../io/store-identity.ts";

const VOTERS = ["a", "b", "c"];
const EMPTY = (node: string): StoredIdentity => ({
  storeId: `store-${node}`,
  clusterUuid: null,
  roster: null,
});
const hash = (text: string): string => `#${text.length}${text.slice(-8)}`;

function starting(
  node: string,
  identity: StoredIdentity = EMPTY(node),
  configHash = "h",
): Bootstrap {
  return new Bootstrap({ node, voters: VOTERS, configHash, identity, hash });
}

/** Exchanges hellos between all nodes for enough rounds to finish bootstrapping. */
function meet(nodes: readonly Bootstrap[]): void {
  for (let round = 0; round < 3; round++) {
    for (const node of nodes) {
      for (const other of nodes) {
        const step = node.receive(other.hello());
        if (step.kind === "initialise") node.initialised(step.identity);
      }
    }
  }
}

test("nodes with empty stores all bootstrap the same cluster", () => {
  const nodes = VOTERS.map((node) => starting(node));
  meet(nodes);
  const uuids = new Set(nodes.map(({ clusterUuid }) => clusterUuid));
  expect(uuids.size).toBe(1);
  expect(nodes[0]!.clusterUuid).not.toBeNull();
  expect(nodes[0]!.hello().roster).toEqual({ a: "store-a", b: "store-b", c: "store-c" });
});

test("a majority is not enough for the first start", () => {
  const nodes = [starting("a"), starting("b")];
  meet(nodes);
  expect(nodes[0]!.clusterUuid).toBeNull();
  expect(nodes[0]!.step()).toEqual({ kind: "waiting", why: "first start: waiting for c" });
});

test("nodes with different configurations do not bootstrap, and the reason names them", () => {
  const nodes = [starting("a"), starting("b", EMPTY("b"), "other"), starting("c")];
  meet(nodes);
  expect(nodes.map(({ clusterUuid }) => clusterUuid)).toEqual([null, null, null]);
  expect(nodes[0]!.step()).toMatchObject({
    kind: "waiting",
    why: expect.stringContaining("on b;"),
  });
});

test("nodes that crashed before storing the member list adopt it from the node that did", () => {
  const a = starting("a");
  const others = [starting("b"), starting("c")];
  for (const other of others) a.receive(other.hello());
  const step = a.step();
  expect(step.kind).toBe("initialise");
  if (step.kind !== "initialise") return;
  a.initialised(step.identity);
  const restarted = [starting("b"), starting("c")]; // same empty stores, same store ids
  const joined = restarted.map((node) => node.receive(a.hello()));
  expect(
    joined.map((join) => (join.kind === "initialise" ? join.identity.clusterUuid : join.kind)),
  ).toEqual([a.clusterUuid, a.clusterUuid]);
});

test("a running cluster rejects a wiped store, even if other empty stores are reachable", () => {
  const nodes = VOTERS.map((node) => starting(node));
  meet(nodes);
  const wiped = starting("c", { storeId: "store-new", clusterUuid: null, roster: null });
  wiped.receive(starting("a").hello());
  const step = wiped.receive(nodes[1]!.hello());
  expect(step).toMatchObject({
    kind: "refused",
    why: expect.stringContaining("a different store for c"),
  });
  expect(wiped.clusterUuid).toBeNull();
});

test("an unlisted peer matters only if it belongs to a cluster; a running node ignores hellos", () => {
  const unknownPeer: Hello = {
    node: "x",
    storeId: "store-x",
    initialised: true,
    configHash: "h",
    clusterUuid: "#9",
    roster: { a: "store-a" },
  };
  expect(
    starting("a").receive({ ...unknownPeer, initialised: false, clusterUuid: null, roster: null })
      .kind,
  ).toBe("waiting");
  expect(starting("a").receive({ ...unknownPeer, roster: { a: "another" } })).toMatchObject({
    kind: "refused",
    why: expect.stringContaining("quorate node replace a"),
  });
  expect(starting("a").receive(unknownPeer), "the cluster lists this store").toMatchObject({
    kind: "initialise",
    identity: { clusterUuid: "#9" },
  });
  const running = starting("a", { storeId: "store-a", clusterUuid: "#1", roster: {} });
  expect(running.receive({ ...unknownPeer, node: "b" })).toEqual({
    kind: "waiting",
    why: "the cluster is already running",
  });
  expect(running.hello().initialised).toBe(true);
});

test("an empty store with a shortened node list does not bootstrap while other nodes are reachable", () => {
  const single = new Bootstrap({
    node: "c",
    voters: ["c"],
    configHash: "x",
    identity: EMPTY("c"),
    hash,
  });
  expect(single.step({ unknownPeers: [], listened: false })).toMatchObject({ kind: "waiting" });
  const step = single.step({ unknownPeers: ["a", "b"], listened: true });
  expect(step).toMatchObject({
    kind: "waiting",
    why: expect.stringContaining("found a, b on the network"),
  });
  expect(single.step({ unknownPeers: [], listened: true }).kind).toBe("initialise");
});

test("a node that missed the bootstrap adopts the member list despite a different configuration", () => {
  const nodes = VOTERS.map((node) => starting(node));
  meet(nodes);
  const late = new Bootstrap({
    node: "c",
    voters: ["b", "c"],
    configHash: "x",
    identity: EMPTY("c"),
    hash,
  });
  const step = late.receive(nodes[1]!.hello());
  const { clusterUuid, roster } = nodes[0]!.hello();
  expect(step).toEqual({
    kind: "initialise",
    identity: {
      storeId: "store-c",
      clusterUuid,
      roster,
      foundingLevel: FEATURE_LEVEL,
      founders: VOTERS,
    },
  });
});

test("given two clusters, a store joins the one that lists it", () => {
  const nodes = VOTERS.map((node) => starting(node));
  meet(nodes);
  const c = starting("c");
  c.receive({
    node: "a",
    storeId: "x",
    initialised: true,
    configHash: "y",
    clusterUuid: "#1",
    roster: { a: "x" },
  });
  expect(c.step()).toMatchObject({
    kind: "refused",
    why: expect.stringContaining("is not a member of the existing cluster"),
  });
  expect(c.receive(nodes[1]!.hello()).kind).toBe("initialise");
});
