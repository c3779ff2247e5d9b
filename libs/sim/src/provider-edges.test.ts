/** Tests the limits of probes without a provider, of a spare's exit code 6, and of role checks. */
import { describe, expect, test } from "vitest";
import { group, prefer, primitive, promotable } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

const ORDER = '<rsc_order id="o" first="engine" then="box"/>';
const COLOCATION = '<rsc_colocation id="c" rsc="box" with-rsc="engine" score="INFINITY"/>';
const homes = (id) => prefer(id, "n1", 50) + prefer(id, "n2", 20);
const LEVELS = [9, 10];

function after(site, act, lastsMs = 20_000) {
  act();
  site.run(lastsMs);
  return site;
}

const remove = (site, section, xml) =>
  site.send({ kind: "cib", operation: { kind: "delete", section, xml } });

/** Every call of the box fails while the engine is stopped on its node. */
function withEngine(options = {}) {
  const resources = group("g", "engine", "box");
  const site = new ScriptedSite({ resources, constraints: homes("box"), ...options });
  site.exitCode = ({ resource, node }) =>
    resource === "box" && !site.on("engine").includes(node) ? 1 : null;
  site.run(40_000);
  expect(site.on("box")).toHaveLength(1);
  site.calls.length = 0;
  return site;
}

describe("a spare whose probe lacked its provider", () => {
  test("is left alone when the group is deleted", () => {
    const site = withEngine({ constraints: "" });
    after(site, () => site.meta("g", { "target-role": "Stopped" }));
    site.calls.length = 0;
    after(site, () => remove(site, "resources", '<group id="g"/>'), 40_000);
    expect(JSON.stringify(site.dc.engine.replica.cib.root.children[0])).not.toContain('"box"');
    expect([site.offs, site.calls.map((c) => `${c.task} ${c.resource}@${c.node}`)]).toEqual([
      [],
      [],
    ]);
  });

  test("is not fenced after its order was deleted and created again", () => {
    const resources = primitive("engine") + primitive("box");
    const site = withEngine({ resources, constraints: homes("box") + ORDER + COLOCATION });
    after(site, () => remove(site, "constraints", '<rsc_order id="o"/>'), 3_000);
    after(site, () => site.modify("constraints", ORDER));
    after(site, () => site.attribute("n1", "terminate", "true"), 90_000);
    expect([site.offs, site.on("box").length]).toEqual([["n1"], 1]);
  });

  test.each([
    ["maintenance", true, false],
    ["is-managed", false, true],
  ])("is not fenced after the provider's %s", (name, on, off) => {
    const site = withEngine();
    after(site, () => site.meta("engine", { [name]: on }));
    after(site, () => site.meta("engine", { [name]: off }));
    after(site, () => site.attribute("n1", "terminate", "true"), 90_000);
    expect([site.offs, site.on("box")]).toEqual([["n1"], ["n2"]]);
  });

  test("takes over after enable-startup-probes=false", () => {
    const site = withEngine();
    const pair = '<nvpair id="esp" name="enable-startup-probes" value="false"/>';
    after(
      site,
      () =>
        site.modify("crm_config", `<cluster_property_set id="opt">${pair}</cluster_property_set>`),
      3_000,
    );
    after(site, () => site.attribute("n1", "standby", "on"));
    expect([site.offs, site.on("box")]).toEqual([[], ["n2"]]);
  });
});

describe.each(LEVELS)("a disk and a database at level %i", (foundingLevel) => {
  const world = { foundingLevel };

  test("get no second copy beside a sick one on its mounted disk", () => {
    const resources = group("g", "ip", "disk", "db");
    const site = new ScriptedSite({ resources, constraints: prefer("g", "n1", 500), world });
    for (const id of ["disk", "db"]) site.node("n3").agents.active.add(id);
    site.exitCode = ({ resource, node, task }) =>
      resource === "db" && node === "n3" && task === "monitor" && site.on("db").includes(node)
        ? 1
        : null;
    site.run(60_000);
    expect([site.on("db"), site.offs, site.changes(0).join()]).toEqual([
      ["n1"],
      [],
      expect.stringContaining("stop db@n3"),
    ]);
  });
});

describe("a spare's 'not configured'", () => {
  function withBrokenSpare(options = {}, stop = 1) {
    const site = new ScriptedSite({
      resources: primitive("db"),
      constraints: homes("db"),
      ...options,
    });
    site.run(40_000);
    site.exitCode = ({ resource, node, task }) =>
      resource === "db" && node === "n3" ? (task === "monitor" ? 6 : stop) : null;
    return site;
  }

  test.each(["DC", "executor", "neither"])("fences only for the next start (new: %s)", (what) => {
    const site = withBrokenSpare();
    after(site, () => site.cleanup("db"));
    after(site, () => site.meta("db", { "target-role": "Stopped" }));
    if (what === "DC") site.lead(site.nodes.find((node) => node !== site.dc));
    if (what === "executor") site.node("n3").kill("executor");
    site.run(20_000);
    expect(site.offs).toEqual([]);
    after(site, () => site.meta("db", { "target-role": "Started" }), 60_000);
    expect([site.offs, site.on("db")]).toEqual([["n3"], ["n1"]]);
  });

  test("costs no repeated fencing if no copy runs", () => {
    const site = withBrokenSpare();
    after(site, () => site.meta("db", { "target-role": "Stopped" }));
    after(site, () => site.cleanup("db"));
    after(site, () => site.meta("db", { "target-role": "Started" }), 240_000);
    expect([site.offs.length < 2, site.offs, site.on("db")]).toEqual([true, site.offs, ["n1"]]);
  });

  test.each(LEVELS)("hides no copy at level %i", (foundingLevel) => {
    const site = withBrokenSpare({ world: { foundingLevel } }, null);
    site.node("n3").agents.active.add("db");
    after(site, () => site.cleanup("db"));
    after(site, () => site.attribute("n1", "standby", "on"));
    expect(site.on("db")).not.toEqual(["n2", "n3"]);
  });
});

describe.each(LEVELS)("a second primary that a probe has found at level %i", (foundingLevel) => {
  test("is demoted although a third node's monitor hangs", () => {
    const constraints = prefer("db-clone", "n1", 50, 'role="Promoted"');
    const site = new ScriptedSite({
      resources: promotable("db"),
      constraints,
      world: { foundingLevel },
    });
    site.run(40_000);
    site.takesMs = ({ node, task }) => (node === "n3" && task === "monitor" ? 18_000 : 50);
    site.node("n2").agents.promoted.add("db");
    const sinceMs = site.now;
    site.cleanup("db", "n2");
    site.within(90_000, () => site.on("db", "promoted").length < 2, 200);
    expect(site.now - sinceMs).toBeLessThan(4_000);
  });
});
