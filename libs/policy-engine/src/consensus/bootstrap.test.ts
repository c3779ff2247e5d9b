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

/** Hellos of all to all, in rounds, until nobody has more to say. */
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

test("all with empty stores: every node makes the same cluster", () => {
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
  expect(nodes[0]!.step()).toEqual({ kind: "waiting", why: "first start: not heard yet: c" });
});

test("different configurations never make a cluster, and the nodes are named", () => {
  const nodes = [starting("a"), starting("b", EMPTY("b"), "other"), starting("c")];
  meet(nodes);
  expect(nodes.map(({ clusterUuid }) => clusterUuid)).toEqual([null, null, null]);
  expect(nodes[0]!.step()).toMatchObject({
    kind: "waiting",
    why: expect.stringContaining("on b;"),
  });
});

test("one made it durable and the rest crashed before: they follow it", () => {
  const a = starting("a");
  const others = [starting("b"), starting("c")];
  for (const other of others) a.receive(other.hello());
  const step = a.step();
  expect(step.kind).toBe("initialise");
  if (step.kind !== "initialise") return;
  a.initialised(step.identity);
  const restarted = [starting("b"), starting("c")]; // with the stores they had: empty, same identity
  const joined = restarted.map((node) => node.receive(a.hello()));
  expect(
    joined.map((join) => (join.kind === "initialise" ? join.identity.clusterUuid : join.kind)),
  ).toEqual([a.clusterUuid, a.clusterUuid]);
});

test("a wiped store is refused by a cluster that runs, also when it hears empty ones too", () => {
  const nodes = VOTERS.map((node) => starting(node));
  meet(nodes);
  const wiped = starting("c", { storeId: "store-new", clusterUuid: null, roster: null });
  wiped.receive(starting("a").hello());
  const step = wiped.receive(nodes[1]!.hello());
  expect(step).toMatchObject({
    kind: "refused",
    why: expect.stringContaining("another store of c"),
  });
  expect(wiped.clusterUuid).toBeNull();
});

test("of who is not configured only its cluster counts, and who runs has nothing to do", () => {
  const stranger: Hello = {
    node: "x",
    storeId: "store-x",
    initialised: true,
    configHash: "h",
    clusterUuid: "#9",
    roster: { a: "store-a" },
  };
  expect(
    starting("a").receive({ ...stranger, initialised: false, clusterUuid: null, roster: null })
      .kind,
  ).toBe("waiting");
  expect(starting("a").receive({ ...stranger, roster: { a: "another" } })).toMatchObject({
    kind: "refused",
    why: expect.stringContaining("quorate node replace a"),
  });
  expect(starting("a").receive(stranger), "it knows this very store").toMatchObject({
    kind: "initialise",
    identity: { clusterUuid: "#9" },
  });
  const running = starting("a", { storeId: "store-a", clusterUuid: "#1", roster: {} });
  expect(running.receive({ ...stranger, node: "b" })).toEqual({
    kind: "waiting",
    why: "the cluster runs",
  });
  expect(running.hello().initialised).toBe(true);
});

test("an empty store with a shortened list founds nothing beside nodes that it hears", () => {
  const alone = new Bootstrap({
    node: "c",
    voters: ["c"],
    configHash: "x",
    identity: EMPTY("c"),
    hash,
  });
  expect(alone.step({ strangers: [], listened: false })).toMatchObject({ kind: "waiting" });
  const step = alone.step({ strangers: ["a", "b"], listened: true });
  expect(step).toMatchObject({
    kind: "waiting",
    why: expect.stringContaining("a, b can be heard too"),
  });
  expect(alone.step({ strangers: [], listened: true }).kind).toBe("initialise");
});

test("who crashed before it had the roster gets it from the others, whatever its list says now", () => {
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
    identity: { storeId: "store-c", clusterUuid, roster, foundingLevel: 5, founders: VOTERS },
  });
});

test("of two clusters a store joins the one that knows it", () => {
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
    why: expect.stringContaining("the cluster exists without it"),
  });
  expect(c.receive(nodes[1]!.hello()).kind).toBe("initialise");
});
