/** Tests that the stops which a change causes keep the orders that it removes. */
import { applyLoggedOperation, child, configurationOf, serializeXml } from "@quorate/cib";
import { predictEffect, schedulerInput, simulatedReplica } from "@quorate/policy-engine";
import {
  createCibPatch,
  createReplica,
  restoreReplica,
  revisionIndex,
  stateOf,
} from "@quorate/replica";
import { withPredecessors } from "@quorate/transition";
import { expect, test } from "vitest";
import {
  clone,
  group,
  metaOf,
  order,
  pairs,
  prefer,
  primitive,
  promotable,
} from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

const on = (node, ...ids) => ids.map((id) => prefer(id, node, 500)).join("");
const primitives = (...ids) => ids.map((id) => primitive(id)).join("");
const grouped = (node, ...ids) => ({ resources: group("g", ...ids), constraints: on(node, "g") });
const loose = (constraints) => ({ resources: primitives("disk", "db"), constraints });
const SHOP = grouped("n1", "disk", "db");
const ORDERED = loose(order("disk", "db") + on("n1", "disk", "db"));
const STAYING = loose(on("n1", "disk", "db"));
const MOVED = loose(on("n2", "disk", "db"));
const DISK_MOVED = loose(on("n2", "disk") + on("n1", "db"));

/** A stop takes 2 s, and that of db longer. */
function settled(options) {
  const site = new ScriptedSite(options);
  site.need("disk", () => site.on("disk").length > 0);
  site.run(5_000);
  site.calls.length = 0;
  site.takesMs = ({ task, resource }) =>
    task !== "stop" ? 50 : 2_000 + (resource === "db" ? 500 : 0);
  return site;
}

function replacement(site, { resources, constraints = "" }) {
  const old = configurationOf(site.dc.engine.replica.cib.root);
  const text = (elements) => elements.map((one) => serializeXml(one)).join("");
  const devices = child(old, "resources").children.filter(
    (one) => one.attributes.class === "stonith",
  );
  const xml = `<configuration>${text([child(old, "crm_config"), child(old, "nodes")])}
    <resources>${resources}${text(devices)}</resources>
    <constraints>${constraints}</constraints></configuration>`;
  return { kind: "replace", section: "configuration", xml, force: false };
}

function push(site, to, lastsMs = 15_000) {
  site.send({ kind: "cib", operation: replacement(site, to) });
  site.run(lastsMs);
}

function setProperty(site, values) {
  site.modify("crm_config", pairs("cluster_property_set", "opt", values));
  site.run(1_000);
}

/** Returns the changes on n1, and marks each that began before the previous one had ended. */
function stepsOnN1(site) {
  const calls = site.calls.filter(
    ({ node, task }) => node === "n1" && !/monitor|notify/.test(task),
  );
  const words = calls.map(({ task, resource, atMs }, at) => {
    const isEarly = at > 0 && atMs < calls[at - 1].atMs + 0.9 * site.takesMs(calls[at - 1]);
    return `${task} ${resource}${isEarly ? " (early)" : ""}`;
  });
  return words.join(", ");
}

const remembered = (site) => site.nodes.flatMap(({ engine }) => engine.replica.notes.formerOrders);
const BOTH = "stop db, stop disk";
const RESTART = "stop db, stop disk, start db";
const cloned = (ids, constraints) => ({
  resources: clone("g", {}, group("g", ...ids)),
  constraints,
});

