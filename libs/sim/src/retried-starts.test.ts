/** Tests when a start that has failed on every node is tried again, and what a retry may do. */
import { isFault } from "@quorate/health";
import { describe, expect, test } from "vitest";
import { conditionsOn } from "./checks/conditions.ts";
import { beside, clone, group, prefer, primitive, promotable } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

const MINUTE_MS = 60_000;
const conditions = (site) =>
  conditionsOn(site.dc)
    .filter(isFault)
    .map(({ severity, summary }) => `${severity}: ${summary}`)
    .join("\n");
const starts = (site, resource = "db") =>
  site.calls.filter((call) => call.task === "start" && call.resource === resource);

/** db has run on n1. It crashes, and `codeOf` then decides each of its starts. */
function broken(options = {}, codeOf = () => 1) {
  const constraints = prefer("db", "n1", 50) + prefer("db", "n2", 20);
  const site = new ScriptedSite({ resources: primitive("db"), constraints, ...options });
  site.need("db", () => site.on("db").length > 0);
  site.run(15_000);
  site.calls.length = 0;
  site.exitCode = (call) => (call.resource === "db" && call.task === "start" ? codeOf(call) : null);
  for (const node of site.nodes) node.agents.lose("db");
  site.need("a failed start", () => starts(site).length > 0);
  site.run(3_000);
  return site;
}

function repair(site) {
  site.exitCode = () => null;
}

describe("a start that has failed on every node", () => {
  test("is tried after 10 s, then with doubling pauses, and last after 10 minutes", () => {
    const site = broken();
    const firstMs = starts(site).at(-1).atMs;
    site.run(30 * MINUTE_MS);
    const onOne = starts(site).filter(({ node }) => node === "n1");
    const seconds = onOne.slice(1).map(({ atMs }) => Math.floor((atMs - firstMs) / 5_000) * 5);
    expect(seconds).toEqual([10, 30, 70, 150, 260, 375, 485, 600]);
    expect(starts(site)).toHaveLength(27);
    expect(conditions(site)).toMatch(/critical: db should be running/);
    expect(conditions(site)).not.toMatch(/try|retries/);
  });

  test("runs again when its cause has passed, and stays", () => {
    const site = broken();
    site.run(3 * MINUTE_MS);
    expect(conditions(site)).toMatch(
      /critical: db should be .*The next try is at [\d:]+ UTC, and the last at [\d:]+; `quorate resource unmanage db` ends the retries/,
    );
    repair(site);
    site.need("db", () => site.on("db").length > 0, 2 * MINUTE_MS);
    const sinceMs = site.now;
    site.lead(site.nodes.find((node) => node !== site.dc));
    site.run(15 * MINUTE_MS);
    expect([site.on("db"), site.changes(sinceMs + 1)]).toEqual([["n1"], []]);
    expect(conditions(site)).not.toMatch(/critical|banned from n1/);
  });

  test("raises one alarm, however often it is tried", () => {
    const site = broken();
    site.takesMs = ({ task }) => (task === "start" ? 8_000 : 50);
    site.run(20_000);
    const outage = () => conditionsOn(site.dc).find(({ kind }) => kind === "resource-stopped");
    const { sinceMs } = outage();
    const isReplaced = () => outage()?.sinceMs !== sinceMs || outage().isFlapping === true;
    expect(site.within(12 * MINUTE_MS, isReplaced, 500)).toBe(false);
  });

  test("keeps its times when the DC changes during a slow retry, which completes", () => {
    const site = broken();
    repair(site);
    site.takesMs = ({ task }) => (task === "start" ? 15_000 : 50);
    site.need("a retry", () => starts(site).length === 4);
    const sinceMs = site.now;
    site.lead(site.nodes.find((node) => node !== site.dc));
    site.run(MINUTE_MS);
    expect([site.on("db"), site.changes(sinceMs + 1)]).toEqual([["n1"], []]);
  });

  test("is not tried while it is unmanaged, nor after the last time has passed", () => {
    const site = broken();
    site.meta("db", { "is-managed": false });
    site.run(15 * MINUTE_MS);
    site.meta("db", { "is-managed": true });
    site.run(5 * MINUTE_MS);
    expect(starts(site)).toHaveLength(3);
  });

  test("gets a new series after a cleanup", () => {
    const site = broken();
    site.run(15 * MINUTE_MS);
    site.cleanup("db");
    site.run(5_000);
    repair(site);
    site.need("db", () => site.on("db").length > 0, 15_000);
  });

  const withOperation = (attributes) =>
    primitive("db", {}, `<op id="m" name="monitor" interval="10s"/><op id="o" ${attributes}/>`);

  test.each([
    { name: "exit code 6", codeOf: ({ node }) => (node === "n3" ? 6 : 1) },
    { name: "a migration-threshold", options: { defaults: { "migration-threshold": 3 } } },
    { name: "a failure-timeout", options: { defaults: { "failure-timeout": "1h" } } },
    {
      name: "on-fail=block for its stop",
      options: { resources: withOperation('name="stop" interval="0" on-fail="block"') },
    },
  ])("is not tried again with $name", ({ options, codeOf }) => {
    const site = broken(options, codeOf);
    site.run(5 * MINUTE_MS);
    expect(starts(site)).toHaveLength(3);
  });

  test("stays refused when the node that has refused it goes down", () => {
    const site = broken({}, ({ node }) => (node === "n3" ? 6 : 1));
    site.node("n3").powerOff();
    site.run(3 * MINUTE_MS);
    expect(starts(site).filter(({ node }) => node !== "n3")).toHaveLength(2);
  });

  test("gets a new series only on the node that was cleaned up", () => {
    const site = broken();
    site.run(12 * MINUTE_MS);
    site.calls.length = 0;
    site.cleanup("db", "n1");
    site.run(MINUTE_MS);
    expect(starts(site).map(({ node }) => node)).toEqual(["n1", "n1", "n1"]);
  });

  test("is critical during a try that follows a maintenance", () => {
    const site = broken();
    site.takesMs = ({ task }) => (task === "start" ? 15_000 : 50);
    site.meta("db", { "is-managed": false });
    site.run(3 * MINUTE_MS);
    site.meta("db", { "is-managed": true });
    site.run(8_000);
    expect(conditions(site)).toMatch(/critical: db .* is being tried again/);
  });

  test("is not tried again where it has timed out", () => {
    const site = broken();
    let timeouts = 0;
    site.world.timesOut = (node, { resource, task }) =>
      `${task} ${resource}@${node}` === "start db@n2" && ++timeouts > 0;
    site.run(12 * MINUTE_MS);
    expect(timeouts).toBe(1);
    expect(starts(site).filter(({ node }) => node === "n1").length).toBeGreaterThan(6);
  });
});

