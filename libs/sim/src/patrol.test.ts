/** Tests that nodes find the copies that the cluster has not started, and only report them. */
import { LOWEST_LEVEL } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { clone, pairs, prefer, primitive, promotable } from "./directed/scripted-cib.ts";
import { ScriptedSite, type ScriptedSiteOptions } from "./directed/scripted-site.ts";

/** A round, and the delay of a condition. */
const FOUND_MS = 80_000;
const ON_N1 = prefer("db", "n1", 50);

function settledSite(options: Partial<ScriptedSiteOptions> = {}): ScriptedSite {
  const site = new ScriptedSite({ resources: primitive("db"), constraints: ON_N1, ...options });
  site.takesMs = () => 10;
  site.run(30_000);
  return site;
}

/** The conditions that n1 shows. */
function strays(site: ScriptedSite) {
  const { problems } = site.node("n1").reachableEngine!.tasks!.problems;
  return problems.filter(({ kind }) => kind === "stray-copy");
}

const reasons = (site: ScriptedSite): string[] =>
  strays(site).map(({ severity, reason, node }) => `${severity} ${reason} ${node}`);

const probesOf = (site: ScriptedSite, node: string, sinceMs: number) =>
  site.calls.filter((call) => call.node === node && call.atMs >= sinceMs && call.intervalMs === 0);

function setNode(site: ScriptedSite, node: string, values: Record<string, boolean>): void {
  const set = pairs("instance_attributes", `${node}-set`, values);
  site.modify("nodes", `<node id="${node}" uname="${node}">${set}</node>`);
}

function withSecondCopy(): ScriptedSite {
  const site = settledSite();
  site.node("n2").agents.active.add("db");
  site.need("the condition", () => strays(site).length > 0, FOUND_MS);
  return site;
}

test("a second copy is critical and is left alone, until it is gone", () => {
  const site = withSecondCopy();
  expect(reasons(site)).toEqual(["critical second n2"]);
  expect(strays(site)[0]!.text).toMatch(/on n2 as well as on n1.*cleanup db --node n2/);
  site.run(200_000);
  expect(site.changes(30_000)).toEqual([]);
  expect(strays(site)).toMatchObject([{ node: "n2" }]);
  site.node("n2").agents.lose("db");
  site.need("its end", () => strays(site).length === 0, 35_000);
});

test("the remedy leaves one copy, and ends the condition", () => {
  const site = withSecondCopy();
  site.cleanup("db", "n2");
  site.run(25_000);
  expect([site.on("db").length, strays(site)]).toEqual([1, []]);
});

test.each([1, 2])("a probe that exits with %i does not end the condition, a cleanup does", (rc) => {
  const site = withSecondCopy();
  site.exitCode = ({ node, task }) => (node === "n2" && task === "monitor" ? rc : null);
  expect(site.within(60_000, () => strays(site).length === 0)).toBe(false);
  site.cleanup("db", "n2");
  site.need("its end", () => strays(site).length === 0, 35_000);
});

test("a maintenance ends the condition", () => {
  const site = withSecondCopy();
  site.meta("db", { maintenance: true });
  site.need("its end", () => strays(site).length === 0, 25_000);
});

test("neither a restart of the policy-engine nor a probe that hangs ends the condition", () => {
  const site = withSecondCopy();
  site.run(10_000);
  site.takesMs = ({ node }) => (node === "n2" ? 100_000 : 10);
  site.node("n2").services.kill("policyEngine");
  site.run(200);
  site.node("n2").services.start("policyEngine");
  expect(site.within(120_000, () => strays(site).length === 0)).toBe(false);
});

test("a copy of a disabled resource is a warning", () => {
  const site = settledSite({ resources: primitive("db", { "target-role": "Stopped" }) });
  site.node("n2").agents.active.add("db");
  site.run(FOUND_MS);
  expect([reasons(site), site.on("db")]).toEqual([["warning stopped n2"], ["n2"]]);
});

