/** An executor that answers the DC after each crash, but never lives to finish a monitor. */
import { expect, test } from "vitest";
import { pairs, prefer, primitive } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

const LIFETIME_MS = 1_500;

/** app runs on n1. */
function runningSite({ dc, ...options }) {
  const site = new ScriptedSite({
    resources: primitive("app"),
    constraints: prefer("app", "n1", 50),
    ...options,
  });
  site.need("app", () => site.on("app").includes("n1"));
  site.lead(site.node(dc));
  site.run(10_000);
  site.takesMs = ({ task }) => (task === "monitor" ? 2 * LIFETIME_MS : 50);
  site.calls.length = 0;
  return site;
}

function crashLoop(site, lastsMs, { lifetimeMs = LIFETIME_MS, names = ["n1"] } = {}) {
  const nodes = names.map((name) => site.node(name));
  for (const endMs = site.now + lastsMs; site.now < endMs;) {
    for (const { services } of nodes) services.kill("executor");
    site.run(100);
    for (const { services } of nodes) services.start("executor");
    site.run(lifetimeMs);
  }
}

function setProperty(site, name, value) {
  site.modify("crm_config", pairs("cluster_property_set", "opt", { [name]: value }));
}

const LAYOUTS = [2, 3].flatMap((nodes) => ["n1", "n2"].map((dc) => ({ nodes, dc })));

test.each(LAYOUTS)("its node is fenced once, and stays out until the loop ends: %o", (layout) => {
  const site = runningSite(layout);
  site.node("n1").agents.lose("app");
  crashLoop(site, 35_000);
  expect([site.offs, site.on("app").length]).toEqual([["n1"], 1]);
  const loss = site.world.recipients.received.find(({ event }) => event.type === "node.lost");
  expect(loss.event.message).toContain("its executor kept restarting");

  const condition = () => site.dc.engine.replica.nodes.get("n1").condition;
  crashLoop(site, 90_000);
  expect([site.offs, site.node("n1").powered, condition()]).toEqual([["n1"], true, "fenced"]);
  site.run(10_000);
  expect(condition()).toBe("member");
});

test.each(LAYOUTS)("10 s of restarts harm nothing, even without a tolerance: %o", (layout) => {
  const site = runningSite({ ...layout, properties: { "pause-tolerance": "0" } });
  for (let round = 0; round < 3; round++) {
    crashLoop(site, 10_000);
    site.run(10_000);
  }
  expect([site.offs, site.changes(0)]).toEqual([[], []]);
});

test("restarts that are 8 s apart are no crash loop", () => {
  const site = runningSite({ nodes: 5, dc: "n2" });
  crashLoop(site, 120_000, { lifetimeMs: 8_000 });
  expect([site.offs, site.changes(0)]).toEqual([[], []]);
});

test.each([
  { name: "fencing is disabled", prepare: (site) => setProperty(site, "stonith-enabled", false) },
  { name: "maintenance is on", prepare: (site) => setProperty(site, "maintenance-mode", true) },
  {
    name: "its peer is in standby",
    nodes: 2,
    prepare: (site) => site.attribute("n2", "standby", "on"),
  },
  {
    name: "the witness cannot vote",
    world: { witnesses: ["n3"] },
    prepare: (site) => site.node("n3").services.processOf("policy-engine").hang(),
  },
])("the node stays a member if $name", ({ prepare, nodes, world }) => {
  const site = runningSite({ dc: "n2", nodes, world });
  prepare(site);
  crashLoop(site, 40_000);
  expect([site.dc.engine.replica.nodes.get("n1").condition, site.offs]).toEqual(["member", []]);
  expect(site.changes(0)).toEqual([]);
});

test("three quick restarts leave the executor its time for a slow one", () => {
  const site = runningSite({ dc: "n2" });
  crashLoop(site, 9_000, { lifetimeMs: 3_000 });
  site.node("n1").services.kill("executor");
  site.run(20_000);
  site.node("n1").services.start("executor");
  site.run(30_000);
  expect([site.offs, site.changes(0)]).toEqual([[], []]);
});

test.each([
  { nodes: 2, names: ["n1", "n2"] },
  { nodes: 3, names: ["n2", "n3"] },
  { nodes: 3, names: ["n1", "n2", "n3"] },
])("loops on several nodes cause no fencing and no election: %o", ({ nodes, names }) => {
  const site = runningSite({ nodes, dc: "n1" });
  const { term } = site.dc.engine.raftStatus;
  crashLoop(site, 60_000, { names });
  expect([site.offs, site.changes(0), site.dc.engine.raftStatus.term]).toEqual([[], [], term]);
});

test("a node is not fenced for a crash loop if the quorum needs it", () => {
  const site = runningSite({ dc: "n2" });
  site.split(site.node("n3"));
  site.run(30_000);
  crashLoop(site, 60_000);
  expect([site.offs, site.changes(0)]).toEqual([["n3"], []]);
});