test.each([
  { name: "a group is dissolved and moves", from: SHOP, to: MOVED, want: BOTH },
  { name: "a group is dissolved, and its disk moves", from: SHOP, to: DISK_MOVED, want: RESTART },
  { name: "a group is dissolved, and nothing moves", from: SHOP, to: STAYING, want: "" },
  { name: "an order is removed", from: ORDERED, to: DISK_MOVED, want: RESTART },
  {
    name: "an order becomes optional",
    from: ORDERED,
    to: loose(DISK_MOVED.constraints + order("disk", "db").replace("/>", ' kind="Optional"/>')),
    want: RESTART,
  },
  {
    name: "an optional order is removed, and one side moves",
    from: loose(ORDERED.constraints.replace("/>", ' kind="Optional"/>')),
    to: DISK_MOVED,
    want: "stop disk",
  },
  {
    name: "an optional order is removed, and both sides move",
    from: loose(ORDERED.constraints.replace("/>", ' kind="Optional"/>')),
    to: MOVED,
    want: BOTH,
  },
  {
    name: "an order is reversed",
    from: ORDERED,
    to: loose(order("db", "disk") + MOVED.constraints),
    want: BOTH,
  },
  { name: "a group is reversed in place", from: SHOP, to: grouped("n1", "db", "disk"), want: "" },
  {
    name: "a group is reversed and moves",
    from: grouped("n1", "disk", "fs", "db"),
    to: grouped("n2", "db", "fs", "disk"),
    want: "stop db, stop fs, stop disk",
  },
  {
    name: "a group is rotated and moves",
    from: grouped("n1", "disk", "fs", "db"),
    to: grouped("n2", "fs", "db", "disk"),
    want: "stop db, stop fs, stop disk",
  },
  {
    name: "a group is shuffled and moves",
    from: grouped("n1", "disk", "lv", "fs", "db"),
    to: grouped("n2", "fs", "disk", "db", "lv"),
    want: "stop db, stop fs, stop lv, stop disk",
  },
  {
    name: "a cloned group is reversed and banned",
    from: cloned(["disk", "db"]),
    to: cloned(["db", "disk"], prefer("g-clone", "n1", "-INFINITY")),
    want: BOTH,
  },
  {
    name: "a group is dissolved, and its middle deleted",
    from: grouped("n1", "disk", "fs", "db"),
    to: MOVED,
    want: "stop db, stop fs, stop disk",
  },
  {
    name: "the order after a promotion is removed",
    from: {
      resources: promotable("disk") + primitive("db"),
      constraints:
        order("disk-clone", "db", "promote") +
        on("n1", "db") +
        prefer("disk-clone", "n1", 500, 'role="Promoted"'),
    },
    to: {
      resources: promotable("disk") + primitive("db"),
      constraints: on("n1", "db") + prefer("disk-clone", "n2", 500, 'role="Promoted"'),
    },
    want: "stop db, demote disk, start db",
  },
])("$name: $want", ({ from, to, want }) => {
  const site = settled(from);
  push(site, to);
  expect([stepsOnN1(site), remembered(site), site.offs]).toEqual([want, [], []]);
});

test("every rearrangement of a group stops in the old order", () => {
  const ids = ["disk", "lv", "fs", "db"];
  const site = settled(grouped("n1", ...ids));
  const arrangements = (rest) =>
    rest.length === 0
      ? [[]]
      : rest.flatMap((id, at) => arrangements(rest.toSpliced(at, 1)).map((one) => [id, ...one]));
  for (const members of arrangements(ids)) {
    const simulated = simulatedReplica(schedulerInput(site.dc.engine.replica), site.now);
    const operation = replacement(site, grouped("n2", ...members));
    simulated.apply((header) => ({ kind: "cib", ...header, by: "test", operation }));
    simulated.settle();
    const [{ graph, refusals }] = simulated.decisions;
    const stops = ids.map((id) => graph.actions.find(({ key }) => key === `${id}_stop_0`));
    const waits = (at) => withPredecessors(graph.actions, [stops[at]]).has(stops[at + 1].id);
    expect([members, refusals, [0, 1, 2].map(waits)]).toEqual([members, [], [true, true, true]]);
  }
});

test.each([
  {
    name: "ordered=false",
    from: SHOP,
    operation: { kind: "modify", section: "resources", xml: metaOf("g", { ordered: false }) },
  },
  {
    name: "the deletion of a constraint",
    from: ORDERED,
    operation: { kind: "delete", section: "constraints", xml: '<rsc_order id="o-disk-db"/>' },
  },
])("an edit of a single element is noticed: $name", ({ from, operation }) => {
  const site = settled(from);
  setProperty(site, { "maintenance-mode": true });
  site.meta("db", { priority: 1 });
  site.run(500);
  expect(remembered(site)).toEqual([]);
  site.send({ kind: "cib", operation: { parentId: null, allowCreate: true, ...operation } });
  site.run(500);
  expect(remembered(site)[0]).toMatchObject({ provider: "disk", users: ["db"] });
});

test("a reversed group starts in its new order", () => {
  const site = settled(SHOP);
  push(site, grouped("n2", "db", "disk"));
  expect(site.changes(0)).toEqual(["stop db@n1", "stop disk@n1", "start db@n2", "start disk@n2"]);
});

test("the order holds across nodes, but stops no user there", () => {
  const from = loose(order("disk", "db") + on("n1", "disk") + on("n2", "db"));
  const both = settled(from);
  push(both, loose(on("n3", "disk", "db")));
  const stopOf = (id) => both.calls.find((one) => one.resource === id && one.task === "stop");
  expect(stopOf("disk").atMs - stopOf("db").atMs).toBeGreaterThan(2_000);
  const one = settled(from);
  push(one, loose(on("n3", "disk") + on("n2", "db")));
  expect(one.changes(0)).toEqual(["stop disk@n1", "start disk@n3"]);
});

