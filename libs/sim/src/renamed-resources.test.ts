/** Tests that a resource which is renamed and changed at once never runs twice. */
import { child, configurationOf, serializeXml } from "@quorate/cib";
import { expect, test } from "vitest";
import { group, pairs, prefer, primitive } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

function running(properties = {}, resources = primitive("disk")) {
  const site = new ScriptedSite({ resources, constraints: prefer("disk", "n1", 500), properties });
  site.need("disk", () => site.on("disk").length > 0);
  site.run(1_000);
  site.calls.length = 0;
  site.takesMs = ({ task }) => (task === "stop" ? 1_000 : 50);
  return site;
}

/** Replaces disk by data, which has another size. */
function rename(site, { resources = primitive("data"), node = "n2" } = {}) {
  const old = configurationOf(site.dc.engine.replica.cib.root);
  const text = (elements) => elements.map((one) => serializeXml(one)).join("");
  const devices = child(old, "resources").children.filter(({ attributes }) =>
    attributes.id.startsWith("bmc-"),
  );
  const data = resources.replace('value="0"', 'value="1"');
  const xml = `<configuration>${text([child(old, "crm_config"), child(old, "nodes")])}
    <resources>${data}${text(devices)}</resources>
    <constraints>${prefer("data", node, 500)}</constraints></configuration>`;
  const operation = { kind: "replace", section: "configuration", xml, force: false };
  site.send({ kind: "cib", operation });
  site.run(4_000);
}

function expectHandover(site) {
  site.run(4_000);
  const callOf = (id, task) => site.calls.find((one) => one.resource === id && one.task === task);
  expect(callOf("data", "start").atMs - callOf("disk", "stop").atMs).toBeGreaterThan(900);
  expect([site.on("disk"), site.on("data"), site.offs]).toEqual([[], ["n2"], []]);
}

const ofNode = (site, isOn) => site.attribute("n1", "maintenance", isOn ? "true" : null);
const ofCluster = (site, isOn) =>
  site.modify("crm_config", pairs("cluster_property_set", "opt", { "maintenance-mode": isOn }));

test.each([
  { name: "its node", set: ofNode },
  { name: "the cluster", set: ofCluster },
])("the new name starts only after the maintenance of $name", ({ set }) => {
  const site = running();
  set(site, true);
  site.run(1_000);
  rename(site);
  expect(site.changes(0)).toEqual([]);
  set(site, false);
  expectHandover(site);
});

test.each([
  { name: "its node", set: ofNode, when: "before" },
  { name: "its node", set: ofNode, when: "after" },
  { name: "the cluster", set: ofCluster, when: "before" },
  { name: "the cluster", set: ofCluster, when: "after" },
])("in maintenance of $name, a change by hand $when the renaming restarts nothing", (given) => {
  const site = running({}, group("g", "disk", "db"));
  given.set(site, true);
  site.run(1_000);
  const renameInGroup = () => rename(site, { resources: group("g", "data", "db"), node: "n1" });
  if (given.when === "after") renameInGroup();
  const { agents } = site.node("n1");
  agents.lose("disk");
  agents.active.add("data");
  if (given.when === "before") renameInGroup();
  given.set(site, false);
  site.run(8_000);
  expect(site.changes(0).filter((one) => one !== "stop disk@n1")).toEqual([]);
  expect([site.on("data"), site.dc.engine.replica.deletions]).toEqual([["n1"], []]);
});

test("the old name of a resource in maintenance stops first", () => {
  const site = running();
  site.meta("disk", { maintenance: true });
  site.run(1_000);
  rename(site);
  expectHandover(site);
});

test("a failed probe of the new name does not end the wait", () => {
  const site = running();
  ofNode(site, true);
  site.run(1_000);
  const isFirstProbe = ({ resource, node, task }) =>
    resource === "data" && node === "n3" && task === "monitor" && site.changes(0).length === 0;
  site.exitCode = (call) => (isFirstProbe(call) ? 1 : null);
  rename(site);
  expect(site.on("data")).toEqual([]);
  ofNode(site, false);
  expectHandover(site);
});

test("on a stopped node, the old name delays the new one until its stop is confirmed", () => {
  const site = running();
  for (const name of ["maintenance", "shutdown"]) {
    site.attribute("n1", name, "1");
    site.run(5_000);
  }
  rename(site);
  expect(site.on("data")).toEqual([]);
  expect(site.dc.engine.refusals).toMatchObject([
    { resource: "data", holders: [{ resource: "disk", node: "n1" }] },
  ]);
  const confirmation = { deletesHistory: true, confirmsStop: true };
  site.send({ kind: "cleanup", resource: "disk", node: "n1", ...confirmation });
  site.run(3_000);
  expect(site.on("data")).toEqual(["n2"]);
});

test.each([
  { name: "another provider", from: 'provider="quorate"', to: 'provider="heartbeat"', value: 0 },
  { name: "another type", from: 'type="Simulated"', to: 'type="Other"', value: "/dev/sdb" },
])("on a stopped node, the old name delays a new one with $name", ({ from, to, value }) => {
  const withDevice = (id) =>
    primitive(id).replace(
      "<operations>",
      `${pairs("instance_attributes", `${id}-d`, { value })}$&`,
    );
  const site = running({}, withDevice("disk"));
  for (const name of ["maintenance", "shutdown"]) {
    site.attribute("n1", name, "1");
    site.run(5_000);
  }
  rename(site, { resources: withDevice("data").replace(from, to) });
  expect(site.on("data")).toEqual([]);
  expect(site.dc.engine.refusals).toMatchObject([{ rule: "renamed", resource: "data" }]);
});

test("with stop-orphan-resources=false, the new name does not wait", () => {
  const site = running({ "stop-orphan-resources": false });
  rename(site);
  expect(site.changes(0)).toEqual(["start data@n2"]);
});
