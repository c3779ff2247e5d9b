/** Tests that a deleted resource stops under its last definition, and before its successors. */
import { child, configurationOf, maskSecrets, serializeXml } from "@quorate/cib";
import { schedulerInput } from "@quorate/policy-engine";
import { createReplica, restoreReplica, stateOf } from "@quorate/replica";
import { describe, expect, test } from "vitest";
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

const otherAgent = (id) => primitive(id).replace('type="Simulated"', 'type="Other"');
const onN1 = (...ids) => ids.map((id) => prefer(id, "n1", 500)).join("");
const primitives = (...ids) => ids.map((id) => primitive(id)).join("");
const grouped = (...ids) => ({ resources: group("g", ...ids), constraints: onN1("g") });
const SHOP = grouped("disk", "db");
const stopping = (id, options) =>
  primitive(id, {}, `<op id="${id}-s" name="stop" interval="0" ${options}/>`);

/** Each stop takes 2 s, and the stop of disk fails while db runs on its node. */
function settled(options) {
  const site = new ScriptedSite(options);
  site.need("disk", () => site.on("disk").length > 0);
  site.run(3_000);
  site.calls.length = 0;
  site.takesMs = ({ task, resource }) =>
    task !== "stop" ? 50 : 2_000 + (resource === "db" ? 500 : 0);
  site.exitCode = ({ task, resource, node }) =>
    task === "stop" && resource === "disk" && site.on("db").includes(node) ? 1 : null;
  return site;
}

/** Replaces the configuration as a revert does, apart from properties, nodes and fence devices. */
function push(site, { resources = "", constraints = "", more = "" } = {}, lastsMs = 15_000) {
  const old = configurationOf(site.dc.engine.replica.cib.root);
  const text = (elements) => elements.map((one) => serializeXml(one)).join("");
  const devices = child(old, "resources").children.filter(
    (one) => one.attributes.class === "stonith",
  );
  const xml = `<configuration>${text([child(old, "crm_config"), child(old, "nodes")])}
    <resources>${resources}${text(devices)}</resources>
    <constraints>${constraints}</constraints>${more}</configuration>`;
  site.send({
    kind: "cib",
    operation: { kind: "replace", section: "configuration", xml, force: false },
  });
  site.run(lastsMs);
}

const callsOf = (site, id, task) =>
  site.calls.filter((call) => call.resource === id && (task ?? call.task) === call.task);
const setProperty = (site, values) =>
  site.modify("crm_config", pairs("cluster_property_set", "opt", values));

/** Expects exactly these changes on n1, each after the end of the previous one. */
function expectInTurn(site, steps) {
  const calls = site.calls.filter(
    ({ node, task }) => node === "n1" && !/monitor|notify/.test(task),
  );
  const words = calls.map(({ task, resource, atMs }, at) => {
    const isEarly = at > 0 && atMs < calls[at - 1].atMs + 0.9 * site.takesMs(calls[at - 1]);
    return `${task} ${resource}${isEarly ? " (early)" : ""}`;
  });
  expect(words.join(", ")).toBe(steps);
  expect(site.offs).toEqual([]);
}

const CHAIN = {
  resources: primitives("disk", "fs", "db"),
  constraints: order("disk", "fs") + order("fs", "db") + onN1("disk", "fs", "db"),
};
const cloned = (...ids) => ({ resources: clone("g", {}, group("g", ...ids)) });
const DB = { resources: primitive("db"), constraints: onN1("db") };

test.each([
  { name: "a group", from: SHOP, to: {}, want: "stop db, stop disk" },
  { name: "a first member", from: SHOP, to: grouped("db"), want: "stop db, stop disk, start db" },
  { name: "a last member", from: SHOP, to: grouped("disk"), want: "stop db" },
  { name: "a chain", from: CHAIN, to: DB, want: "stop db, stop fs, stop disk, start db" },
  { name: "a cloned group", from: cloned("disk", "db"), to: {}, want: "stop db, stop disk" },
  {
    name: "a member of a cloned group",
    from: cloned("lvm", "disk", "db"),
    to: cloned("lvm", "db"),
    want: "stop db, stop disk, start db",
  },
  {
    name: "a resource set",
    from: {
      resources: primitives("disk", "db"),
      constraints: `${onN1("disk", "db")}<rsc_order id="o"><resource_set id="s">
        <resource_ref id="disk"/><resource_ref id="db"/></resource_set></rsc_order>`,
    },
    to: {},
    want: "stop db, stop disk",
  },
  {
    name: "a disk's old name",
    from: SHOP,
    to: grouped("data", "db"),
    want: "stop db, stop disk, start data, start db",
  },
  {
    name: "a disk, with a new last member",
    from: SHOP,
    to: grouped("db", "web"),
    want: "stop db, stop disk, start db, start web",
  },
  {
    name: "a primitive whose id a group takes",
    from: SHOP,
    to: { resources: group("disk", "data", "db"), constraints: onN1("disk") },
    want: "stop db, stop disk, start data, start db",
  },
  {
    name: "a link of a chain that is reversed",
    from: CHAIN,
    to: {
      resources: primitives("disk", "db"),
      constraints: order("db", "disk") + onN1("disk", "db"),
    },
    want: "stop fs",
  },
])("the deletion of $name: $want", ({ from, to, want }) => {
  const site = settled(from);
  push(site, to);
  expectInTurn(site, want);
  expect(site.dc.engine.replica.deletions ?? []).toEqual([]);
});

