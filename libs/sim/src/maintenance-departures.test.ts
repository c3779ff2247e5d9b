/** A service is moved by hand to a node that is gone when the maintenance ends. */
import { describe, expect, test } from "vitest";
import { HANG } from "./directed/plug-scenarios.ts";
import { beside, pairs, prefer, primitive } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

const ofCluster = (site, isOn) =>
  site.modify("crm_config", pairs("cluster_property_set", "opt", { "maintenance-mode": isOn }));
const ofResource = (site, isOn) => site.meta("db", { maintenance: isOn });
const ofNode = (node) => (site, isOn) => site.attribute(node, "maintenance", isOn ? "true" : null);
const MAINTENANCES = [
  { name: "the cluster", set: ofCluster },
  { name: "the resource", set: ofResource },
  { name: "its node", set: ofNode("n1") },
];

/** db, ip and web run on n1, and n2 is the DC. Only db and ip are tied. */
function running() {
  const site = new ScriptedSite({
    resources: ["db", "ip", "web"].map((id) => primitive(id, { maintenance: false })).join(""),
    constraints: prefer("db", "n1", 50) + prefer("web", "n1", 50) + beside("ip", "db"),
  });
  site.need("the services", () => ["ip", "web"].every((id) => site.on(id).includes("n1")));
  site.lead(site.node("n2"));
  return site;
}

function move(site, resource) {
  site.node("n1").agents.lose(resource);
  site.node("n3").agents.active.add(resource);
}

const conditionOf = (site) => site.dc?.engine.replica.nodes.get("n3").condition;

/** The fencing of n3 fails until its device is healed. */
function hang(site) {
  site.world.power.fail("bmc-n3", "login");
  site.node("n3").pause(HANG);
}

function awaitLoss(site) {
  site.need("the loss", () => conditionOf(site) !== "member");
}

function expectStartAfterFencing(site) {
  site.run(20_000);
  expect(site.on("db")).toEqual(["n3"]);
  site.world.power.heal("bmc-n3");
  site.need("db", () => site.on("db").includes("n1"));
  expect([site.on("db"), new Set(site.offs)]).toEqual([["n1"], new Set(["n3"])]);
}

describe.each(MAINTENANCES)("maintenance of $name", ({ set }) => {
  function moved() {
    const site = running();
    set(site, true);
    site.run(2_000);
    move(site, "db");
    return site;
  }

  test("the start waits for the fencing of a node that was lost meanwhile", () => {
    const site = moved();
    hang(site);
    awaitLoss(site);
    set(site, false);
    expectStartAfterFencing(site);
  });

  test("so it does if the node is lost before its probe", () => {
    const site = moved();
    hang(site);
    set(site, false);
    expectStartAfterFencing(site);
  });

  test("a node that leaves is probed first, so its copy starts nowhere else", () => {
    const site = moved();
    site.attribute("n3", "shutdown", "1");
    site.need("the leave", () => conditionOf(site) === "left");
    set(site, false);
    site.run(20_000);
    expect([site.on("db"), site.offs]).toEqual([["n3"], []]);
  });
});

test("a resource that is tied to the unmanaged one waits too, but no other", () => {
  const site = running();
  site.meta("ip", { maintenance: true });
  site.run(2_000);
  move(site, "db");
  site.exitCode = ({ resource, intervalMs }) => (resource === "db" && intervalMs > 0 ? 0 : null);
  hang(site);
  awaitLoss(site);
  site.exitCode = () => null;
  site.meta("ip", { maintenance: false });
  site.node("n1").agents.lose("web");
  site.need("web", () => site.on("web").length > 0, 15_000);
  expectStartAfterFencing(site);
});

test("a node that was lost before the maintenance delays no start", () => {
  const site = running();
  hang(site);
  awaitLoss(site);
  ofResource(site, true);
  site.run(2_000);
  site.node("n1").agents.lose("db");
  ofResource(site, false);
  expect(site.within(5_000, () => site.on("db").length > 0)).toBe(true);
});

test("a leave probes only the unmanaged resources, once, and only on that node", () => {
  const site = running();
  ofResource(site, true);
  site.run(2_000);
  site.calls.length = 0;
  site.attribute("n3", "shutdown", "1");
  site.need("the leave", () => conditionOf(site) === "left");
  const probes = site.calls.filter(({ intervalMs }) => intervalMs === 0);
  expect(probes.map(({ resource, node }) => `${resource}@${node}`)).toEqual(["db@n3"]);
});

test("the former holder gets its stop although the copy is left on a stopped node", () => {
  const site = running();
  ofResource(site, true);
  site.run(2_000);
  move(site, "db");
  site.attribute("n3", "shutdown", "1");
  site.need("the leave", () => conditionOf(site) === "left");
  const sinceMs = site.now;
  ofResource(site, false);
  site.run(5_000);
  expect(site.changes(sinceMs).filter((one) => one.includes("db"))).toEqual(["stop db@n1"]);
});
