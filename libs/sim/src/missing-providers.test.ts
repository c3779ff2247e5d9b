/** Tests each condition under which a probe that fails without its provider counts as "stopped". */
import { isFault } from "@quorate/health";
import { describe, expect, test } from "vitest";
import { conditionsOn } from "./checks/conditions.ts";
import { clone, group, prefer, primitive } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

const ORDER = '<rsc_order id="o" first="engine" then="box"/>';
const COLOCATION = '<rsc_colocation id="c" rsc="box" with-rsc="engine" score="INFINITY"/>';
const SINGLES = primitive("engine") + primitive("box");

/** Every call of a box fails with `rc` while the engine is stopped on its node. */
function withEngine({ rc = 1, takesMs = () => 50, constraints = "", ...options } = {}) {
  const site = new ScriptedSite({
    resources: group("g", "engine", "box"),
    constraints: prefer("box", "n1", 50) + prefer("box", "n2", 20) + constraints,
    ...options,
  });
  site.takesMs = takesMs;
  site.exitCode = ({ resource, node }) =>
    resource.startsWith("box") && !site.on("engine").includes(node) ? rc : null;
  site.run(40_000);
  return site;
}

function after(site, act) {
  act();
  site.run(20_000);
  return site;
}

const callsOf = (site, node) =>
  site.calls
    .filter((call) => call.node === node && call.intervalMs === 0)
    .map(({ task, resource }) => `${task} ${resource}`);
const hasFailure = (site, node) =>
  new RegExp(`"fail-count-box#|box_last_failure_0`).test(
    JSON.stringify(
      site.dc.engine.replica.cib.root.children
        .find(({ name }) => name === "status")
        .children.filter(({ attributes }) => attributes.uname === node),
    ),
  );

function expectHealthy(site, home) {
  expect([site.offs, site.on("box")]).toEqual([[], [home]]);
  expect(conditionsOn(site.dc).filter(isFault)).toEqual([]);
  expect(site.world.names.filter((node) => hasFailure(site, node))).toEqual([]);
  expect(JSON.stringify(site.dc.engine.replica.outbox)).not.toContain("resource.failed");
  expect(callsOf(site, "n3")).not.toContain("stop box");
}

describe("a copy whose probe fails without its provider counts as absent", () => {
  const slow = (id) => ({ takesMs: ({ resource }) => (resource === id ? 3_000 : 50) });

  test.each([
    { name: "in a group" },
    { name: "after exit code 6", rc: 6 },
    { name: "if the provider answers last", ...slow("engine") },
    { name: "if the provider answers first", ...slow("box") },
    { name: "beside another dependent", resources: group("g", "engine", "box0", "box") },
    { name: "with constraints", resources: SINGLES, constraints: ORDER + COLOCATION },
  ])("$name", ({ name: _name, ...options }) => {
    const site = withEngine(options);
    expectHealthy(site, "n1");
    const probes = callsOf(site, "n3").filter((call) => call === "monitor box");
    expect(probes.length).toBeLessThan(8);
  });

  test("with a cloned provider", () => {
    const constraints = (ORDER + COLOCATION).replaceAll('"engine"', '"engine-clone"');
    const resources = clone("engine") + primitive("box");
    expectHealthy(withEngine({ resources, constraints }), "n1");
  });

  test("after a cleanup, and after the reboot of a former holder", () => {
    const site = withEngine();
    expectHealthy(
      after(site, () => site.cleanup("g")),
      "n1",
    );
    after(site, () => site.attribute("n1", "terminate", "true"));
    site.run(120_000);
    expect([site.offs, site.on("box"), hasFailure(site, "n1")]).toEqual([["n1"], ["n2"], false]);
    expect(site.dc.engine.replica.nodes.get("n1").condition).toBe("member");
  });

  test("until the provider runs there, also for a new executor and a new DC", () => {
    const site = withEngine();
    after(site, () => site.node("n2").kill("executor"));
    site.lead(site.nodes.find((node) => node !== site.dc));
    // The engine revives a container of its own
    const failure = site.exitCode;
    site.exitCode = (call) => {
      if (call.task === "start" && call.resource === "engine")
        site.node(call.node).agents.active.add("box");
      return failure(call);
    };
    site.calls.length = 0;
    after(site, () => site.attribute("n1", "standby", "on"));
    expectHealthy(site, "n2");
    expect(callsOf(site, "n2")).not.toContain("start box");
  });

  test("after a failed start of the provider", () => {
    const site = withEngine();
    const failure = site.exitCode;
    site.exitCode = (call) => (call.task === "start" && call.node === "n2" ? 1 : failure(call));
    after(site, () => site.attribute("n1", "standby", "on"));
    expect([site.offs, site.on("box"), hasFailure(site, "n2")]).toEqual([[], ["n3"], false]);
  });
});

describe("the probe stays strict", () => {
  test.each([
    { name: "with only an order", resources: SINGLES, constraints: ORDER },
    { name: "with only a colocation", resources: SINGLES, constraints: COLOCATION },
    { name: "below feature level 10", world: { foundingLevel: 9 } },
  ])("$name", ({ name: _name, ...options }) => {
    expect(withEngine(options).changes(0).join()).toMatch(/stop box/);
  });

  test("after a timeout", () => {
    const site = withEngine();
    site.world.timesOut = (node, { resource, task }) =>
      node === "n3" && resource === "box" && task === "monitor";
    site.cleanup("box");
    site.run(60_000);
    expect(hasFailure(site, "n3")).toBe(true);
  });

  test("if the provider's probe, which ends later, finds it running", () => {
    const site = withEngine();
    site.node("n3").agents.active.add("engine");
    site.takesMs = ({ resource }) => (resource === "engine" ? 3_000 : 50);
    site.exitCode = ({ resource, node, task }) =>
      resource === "box" && node === "n3" && task === "monitor" ? 1 : null;
    expect(
      callsOf(
        after(site, () => site.cleanup("g")),
        "n3",
      ),
    ).toContain("stop box");
  });

  test("on a node that has had a holder in this boot", () => {
    const site = withEngine();
    after(site, () => site.attribute("n1", "standby", "on"));
    after(site, () => site.cleanup("box"));
    expect(site.world.names.filter((node) => hasFailure(site, node))).toEqual(["n1"]);
  });

  test.each([
    { name: "resource", set: (site, value) => site.meta("g", { maintenance: value }) },
    { name: "node", set: (site, value) => site.attribute("n3", "maintenance", String(value)) },
  ])("after a maintenance of the $name in this boot", ({ set }) => {
    const site = withEngine();
    after(site, () => set(site, true));
    expect(
      hasFailure(
        after(site, () => set(site, false)),
        "n3",
      ),
    ).toBe(true);
  });
});
