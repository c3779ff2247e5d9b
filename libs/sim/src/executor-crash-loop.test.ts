/** An executor that answers the DC after each crash, but never lives to finish a monitor. */
import { ExecutorLoop } from "@quorate/executor";
import { expect, onTestFinished, test, vi } from "vitest";
import { clone, order, pairs, prefer, primitive, promotable } from "./directed/scripted-cib.ts";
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

const onlyOnN1 = (id, more) => ["n2", "n3"].map((n) => prefer(id, n, "-INFINITY", more)).join("");
const PRIMARY_ON_N1 = prefer("app-clone", "n1", 500, 'role="Promoted"');
const conditionOfN1 = (site) => site.dc.engine.replica.nodes.get("n1").condition;

test.each([
  { name: "app may run nowhere else", constraints: onlyOnN1("app") },
  { name: "app may run nowhere else, and it is the DC", constraints: onlyOnN1("app"), dc: "n1" },
  { name: "app is in maintenance", prepare: (site) => site.meta("app", { maintenance: true }) },
  {
    name: "no replica can be promoted",
    resources: promotable("app"),
    constraints: onlyOnN1("app-clone", 'role="Promoted"'),
  },
  {
    name: "it runs the only replica",
    nodes: 2,
    resources: promotable("app"),
    constraints: prefer("app-clone", "n2", 500, 'role="Promoted"'),
  },
  {
    name: "an order would block the start of app",
    resources: primitive("app") + primitive("disk", { "target-role": "Stopped" }),
    prepare: (site) =>
      site.modify("constraints", order("disk", "app").replace("/>", ' symmetrical="false"/>')),
  },
  {
    name: "no device can fence it",
    constraints: prefer("app", "n1", 50) + onlyOnN1("bmc-n1"),
  },
])("the node keeps serving if $name", ({ prepare, ...options }) => {
  const site = runningSite({ dc: "n2", ...options });
  prepare?.(site);
  site.run(2_000);
  crashLoop(site, 40_000);
  expect([conditionOfN1(site), site.offs, site.changes(0)]).toEqual(["member", [], []]);
});

test.each([
  { name: "a clone runs elsewhere", resources: clone("app"), constraints: "" },
  { name: "a replica takes over", resources: promotable("app"), constraints: PRIMARY_ON_N1 },
])("the node is fenced if $name", (options) => {
  const site = runningSite({ dc: "n2", ...options });
  crashLoop(site, 35_000);
  expect(site.offs).toEqual(["n1"]);
});

test("the alarm comes with the fifth restart", () => {
  const site = runningSite({ dc: "n2", constraints: onlyOnN1("app") });
  crashLoop(site, 5 * LIFETIME_MS);
  site.run(1_000);
  const alarm = site.world.recipients.received.find((one) => one.event.data.problem === "executor");
  expect(alarm?.event).toMatchObject({ severity: "critical", node: "n1" });
});

test("maintenance saves the node while its executor is between two processes", () => {
  const site = runningSite({ dc: "n2" });
  crashLoop(site, 15_000);
  site.node("n1").services.kill("executor");
  site.meta("app", { maintenance: true });
  site.run(8_000);
  crashLoop(site, 20_000);
  expect(site.offs).toEqual([]);
});

test("a failed service is recovered, even if another can run only on that node", () => {
  const site = runningSite({
    dc: "n2",
    resources: primitive("app") + primitive("local"),
    constraints: prefer("app", "n1", 50) + onlyOnN1("local"),
    defaults: { "migration-threshold": 1 },
  });
  // The executor reports the failure, but never gets to run the stop
  const { prototype } = ExecutorLoop;
  const original = Object.getOwnPropertyDescriptor(prototype, "request").value;
  const spy = vi.spyOn(prototype, "request").mockImplementation(function (request, ...rest) {
    if (request.operation?.task !== "stop") original.call(this, request, ...rest);
  });
  onTestFinished(() => spy.mockRestore());
  site.takesMs = () => 50;
  crashLoop(site, 30_000);
  expect(site.offs).toEqual([]);
  site.node("n1").agents.lose("app");
  crashLoop(site, 30_000);
  expect([site.offs, site.on("app").length]).toEqual([["n1"], 1]);
  expect(site.dc.engine.replica.fences[0].reason).toContain("kept restarting");
});

test("one node an hour is fenced, also under a new DC", () => {
  const site = runningSite({ dc: "n2" });
  crashLoop(site, 35_000);
  site.need("the return of n1", () => conditionOfN1(site) === "member");
  site.lead(site.node("n1"));
  site.run(20_000);
  const names = site.on("app");
  crashLoop(site, 60_000, { names });
  expect(site.offs).toEqual(["n1"]);

  site.run(3_500_000);
  crashLoop(site, 60_000, { names });
  expect(site.offs).toEqual(["n1", ...names]);
}, 120_000);

test("a silent executor gets its node fenced within that hour", () => {
  const site = runningSite({ dc: "n2", nodes: 5 });
  crashLoop(site, 35_000);
  site.need("the return of n1", () => conditionOfN1(site) === "member");
  site.run(20_000);
  crashLoop(site, 20_000, { names: ["n3"] });
  site.node("n3").services.kill("executor");
  site.run(40_000);
  expect(site.offs).toEqual(["n1", "n3"]);
});

test("a new DC does not readmit the node while the loop lasts", () => {
  const site = runningSite({ dc: "n2" });
  const names = ["n3"];
  crashLoop(site, 35_000, { names });
  site.dc.onInput({ kind: "resign" });
  crashLoop(site, 90_000, { names });
  const { condition } = site.dc.engine.replica.nodes.get("n3");
  expect([site.dc.name, site.offs, condition]).toEqual(["n1", names, "fenced"]);
});

test("a primary is kept if its only replica is unconfirmed", () => {
  const site = runningSite({
    dc: "n2",
    resources: promotable("app"),
    constraints:
      prefer("app-clone", "n1", 50, 'role="Promoted"') + prefer("app-clone", "n3", "-INFINITY"),
  });
  site.exitCode = ({ node, intervalMs }) => (node === "n2" && intervalMs === 0 ? 5 : null);
  site.cleanup("app", "n2");
  crashLoop(site, 35_000);
  expect([site.offs, site.on("app", "promoted")]).toEqual([[], ["n1"]]);
});