describe("a retry", () => {
  test("stays on the node on which the group's disk is mounted", () => {
    const site = broken({ resources: group("g", "disk", "db"), constraints: "" });
    const [[mounted], sinceMs] = [site.on("disk"), site.now];
    site.exitCode = ({ resource, task, node }) =>
      resource === "db" && task === "start" && node === mounted ? 1 : null;
    site.run(12 * MINUTE_MS);
    const expected = [`start db@${mounted}`, `stop db@${mounted}`];
    expect(new Set(site.changes(sinceMs))).toEqual(new Set(expected));
  });

  test("moves no resource that it is colocated with", () => {
    const resources = primitive("db") + primitive("disk");
    const site = broken({ resources, constraints: beside("db", "disk") });
    const [[mounted], sinceMs] = [site.on("disk"), site.now];
    site.run(12 * MINUTE_MS);
    const expected = [`start db@${mounted}`, `stop db@${mounted}`];
    expect(new Set(site.changes(sinceMs))).toEqual(new Set(expected));
  });

  test.each(["n1", "n3"])("is skipped while a copy runs by hand on %s", (node) => {
    const site = broken();
    const sinceMs = site.now;
    site.node(node).agents.active.add("db");
    site.run(3 * MINUTE_MS);
    expect([site.on("db"), site.changes(sinceMs)]).toEqual([[node], []]);
    expect(conditions(site)).toMatch(new RegExp(`db .*on ${node}.*cluster`));
    site.node(node).agents.lose("db");
    repair(site);
    site.need("db", () => site.on("db").length > 0, 2 * MINUTE_MS);
  });

  test("touches neither the disk nor a copy that runs by hand beside it", () => {
    const site = broken({ resources: group("g", "disk", "db"), constraints: "" });
    const sinceMs = site.now;
    site.nodes.find(({ name }) => name !== site.on("disk")[0]).agents.active.add("db");
    site.run(3 * MINUTE_MS);
    expect(site.changes(sinceMs)).toEqual([]);
  });

  test("does not adopt a later member of its group that runs by hand on its target", () => {
    const site = broken({
      resources: group("g", "db", "disk", "app"),
      constraints: prefer("g", "n1", 50),
    });
    const sinceMs = site.now;
    site.node("n1").agents.active.add("disk");
    repair(site);
    site.run(MINUTE_MS);
    expect(site.changes(sinceMs)).toEqual([]);
  });

  test("whose stop fails blocks the resource, and fences nobody", () => {
    const site = broken({
      constraints: prefer("db", "n2", "-INFINITY") + prefer("db", "n3", "-INFINITY"),
    });
    site.exitCode = ({ task }) => (task === "monitor" ? null : 1);
    site.run(12 * MINUTE_MS);
    expect([site.offs, starts(site).length]).toEqual([[], 2]);
    expect(conditions(site)).toMatch(/critical: db is blocked/);
  });

  test("that has succeeded does not keep a later failed stop from fencing", () => {
    const site = broken();
    repair(site);
    site.need("db", () => site.on("db").length > 0);
    site.run(5_000);
    site.exitCode = ({ resource, task }) => (resource === "db" && task === "stop" ? 1 : null);
    site.attribute("n1", "standby", "on");
    site.run(30_000);
    expect(site.offs[0]).toBe("n1");
  });

  test("starts all instances of a clone", () => {
    const site = broken({ resources: clone("db"), constraints: "" });
    site.run(MINUTE_MS);
    repair(site);
    site.run(2 * MINUTE_MS);
    expect([site.on("db"), conditions(site)]).toEqual([["n1", "n2", "n3"], ""]);
  });

  test.each([
    { lastsMs: 3 * MINUTE_MS, primaries: 1 },
    { lastsMs: 12 * MINUTE_MS, primaries: 0 },
  ])("of a promotion that fails for $lastsMs ms gives $primaries", ({ lastsMs, primaries }) => {
    const site = new ScriptedSite({ resources: promotable("db") });
    site.exitCode = ({ task }) => (task === "promote" ? 5 : null);
    site.run(lastsMs);
    repair(site);
    site.run(2 * MINUTE_MS);
    expect(site.on("db", "promoted")).toHaveLength(primaries);
  });
});