test("an order holds across nodes", () => {
  const constraints = order("disk", "db") + onN1("disk") + prefer("db", "n2", 500);
  const site = settled({ resources: primitives("disk", "db"), constraints });
  push(site);
  const [[disk], [db]] = [callsOf(site, "disk", "stop"), callsOf(site, "db", "stop")];
  expect(disk.atMs - db.atMs).toBeGreaterThan(2_000);
});

test.each([grouped, cloned])("an order holds across two deletions and a new DC: %#", (shape) => {
  const site = settled(shape("disk", "db"));
  push(site, shape("disk"), 300);
  push(site, {}, 300);
  site.dc.onInput({ kind: "resign" });
  site.run(15_000);
  expectInTurn(site, "stop db, stop disk");
});

test.each([grouped, cloned])("an order holds for a user that is created again: %#", (shape) => {
  const site = settled(shape("disk", "db", "web"));
  push(site, shape("disk"), 300);
  push(site, shape("db"));
  expectInTurn(site, "stop web, stop db, stop disk, start db");
});

test("a blocked stop raises an alarm that names the deleted resource", () => {
  const site = settled({ resources: stopping("disk", 'on-fail="block"') });
  site.exitCode = ({ task }) => (task === "stop" ? 1 : null);
  push(site, {}, 90_000);
  const alarms = site.dc.engine.replica.outbox.filter(({ severity }) => severity === "critical");
  expect(alarms.map(({ message }) => message).join()).toMatch(/^disk is blocked/);
});

test("a resource that is deleted during its start stops before its disk", () => {
  const site = settled(grouped("disk"));
  site.takesMs = ({ task }) => (task === "monitor" ? 50 : 2_000);
  push(site, SHOP, 1_000);
  push(site);
  expectInTurn(site, "start db, stop db, stop disk");
});

test("a node that loses its quorum keeps the order", () => {
  const site = settled(grouped("disk", "db", "web"));
  site.lead(site.node("n2"));
  setProperty(site, { "stonith-enabled": false });
  site.run(1_000);
  push(site, {}, 500);
  site.split(site.node("n1"));
  site.run(40_000);
  expectInTurn(site, "stop web, stop db, stop disk");
});

test("a primary is demoted after its user has stopped, with notifications", () => {
  const site = settled({
    resources: promotable("disk", { notify: true }) + primitive("db"),
    constraints:
      order("disk-clone", "db", "promote") +
      onN1("db") +
      prefer("disk-clone", "n1", 500, 'role="Promoted"'),
  });
  push(site);
  expectInTurn(site, "stop db, demote disk, stop disk");
  const notices = callsOf(site, "disk", "notify")
    .filter(({ node }) => node === "n2")
    .map(({ meta }) => `${meta.notify_type}-${meta.notify_operation}`);
  expect(notices).toEqual(["pre-demote", "post-demote", "pre-stop"]);
  expect(site.on("disk")).toEqual([]);
});

test("the stop has the values of the template, the group and the defaults", () => {
  const site = settled(grouped("disk"));
  const values = (id, given) => pairs("instance_attributes", id, given);
  push(site, {
    resources: `<template id="t" class="ocf" provider="quorate" type="Simulated">
      ${values("t-p", { a: "template", b: "template", password: "hunter2" })}</template>
      <group id="g">${values("g-p", { a: "group", c: "group" })}<primitive id="fs" template="t">
      <instance_attributes id="fs-p"><nvpair id="fs-b" name="b" value="own"/>
      <nvpair id-ref="t-p-password" name="d"/></instance_attributes></primitive></group>`,
    more: `<op_defaults>${metaOf("ops", { timeout: "77s" })}</op_defaults>`,
  });
  push(site, {}, 500);
  expect(callsOf(site, "fs", "stop")).toMatchObject([
    { timeoutMs: 77_000, parameters: { a: "template", b: "own", c: "group", d: "hunter2" } },
  ]);
  const { replica } = site.dc.engine;
  const { root } = schedulerInput(replica);
  expect(serializeXml(maskSecrets(root))).not.toContain("hunter2");
  const copy = createReplica([], replica.cib);
  restoreReplica(copy, JSON.parse(JSON.stringify(stateOf(replica))));
  expect(serializeXml(schedulerInput(copy).root)).toBe(serializeXml(root));
});