test("the end of a standby patrols the node at once, even if the budget is spent", () => {
  const others = Array.from({ length: 20 }, (_, at) => `r${at}`);
  const site = settledSite({ resources: [...others, "db"].map((id) => primitive(id)).join("") });
  site.takesMs = () => 200;
  setNode(site, "n2", { standby: true });
  site.run(100_000);
  site.node("n2").agents.active.add("db");
  setNode(site, "n2", { standby: false });
  site.need("the condition", () => strays(site).length > 0, 8_000);
});

test("a patrol that finds nothing writes no log entry, and keeps idle mode", () => {
  const site = settledSite();
  const { engine } = site.node("n2");
  const [{ applied }, sinceMs] = [engine!.replica, site.now];
  expect(site.within(300_000, () => !engine!.idleMode.isActive)).toBe(false);
  expect(engine!.replica.applied).toBe(applied);
  expect(["n1", "n2"].map((node) => probesOf(site, node, sinceMs).length)).toEqual([0, 5]);
});

test.each([1, 2, 5, 6])("exit code %i is no finding and no failure", (rc) => {
  const site = settledSite();
  const { replica } = site.node("n2").engine!;
  const { applied } = replica;
  site.exitCode = ({ node }) => (node === "n2" ? rc : null);
  site.run(FOUND_MS);
  expect([probesOf(site, "n2", 30_000).length, replica.applied]).toEqual([1, applied]);
});

describe("a clone", () => {
  const OFF_N3 = prefer("db-clone", "n3", "-INFINITY");
  test.each([
    { resources: clone("db"), want: "warning stopped n3" },
    { resources: clone("db", { "clone-max": 2 }), want: "critical second n3" },
    { resources: promotable("db"), isPromoted: true, want: "critical primary n3" },
  ])("with an instance too many: $want", ({ resources, isPromoted, want }) => {
    const site = settledSite({ resources, constraints: OFF_N3 });
    site.node("n3").agents.active.add("db");
    if (isPromoted) site.node("n3").agents.promoted.add("db");
    site.run(FOUND_MS);
    expect(reasons(site)).toEqual([want]);
    expect(probesOf(site, "n2", 30_000)).toEqual([]);
  });

  test("is not probed while it starts after a standby", () => {
    const site = settledSite({ resources: promotable("db"), constraints: "" });
    setNode(site, "n3", { standby: true });
    site.run(10_000);
    const sinceMs = site.now;
    site.takesMs = ({ task }) => (task === "start" ? 15_000 : 10);
    setNode(site, "n3", { standby: false });
    site.run(FOUND_MS);
    const tasks = probesOf(site, "n3", sinceMs).map(({ task }) => task);
    expect([tasks.slice(tasks.indexOf("start")), strays(site)]).toEqual([["start"], []]);
  });
});

test.each<{
  name: string;
  options?: Partial<ScriptedSiteOptions>;
  act?: (site: ScriptedSite) => void;
}>([
  { name: "unmanaged", act: (site) => site.meta("db", { "is-managed": false }) },
  { name: "in maintenance-mode", options: { properties: { "maintenance-mode": true } } },
  { name: "on a node in maintenance", act: (site) => setNode(site, "n2", { maintenance: true }) },
  { name: "held in maintenance", act: (site) => site.attribute("n1", "maintenance", "true") },
  { name: "without probes", options: { properties: { "enable-startup-probes": false } } },
  {
    name: "without discovery",
    options: {
      constraints: ON_N1 + prefer("db", "n2", "-INFINITY", 'resource-discovery="never"'),
    },
  },
  { name: "without quorum", act: (site) => site.split(site.node("n2")) },
  { name: "at the previous level", options: { world: { foundingLevel: LOWEST_LEVEL } } },
])("nothing is patrolled $name", ({ options, act }) => {
  const site = settledSite(options);
  act?.(site);
  site.run(FOUND_MS);
  expect(probesOf(site, "n2", 30_000)).toEqual([]);
});