describe("a node on which a start failed long ago", () => {
  function onLastNode() {
    const site = broken({}, ({ node }) => (node === "n3" ? null : 1));
    site.run(30 * MINUTE_MS);
    expect([site.on("db"), starts(site).length]).toEqual([["n3"], 3]);
    return site;
  }

  test("is not fenced if the promotion and the stop fail after its retry", () => {
    const site = new ScriptedSite({ resources: promotable("db") });
    site.exitCode = ({ task, node }) => (task === "start" && node !== "n3" ? 1 : null);
    site.need("a primary", () => site.on("db", "promoted").length > 0);
    site.run(2 * MINUTE_MS);
    site.exitCode = ({ resource, task, node }) =>
      resource === "db" && node !== "n3" && ["promote", "demote", "stop"].includes(task) ? 1 : null;
    site.attribute("n3", "standby", "on");
    site.run(MINUTE_MS);
    expect(site.offs).toEqual([]);
    expect(conditions(site)).toMatch(/its stop there has failed/);
  });

  test("is tried at once when the service's node is lost", () => {
    const site = onLastNode();
    repair(site);
    site.node("n3").powerOff();
    site.need("the fencing", () => site.offs.length > 0);
    site.need("db", () => site.on("db").length > 0, 8_000);
  });
});