test("an unmanaged user holds the stop, which keeps no other user down", () => {
  const resources = primitives("web") + primitive("db", { "is-managed": false });
  const site = settled({
    resources: primitives("disk", "db", "web"),
    constraints: order("disk", "db") + order("disk", "web") + onN1("disk", "db", "web"),
  });
  push(site, { resources, constraints: onN1("db", "web") });
  expectInTurn(site, "");
  site.meta("db", { "is-managed": true });
  site.run(15_000);
  expect([site.on("disk"), site.on("db"), site.on("web"), site.offs]).toEqual([
    [],
    ["n1"],
    ["n1"],
    [],
  ]);
});

test.each(["in maintenance", "lost", "failing"])(
  "a disk does not stop under its db while a deleted user's node is %s",
  (state) => {
    const site = settled({
      resources: primitives("disk", "db", "web"),
      constraints:
        order("disk", "db") + order("disk", "web") + onN1("disk", "db") + prefer("web", "n2", 500),
    });
    site.lead(site.node("n1"));
    site.takesMs = ({ resource }) => (resource === "web" ? 500 : 50);
    const { exitCode } = site;
    if (state === "failing")
      site.exitCode = (call) =>
        call.resource === "web" && call.task === "stop" ? 1 : exitCode(call);
    if (state === "in maintenance") site.attribute("n2", "maintenance", "true");
    site.run(1_000);
    if (state === "lost") {
      site.node("n2").powerOff();
      site.need(
        "the loss",
        () => site.dc.engine.replica.nodes.get("n2").condition !== "member",
        60_000,
        1,
      );
    }
    push(site, DB, 30_000);
    expect(site.on("db")).toEqual(["n1"]);
    site.attribute("n2", "maintenance", null);
    site.run(15_000);
    expect(site.offs).not.toContain("n1");
    expect([site.on("disk"), site.on("db")]).toEqual([[], ["n1"]]);
  },
);

test("a resource that a failed monitor has blocked is stopped", () => {
  const monitor = '<op id="m" name="monitor" interval="5s" on-fail="block"/>';
  const site = settled({
    resources: primitive("disk", {}, monitor) + primitive("db"),
    constraints: order("disk", "db") + onN1("disk", "db"),
  });
  site.exitCode = ({ resource, intervalMs }) => (resource === "disk" && intervalMs > 0 ? 1 : null);
  site.run(8_000);
  push(site, DB);
  expectInTurn(site, "stop db, stop disk, start db");
});

test("a cleanup during a stop keeps the order", () => {
  const site = settled(SHOP);
  push(site, {}, 500);
  site.cleanup("db");
  site.run(15_000);
  expectInTurn(site, "stop db, stop disk");
});

