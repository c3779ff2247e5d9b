/** Tests the limits of the table of failed stops, and of the evidence that ends a holder. */
import { isFault } from "@quorate/health";
import { describe, expect, test } from "vitest";
import { conditionsOn } from "./checks/conditions.ts";
import { HANG } from "./directed/plug-scenarios.ts";
import { clone, order, pairs, prefer, primitive } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

const PREFERENCES = prefer("db", "n1", 50) + prefer("db", "n2", 20);

function settled(options = {}) {
  const site = new ScriptedSite({
    resources: primitive("db"),
    constraints: PREFERENCES,
    ...options,
  });
  site.need("db", () => site.on("db").length > 0);
  site.run(5_000);
  site.calls.length = 0;
  return site;
}

function after(site, act, lastsMs = 20_000) {
  act();
  site.run(lastsMs);
  return site;
}

function setSize(site, id, size) {
  const values = pairs("instance_attributes", `${id}-p`, { size });
  after(site, () => site.modify("resources", `<primitive id="${id}">${values}</primitive>`), 5_000);
}

const faults = (site) =>
  conditionsOn(site.dc)
    .filter(isFault)
    .map(({ severity, summary }) => `${severity}: ${summary}`)
    .join("\n");

/** Every call of db fails on the spare until it is fenced, so that its stop there is deferred. */
function withDeferredStop(spare, site = settled()) {
  site.exitCode = ({ resource, node }) =>
    resource === "db" && node === spare && !site.offs.includes(node) ? 1 : null;
  return after(site, () => site.cleanup("db"));
}

describe("a copy under a former definition that can no longer be probed", () => {
  function redefined(hasCrashed) {
    const monitor = '<op id="db-m" name="monitor" interval="10s" on-fail="block"/>';
    const site = settled({ resources: primitive("db", {}, monitor) });
    if (hasCrashed) after(site, () => site.node("n1").agents.lose("db"), 11_000);
    after(site, () => site.meta("db", { maintenance: true }), 2_000);
    site.node("n1").agents.active.add("db");
    // The new definition does not see the copy, and its stop does not end it
    site.exitCode = ({ node, task, parameters }) =>
      node !== "n1" ? null : parameters.size === "0" ? 5 : task === "monitor" ? 7 : 0;
    setSize(site, "db", 1);
    after(site, () => site.modify("constraints", prefer("db", "n2", 500)), 1_000);
    after(site, () => site.meta("db", { maintenance: false }), 5_000);
    return after(site, () => site.cleanup("db"));
  }

  test("gets no second copy", () => {
    expect(redefined(false).on("db")).toEqual(["n1"]);
  });

  test("gets no second copy if it was restarted by hand after a crash", () => {
    expect(redefined(true).on("db")).toEqual(["n1"]);
  });
});

test("an edit starts no new resource beside a copy whose probe fails only there", () => {
  const site = settled();
  site.node("n1").agents.active.add("web");
  site.exitCode = ({ resource, node, parameters }) =>
    resource !== "web" || node !== "n1" ? null : parameters.size === "0" ? 1 : 7;
  after(site, () => site.modify("resources", primitive("web")));
  after(site, () => site.modify("constraints", prefer("web", "n2", 500)), 1_000);
  setSize(site, "web", 1);
  expect(site.on("web")).toEqual(["n1"]);
});

describe("a clone whose start and stop fail", () => {
  const withClone = () => settled({ resources: clone("db"), constraints: "" });

  /** Returns how many starts the broken node gets. Each one after the first follows a fencing. */
  function startsAfterCrash(meanwhile) {
    const site = withClone();
    const broken = site.nodes.find((node) => node !== site.dc);
    site.exitCode = ({ node, task }) => (node === broken.name && task !== "monitor" ? 1 : null);
    broken.agents.lose("db");
    site.need("the fencing", () => site.offs.length > 0);
    after(site, () => meanwhile(site), 90_000);
    return site.changes(0).filter((one) => one.startsWith("start")).length;
  }

  test("on one node has that node fenced only once", () => {
    expect(startsAfterCrash(() => {})).toBe(1);
  });

  test("on one node has that node fenced only once, also under a new DC", () => {
    expect(startsAfterCrash((site) => site.dc.onInput({ kind: "resign" }))).toBe(1);
  });

  test("under a new value costs at most one node", () => {
    const site = withClone();
    site.exitCode = ({ task, parameters }) =>
      parameters.size === "1" && task !== "monitor" ? 1 : null;
    setSize(site, "db", 1);
    site.run(120_000);
    expect(site.offs.length).toBeLessThanOrEqual(1);
    expect(faults(site)).toMatch(/critical: db is blocked/);
  });
});

test("a blocked stop under a former definition fences nobody after one failed probe", () => {
  const site = settled();
  after(site, () => site.meta("db", { maintenance: true }), 2_000);
  setSize(site, "db", 1);
  after(site, () => site.cleanup("db"), 3_000);
  after(site, () => site.meta("db", { maintenance: false }), 5_000);
  site.exitCode = ({ parameters }) => (parameters.size === "0" ? 1 : null);
  after(site, () => site.attribute("n1", "standby", "on"));
  site.need("the block", () => /db is blocked/.test(faults(site)));
  // Only the stop under the current definition still works
  site.exitCode = ({ node, task, parameters }) =>
    node === "n1" && (parameters.size === "0" || task === "monitor") ? 1 : null;
  after(site, () => site.cleanup("db"));
  expect(site.offs).toEqual([]);
});

describe("a cleanup after a rejected start, where a probe once found the resource", () => {
  function cleanedUp(hasNewDc) {
    const site = settled();
    after(site, () => site.cleanup("db"), 3_000);
    after(site, () => site.attribute("n1", "standby", "on"), 3_000);
    const wasTried = () => site.changes(0).includes("start db@n1");
    site.exitCode = ({ node, task }) =>
      node !== "n1" || !wasTried() ? null : task === "monitor" ? 1 : 2;
    after(site, () => site.modify("constraints", prefer("db", "n1", 500)), 1_000);
    after(site, () => site.attribute("n1", "standby", "off"), 5_000);
    site.need("the block", () => /db is blocked/.test(faults(site)));
    if (hasNewDc) site.lead(site.nodes.find((node) => node !== site.dc));
    return after(site, () => site.cleanup("db"));
  }

  test("fences nobody", () => {
    expect(cleanedUp(false).offs).toEqual([]);
  });

  test("fences nobody under a new DC", () => {
    expect(cleanedUp(true).offs).toEqual([]);
  });
});

describe("a deferred stop", () => {
  test("on the only node that is left is critical, until a cleanup", () => {
    const site = withDeferredStop(
      "n2",
      settled({ nodes: 2, properties: { "stonith-action": "off" } }),
    );
    site.exitCode = () => null;
    after(site, () => site.node("n1").pause(HANG), 60_000);
    expect(faults(site)).toMatch(/critical: .*db/);
    expect(after(site, () => site.cleanup("db")).on("db")).toEqual(["n2"]);
  });

  test("does not fence for a held move when a tied clone fails on another node", () => {
    const resources = primitive("db") + clone("net", { interleave: true });
    const constraints = PREFERENCES + order("net-clone", "db");
    const site = withDeferredStop("n3", settled({ nodes: 4, resources, constraints }));
    after(site, () => site.modify("constraints", prefer("db", "n2", 500)));
    site.need("the hold", () => site.on("db").includes("n1"));
    after(site, () => site.node("n4").agents.lose("net"), 40_000);
    expect(site.offs).toEqual([]);
  });
});
