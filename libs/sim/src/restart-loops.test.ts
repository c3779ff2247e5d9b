/** Tests where a daemon runs that exits soon after each start on some nodes. */
import { isFault } from "@quorate/health";
import { expect, test } from "vitest";
import { conditionsOn } from "./checks/conditions.ts";
import { group, prefer, primitive, promotable } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

const conditions = (site) =>
  conditionsOn(site.dc)
    .filter(isFault)
    .map(({ severity, summary }) => `${severity}: ${summary}`)
    .join("\n");
const startNodes = (site) =>
  site.calls.flatMap(({ task, resource, node }) =>
    task === "start" && resource === "db" ? node : [],
  );

/** db prefers n1 to n2, and has no stickiness. */
function settled(options = {}) {
  const site = new ScriptedSite({
    resources: primitive("db"),
    constraints: prefer("db", "n1", 50) + prefer("db", "n2", 20),
    ...options,
    defaults: { "resource-stickiness": 0, ...options.defaults },
  });
  site.need("db", () => site.on("db").includes("n1"));
  site.run(60_000);
  site.calls.length = 0;
  return site;
}

function diesOn(site, nodes, lastsMs = 300_000) {
  for (const endMs = site.now + lastsMs; site.now < endMs; site.run(3_000))
    for (const node of nodes) site.node(node).agents.lose("db");
  return site;
}

test("it moves after the third failure, and returns only after a cleanup", () => {
  const site = diesOn(settled(), ["n1"]);
  site.meta("db", { priority: 1 });
  site.lead(site.nodes.find((node) => node !== site.dc));
  site.run(1_200_000);
  expect(startNodes(site)).toEqual(["n1", "n1", "n2"]);
  expect(conditions(site)).toBe(
    "warning: db is banned from n1: it failed there 3 times in a row, soon after its start",
  );
  site.cleanup("db");
  site.run(30_000);
  expect([site.on("db"), conditions(site)]).toEqual([["n1"], ""]);
});

test("its group moves with it", () => {
  const site = diesOn(settled({ resources: group("g", "disk", "db") }), ["n1"]);
  expect([site.on("disk"), site.on("db")]).toEqual([["n2"], ["n2"]]);
});

test("it returns if the other nodes are gone", () => {
  const site = diesOn(settled(), ["n1"]);
  for (const node of ["n2", "n3"]) site.attribute(node, "standby", "on");
  site.run(30_000);
  expect(site.on("db")).toEqual(["n1"]);
});

test("without another node the restarts go on, and a healthy copy then stays", () => {
  const site = settled();
  for (const node of ["n2", "n3"]) site.attribute(node, "standby", "on");
  diesOn(site, ["n1"]);
  expect(startNodes(site).length).toBeGreaterThan(5);
  expect(conditions(site)).toMatch(/warning: db has failed on n1 \d+ times in a row/);
  site.run(180_000);
  site.attribute("n2", "standby", null);
  site.run(30_000);
  expect(new Set(startNodes(site))).toEqual(new Set(["n1"]));
  expect(conditions(site)).not.toMatch(/db/);
});

test.each([0, "90s"])("if it dies everywhere, it stops moving (failure-timeout %s)", (timeout) => {
  const defaults = { "failure-timeout": timeout };
  const site = diesOn(settled({ defaults }), ["n1", "n2", "n3"], 900_000);
  expect(new Set(startNodes(site))).toEqual(new Set(["n1", "n2", "n3"]));
  expect(new Set(startNodes(site).slice(-6)).size).toBe(1);
});

test.each([5, 0, "INFINITY"])("a migration-threshold of %s holds", (threshold) => {
  const site = diesOn(settled({ defaults: { "migration-threshold": threshold } }), ["n1"]);
  expect(startNodes(site).slice(0, 4)).toEqual(["n1", "n1", "n1", "n1"]);
});

test("failures that are minutes apart move nothing", () => {
  const site = settled();
  for (let crashes = 0; crashes < 5; crashes += 1) diesOn(site, ["n1"], 1).run(90_000);
  expect(startNodes(site)).toEqual(["n1", "n1", "n1", "n1", "n1"]);
});

test("a replica whose restart is paused does not delay a promotion", () => {
  const site = settled({ resources: promotable("db"), constraints: "" });
  const [primary] = site.on("db", "promoted");
  const dying = site.nodes.find(({ name }) => name !== primary).name;
  diesOn(site, [dying], 200_000);
  site.need("a restart", () => site.on("db").includes(dying));
  diesOn(site, [dying], 15_000);
  site.node(primary).agents.lose("db");
  site.need("a primary", () => site.on("db", "promoted").length > 0, 15_000);
  expect(site.on("db"), "its data was compared").toContain(dying);
});