describe("a successor", () => {
  const ALONE = { resources: primitive("disk"), constraints: onN1("disk") };
  const RENAMED = { resources: primitive("data"), constraints: onN1("data") };

  test.each(["with", "after"])(
    "that is created %s the deletion is probed after the stop",
    (when) => {
      const site = settled(ALONE);
      if (when === "after") push(site, {}, 300);
      push(site, RENAMED);
      expectInTurn(site, "stop disk, start data");
      expect(callsOf(site, "data")[0].atMs - callsOf(site, "disk", "stop")[0].atMs).toBeGreaterThan(
        1_900,
      );
    },
  );

  function afterFailedStop(onFail) {
    const site = settled({
      resources: stopping("disk", `on-fail="${onFail}"`) + primitive("db"),
      constraints: order("disk", "db") + onN1("disk", "db"),
    });
    site.exitCode = ({ task, resource }) => (task === "stop" && resource === "disk" ? 1 : null);
    push(site, { resources: primitives("data", "db"), constraints: onN1("data", "db") }, 30_000);
    return site;
  }

  test("waits for the cleanup of a blocked stop, while the old user returns", () => {
    const site = afterFailedStop("block");
    expectInTurn(site, "stop db, stop disk, start db");
    expect(site.dc.engine.refusals).toMatchObject([
      { rule: "deleted", resource: "data", holders: [{ resource: "disk", node: "n1" }] },
    ]);
    site.cleanup("disk");
    site.run(3_000);
    expect([site.on("data"), site.dc.engine.refusals]).toEqual([["n1"], []]);
  });

  test("that waits for a blocked stop has a condition that says so, and its remedy works", () => {
    const site = afterFailedStop("block");
    site.run(45_000);
    expect(site.dc.engine.replica.outbox.map(({ message }) => message).join()).toContain(
      "may be its new name, and waits until disk has stopped",
    );
    const confirmation = { deletesHistory: true, confirmsStop: true };
    site.send({ kind: "cleanup", resource: "disk", node: "n1", ...confirmation });
    site.run(3_000);
    expect(site.on("data")).toEqual(["n1"]);
  });

  test.each([
    { onFail: "ignore", offs: [] },
    { onFail: "fence", offs: ["n1"] },
  ])("starts after a failed stop with on-fail=$onFail", ({ onFail, offs }) => {
    const site = afterFailedStop(onFail);
    expect([site.offs, site.on("data").length, site.on("db").length]).toEqual([offs, 1, 1]);
  });

  test("that waits does not stop the resources that are ordered after it", () => {
    const site = afterFailedStop("block");
    site.calls.length = 0;
    push(site, grouped("data", "db"));
    expectInTurn(site, "");
  });

  test.each([
    {
      name: "stop-orphan-resources=false",
      act: (site) => setProperty(site, { "stop-orphan-resources": false }),
    },
    { name: "a node in maintenance", act: (site) => site.attribute("n1", "maintenance", "true") },
  ])("does not wait for a resource that $name leaves running", ({ act }) => {
    const site = settled(SHOP);
    act(site);
    site.run(1_000);
    push(site, {
      resources: otherAgent("data") + primitive("db"),
      constraints: onN1("db") + prefer("data", "n2", 500),
    });
    expect(site.changes(0)).toEqual(["start data@n2"]);
  });

  test("that is active beside its old name stops first, after its own users", () => {
    const site = settled(grouped("disk"));
    setProperty(site, { "maintenance-mode": true });
    site.run(1_000);
    site.node("n1").agents.active.add("data").add("db");
    push(site, grouped("data", "db"));
    setProperty(site, { "maintenance-mode": false });
    site.run(15_000);
    expectInTurn(site, "stop db, stop data, stop disk, start data, start db");
  });

  test("that has been active can start again while the stop is blocked", () => {
    const site = settled({ ...ALONE, resources: stopping("disk", 'on-fail="block"') });
    site.attribute("n1", "maintenance", "true");
    site.run(1_000);
    push(site, { resources: otherAgent("app"), constraints: prefer("app", "n2", 500) });
    site.exitCode = ({ task, resource }) => (task === "stop" && resource === "disk" ? 1 : null);
    site.attribute("n1", "maintenance", null);
    for (const role of ["Stopped", "Started"]) {
      site.meta("app", { "target-role": role });
      site.run(8_000);
    }
    expect(site.on("app")).toEqual(["n2"]);
  });

  test("waits for a copy on a stopped node only if it has the same agent", () => {
    const site = settled(ALONE);
    for (const name of ["maintenance", "shutdown"]) {
      site.attribute("n1", name, "1");
      site.run(8_000);
    }
    push(site, { resources: primitive("data") + otherAgent("web") });
    expect([site.on("data"), site.on("web").length]).toEqual([[], 1]);
    expect(site.dc.engine.refusals).toMatchObject([
      { rule: "renamed", resource: "data", holders: [{ resource: "disk", node: "n1" }] },
    ]);
    site.cleanup("disk");
    site.run(3_000);
    expect(site.on("data")).toHaveLength(1);
  });

  test("that was renamed in maintenance is started again after the old name's stop", () => {
    const site = settled(ALONE);
    const { agents } = site.node("n1");
    setProperty(site, { "maintenance-mode": true });
    site.run(1_000);
    agents.active.add("data");
    push(site, { ...RENAMED, resources: primitive("data", {}, "") });
    site.exitCode = ({ task }) => {
      if (task === "stop") agents.active.delete("data");
      return null;
    };
    setProperty(site, { "maintenance-mode": false });
    site.run(10_000);
    expect([site.on("disk"), site.on("data")]).toEqual([[], ["n1"]]);
  });
});

test("resources that were deleted one by one in maintenance stop in their order", () => {
  const site = settled(SHOP);
  setProperty(site, { "maintenance-mode": "true" });
  site.run(1_000);
  push(site, grouped("disk"), 1_000);
  push(site, {}, 1_000);
  setProperty(site, { "maintenance-mode": "false" });
  site.run(15_000);
  expectInTurn(site, "stop db, stop disk");
});

test("the old name of the only active alternative stops after its user", () => {
  const site = settled({ resources: primitives("disk", "db"), constraints: onN1("disk", "db") });
  push(site, {
    resources:
      primitive("disk").replaceAll('id="disk', 'id="data') +
      primitive("db") +
      primitive("spare", { "target-role": "Stopped" }),
    constraints: `${onN1("data", "db")}<rsc_order id="o">
      <resource_set id="a" sequential="false" require-all="false">
      <resource_ref id="data"/><resource_ref id="spare"/></resource_set>
      <resource_set id="b"><resource_ref id="db"/></resource_set></rsc_order>`,
  });
  expectInTurn(site, "stop db, stop disk, start data, start db");
});