test("a later stop under a new DC leaves the user alone", () => {
  const site = settled(SHOP);
  push(site, STAYING, 2_000);
  site.dc.onInput({ kind: "resign" });
  site.run(2_000);
  push(site, DISK_MOVED);
  expect(stepsOnN1(site)).toBe("stop disk");
});

test.each([300, 2_000, 3_500])("the order survives a new DC after %i ms", (afterMs) => {
  const site = settled(SHOP);
  push(site, DISK_MOVED, afterMs);
  site.dc.onInput({ kind: "resign" });
  site.run(15_000);
  expect([stepsOnN1(site), remembered(site)]).toEqual([RESTART, []]);
});

test("a change in maintenance keeps the order until its stops, also in a snapshot", () => {
  const site = settled(SHOP);
  setProperty(site, { "maintenance-mode": true });
  push(site, grouped("n1", "db", "disk"), 2_000);
  push(site, DISK_MOVED);
  const { replica } = site.dc.engine;
  const copy = createReplica([], replica.cib);
  restoreReplica(copy, JSON.parse(JSON.stringify(stateOf(replica))));
  expect(copy.notes.formerOrders).toMatchObject([{ provider: "disk", users: ["db"] }]);
  setProperty(site, { "maintenance-mode": false });
  site.run(15_000);
  expect([stepsOnN1(site), remembered(site)]).toEqual([RESTART, []]);
});

test.each([
  { to: DISK_MOVED, want: "stop disk" },
  { to: MOVED, want: BOTH },
])("`--no-stop` stops no user for the disk's sake: $want", ({ to, want }) => {
  const site = settled(SHOP);
  const { replica } = site.dc.engine;
  const operation = replacement(site, to);
  const { root } = applyLoggedOperation(replica.cib, operation).value;
  const patch = { ...createCibPatch(replica.cib, root, operation), sparesUsers: true };
  const part = { part: 0, isLast: true, text: JSON.stringify(patch) };
  site.send({ kind: "cibPatch", patchId: "p", base: revisionIndex(replica), changes: "", ...part });
  site.run(15_000);
  expect(stepsOnN1(site)).toBe(want);
});

test("an unmanaged former user holds the stop", () => {
  const site = settled(SHOP);
  const resources = primitive("disk") + primitive("db", { "is-managed": false });
  push(site, { ...DISK_MOVED, resources });
  expect(site.dc.engine.refusals).toMatchObject([{ rule: "users", resource: "disk" }]);
  push(site, DISK_MOVED);
  expect(stepsOnN1(site)).toBe(RESTART);
});

test("the interlock keeps the order if the scheduler's graph has no edges", () => {
  const site = settled(SHOP);
  const onScheduled = (graph) => ({
    ...graph,
    actions: graph.actions.map((one) => ({ ...one, after: [] })),
  });
  const ignore = () => null;
  site.world.workload = {
    onLook: () => {},
    onScheduled,
    onOrder: ignore,
    beginAgent: ignore,
    onInterrupted: ignore,
    afterEngineStep: ignore,
  };
  push(site, MOVED);
  expect(stepsOnN1(site)).toBe(BOTH);
});

test.each([
  { name: "dissolved", to: { resources: primitives("disk", "fs", "db") } },
  { name: "reversed", to: grouped("n2", "db", "fs", "disk") },
])("a node that loses its quorum keeps the order of a $name group", ({ to }) => {
  const site = settled(grouped("n1", "disk", "fs", "db"));
  site.lead(site.node("n2"));
  setProperty(site, { "stonith-enabled": false });
  site.takesMs = ({ task, resource }) => (task === "stop" && resource === "db" ? 9_000 : 1_000);
  push(site, { constraints: on("n2", "disk", "fs", "db"), ...to }, 500);
  site.split(site.node("n1"));
  site.run(40_000);
  expect(stepsOnN1(site)).toBe("stop db, stop fs, stop disk");
});

test.each([
  { sparesUsers: false, steps: ["Move disk", "Restart db"], orders: 1 },
  { sparesUsers: true, steps: ["Move disk"], orders: 0 },
])("the dry run with sparesUsers=$sparesUsers: $steps", ({ sparesUsers, steps, orders }) => {
  const site = settled(SHOP);
  const change = { changes: [replacement(site, DISK_MOVED)], transient: [], sparesUsers };
  const effect = predictEffect(schedulerInput(site.dc.engine.replica), site.now, change);
  const actions = effect.actions.filter(({ resource }) => !resource.startsWith("bmc-"));
  expect(actions.map(({ task, resource }) => `${task} ${resource}`)).toEqual(steps);
  const text = "the previous order still applies: disk stops after db";
  expect(effect.warnings.filter((one) => one === text)).toHaveLength(orders);
});
