/** Tests each rule of the table of failed stops, and that each case fences without its rule. */
import { FAILED_STOP_RULES } from "@quorate/executor";
import { isFault } from "@quorate/health";
import { describe, expect, onTestFinished, test } from "vitest";
import { conditionsOn } from "./checks/conditions.ts";
import { clone, group, pairs, prefer, primitive, promotable } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

const ON_DISK = { resources: group("g", "disk", "db"), constraints: prefer("g", "n1", 50) };

/** db runs on n1, and would go to n2 next. */
function settled(options = {}) {
  const constraints = prefer("db", "n1", 50) + prefer("db", "n2", 20);
  const site = new ScriptedSite({ resources: primitive("db"), constraints, ...options });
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

const standby = (site, node) => after(site, () => site.attribute(node, "standby", "on"));
const fenceReasons = (site) =>
  site.dc.engine.replica.fences.flatMap(({ action, reason }) => (action === "on" ? [] : reason));
const faults = (site) =>
  conditionsOn(site.dc)
    .filter(isFault)
    .map(({ severity, summary, remedy }) => `${severity}: ${summary}. ${remedy}`)
    .join("\n");

/** Creates the resource `way`, whose agent fails these tasks while its `size` is 0. */
function withTypo(codes) {
  const site = settled();
  site.exitCode = ({ resource, task, parameters }) =>
    resource === "way" && parameters.size === "0" ? (codes[task] ?? null) : null;
  const operation = { kind: "create", section: "resources", xml: primitive("way"), parentId: null };
  return after(site, () => site.send({ kind: "cib", operation }));
}

/** The agent of db on n2 fails with `codes`, once it has been asked to start. */
function withoutKeyFile(codes, options) {
  const site = settled(options);
  const wasTried = () => site.changes(0).includes("start db@n2");
  site.exitCode = ({ node, task }) => (node === "n2" && wasTried() ? (codes[task] ?? null) : null);
  return standby(site, "n1");
}

/** Every call of db fails on these nodes until they are fenced. A cleanup reveals that. */
function withBrokenSpares(nodes = ["n3"], site = settled()) {
  site.exitCode = ({ resource, node }) =>
    resource === "db" && nodes.includes(node) && !site.offs.includes(node) ? 1 : null;
  return after(site, () => site.cleanup("db"));
}

/** db is adopted under `size` 1, and the probe finds it under 0 too if `isFoundTwice`. */
function withFormerDefinition(isFoundTwice) {
  const site = settled();
  after(site, () => site.meta("db", { maintenance: true }), 2_000);
  if (!isFoundTwice) site.exitCode = ({ parameters }) => (parameters.size === "0" ? 7 : null);
  setSize(site, "db", 1);
  after(site, () => site.cleanup("db"), 3_000);
  after(site, () => site.meta("db", { maintenance: false }), 5_000);
  site.exitCode = ({ parameters }) => (parameters.size === "0" ? 1 : null);
  return standby(site, "n1");
}

/** A new value makes the start and the stop of db fail on every node. */
function withBrokenValue() {
  const site = settled();
  site.exitCode = ({ task, parameters }) =>
    parameters.size === "1" && task !== "monitor" ? 1 : null;
  setSize(site, "db", 1);
  site.run(120_000);
  return site;
}

describe("a resource that has never run", () => {
  test.each([
    { name: "start and stop", codes: { start: 1, stop: 1 } },
    { name: "probe and stop", codes: { monitor: 1, start: 1, stop: 1 } },
  ])("is blocked if its $name fail, until a correction", ({ codes }) => {
    const site = withTypo(codes);
    after(site, () => site.cleanup("way"));
    expect([site.offs, site.on("way")]).toEqual([[], []]);
    expect(faults(site)).toMatch(/critical: way is blocked.*quorate resource cleanup way/);
    setSize(site, "way", 1);
    expect([site.offs, site.on("way").length, faults(site)]).toEqual([[], 1, ""]);
  });

  test("fences nobody if every action exits with 9, 'failed as promoted'", () => {
    const site = withTypo({ monitor: 9, demote: 9, start: 9, stop: 9 });
    after(site, () => site.cleanup("way"));
    expect(site.offs).toEqual([]);
  });

  test("starts after a correction if it was created in maintenance", () => {
    const site = settled();
    const setMode = (isOn) =>
      site.modify("crm_config", pairs("cluster_property_set", "opt", { "maintenance-mode": isOn }));
    after(site, () => setMode(true), 2_000);
    site.exitCode = ({ resource, parameters }) =>
      resource === "way" && parameters.size === "0" ? 1 : null;
    site.modify("resources", primitive("way"));
    after(site, () => setMode(false));
    setSize(site, "way", 1);
    expect([site.offs, site.on("way").length]).toEqual([[], 1]);
  });

  test("starts nowhere else if its failed start has left it running", () => {
    const site = withTypo({ start: 1, stop: 1 });
    const { node } = site.calls.find(({ task }) => task === "start");
    site.node(node).agents.active.add("way");
    setSize(site, "way", 1);
    expect(site.on("way")).toEqual([node]);
  });
});

describe("after a rejected start on a node without a copy", () => {
  test.each([2, 5])("a probe's 'not running' lets the next node try; exit code %i", (rc) => {
    const site = withoutKeyFile({ start: rc, stop: rc });
    expect([site.offs, site.on("db")]).toEqual([[], ["n3"]]);
  });

  test.each([0, 1, 2])("a probe that exits with %i blocks the resource", (monitor) => {
    const site = withoutKeyFile({ start: 2, stop: 1, monitor });
    expect([site.offs, site.on("db")]).toEqual([[], []]);
    expect(faults(site)).toMatch(/critical: db is blocked/);
  });

  test("a cleanup fences nobody, and ends the block once the agent works", () => {
    const site = withoutKeyFile({ start: 2, stop: 2, monitor: 1 });
    after(site, () => site.cleanup("db"));
    expect([site.offs, site.on("db")]).toEqual([[], []]);
    site.exitCode = () => null;
    expect(after(site, () => site.cleanup("db")).on("db")).toHaveLength(1);
  });

  test("below feature level 10 the node is fenced, as an older DC would", () => {
    const site = withoutKeyFile({ start: 2, stop: 2 }, { world: { foundingLevel: 9 } });
    expect(site.offs).toEqual(["n2"]);
  });
});

describe("a copy that only a failed probe suggests", () => {
  test("costs no node while the confirmed copy runs, also under a new DC", () => {
    const site = withBrokenSpares();
    site.lead(site.nodes.find((node) => node !== site.dc));
    site.run(60_000);
    expect([site.offs, site.changes(0)]).toEqual([[], ["stop db@n3"]]);
    expect(faults(site)).toMatch(/warning: .*quorate resource cleanup db --node n3/);
  });

  test("nor if that probe says 'not configured'", () => {
    const site = settled();
    site.exitCode = ({ resource, node, task }) =>
      resource === "db" && node === "n3" ? (task === "monitor" ? 6 : 1) : null;
    after(site, () => site.cleanup("db"));
    expect([site.offs, site.changes(0), site.on("db")]).toEqual([[], ["stop db@n3"], ["n1"]]);
  });

  test("nor while the resource is disabled", () => {
    const site = withBrokenSpares();
    after(site, () => site.meta("db", { "target-role": "Stopped" }));
    expect([site.offs, site.on("db")]).toEqual([[], []]);
  });

  test.each([
    { name: "its disk's crash", act: (site) => site.node("n1").agents.lose("disk"), offs: ["n3"] },
    { name: "a crash", act: (site) => site.node("n1").agents.lose("db"), offs: ["n3"] },
    { name: "a node's loss", act: (site) => site.node("n1").powerOff(), offs: ["n1", "n3"] },
  ])("is stopped again after $name, and its node is then fenced", ({ act, offs }) => {
    const site = settled({ nodes: 5, ...ON_DISK });
    // Otherwise the stopped disk would explain the failed probe
    for (const value of ["true", "false"])
      after(site, () => site.attribute("n3", "maintenance", value), 3_000);
    withBrokenSpares(["n3"], site);
    site.node("n3").agents.active.add("db");
    act(site);
    const hasRestarted = () => site.changes(0).some((one) => one.startsWith("start db"));
    site.need("the start", hasRestarted);
    expect([site.offs.toSorted(), site.on("db")]).toEqual([offs, []]);
    expect(fenceReasons(site).join()).toMatch(/n3 is unclean: .*stop of db/);
  });

  test("is fenced at once below feature level 10, and the event names the stop", () => {
    const site = withBrokenSpares(["n3"], settled({ world: { foundingLevel: 9 } }));
    expect(fenceReasons(site)).toEqual(["n3 is unclean: the stop of db has failed there"]);
  });

  test("costs no node if the second stop succeeds", () => {
    const site = withBrokenSpares();
    site.exitCode = () => null;
    after(site, () => site.node("n1").agents.lose("db"));
    expect(site.changes(0)).toEqual(["stop db@n3", "stop db@n3", "stop db@n1", "start db@n1"]);
  });

  test("holds a planned move, which a cleanup releases", () => {
    const site = standby(withBrokenSpares(), "n1");
    expect([site.offs, site.on("db")]).toEqual([[], ["n1"]]);
    site.exitCode = () => null;
    expect(after(site, () => site.cleanup("db", "n3")).on("db")).toEqual(["n2"]);
  });

  test("is probed, not fenced, when the definition is corrected", () => {
    const site = withBrokenSpares();
    site.exitCode = ({ node, task }) => (node === "n3" && task === "stop" ? 1 : null);
    setSize(site, "db", 1);
    expect([site.offs, site.changes(0)]).toEqual([[], ["stop db@n3", "stop db@n1", "start db@n1"]]);
  });

  test("on two spares costs only one of them", () => {
    const site = withBrokenSpares(["n2", "n3"], settled({ nodes: 5 }));
    after(site, () => site.node("n1").agents.lose("db"), 90_000);
    expect([site.offs.length, site.on("db")]).toEqual([1, []]);
    expect(faults(site)).toMatch(/critical: .*quorate resource cleanup db/);
  });

  test("does not hold the other instances of a clone", () => {
    const constraints = prefer("db-clone", "n3", "-INFINITY");
    const site = withBrokenSpares(["n3"], settled({ resources: clone("db"), constraints }));
    after(site, () => site.node("n1").agents.lose("db"));
    expect([site.offs, site.on("db")]).toEqual([[], ["n1", "n2"]]);
  });

  test("does not prevent a promotion", () => {
    const constraints = prefer("db-clone", "n3", "-INFINITY");
    const site = withBrokenSpares(["n3"], settled({ resources: promotable("db"), constraints }));
    const [old] = site.on("db", "promoted");
    after(site, () => site.node(old).agents.lose("db"), 40_000);
    expect([site.offs, site.on("db", "promoted").length]).toEqual([["n3"], 1]);
  });

  test("is not one that was known to run", () => {
    expect(withBrokenSpares(["n1"]).offs).toEqual(["n1"]);
  });
});

describe("a former definition", () => {
  test("is retired when a probe finds it stopped", () => {
    const site = withFormerDefinition(false);
    expect([site.offs, site.on("db")]).toEqual([[], ["n2"]]);
  });

  test("blocks the resource if its stop fails, also after a cleanup", () => {
    const site = withFormerDefinition(true);
    after(site, () => site.cleanup("db"));
    expect([site.offs, site.on("db")]).toEqual([[], []]);
    expect(faults(site)).toMatch(/critical: db is blocked.*confirm-stopped db/);
    const confirmation = { resource: "db", node: "n1", deletesHistory: true, confirmsStop: true };
    after(site, () => site.send({ kind: "cleanup", ...confirmation }));
    expect([site.offs, site.on("db")]).toEqual([[], ["n2"]]);
  });
});

describe("after a node was fenced for a stop", () => {
  test("the next failed stop blocks, until a correction", () => {
    const site = withBrokenValue();
    expect([site.offs, site.on("db")]).toEqual([["n1"], []]);
    expect(fenceReasons(site)[0]).toBe("n1 is unclean: stop of db failed on n1 (rc=1, error)");
    setSize(site, "db", 2);
    expect([site.offs, site.on("db").length]).toEqual([["n1"], 1]);
  });

  test("a resource that has run since fences again", () => {
    const site = withBrokenValue();
    setSize(site, "db", 2);
    setSize(site, "db", 1);
    site.run(60_000);
    expect(site.offs).toHaveLength(2);
  });
});

test("the failed stop of a running copy fences, and the event says so", () => {
  const site = settled();
  site.exitCode = ({ resource, task }) => (resource === "db" && task === "stop" ? 1 : null);
  standby(site, "n1");
  expect(fenceReasons(site)[0]).toBe("n1 is unclean: stop of db failed on n1 (rc=1, error)");
});

test.each([
  { rule: "never-ran", run: () => withTypo({ start: 1, stop: 1 }), offs: 0 },
  { rule: "rejected-start", run: () => withoutKeyFile({ start: 2, stop: 2 }), offs: 0 },
  { rule: "failed-probe", run: () => withBrokenSpares(), offs: 0 },
  { rule: "former-definition", run: () => withFormerDefinition(true), offs: 0 },
  { rule: "fenced-before", run: () => withBrokenValue(), offs: 1 },
])("without the rule $rule, another node is fenced", ({ rule, run, offs }) => {
  const at = FAILED_STOP_RULES.findIndex(({ name }) => name === rule);
  const removed = FAILED_STOP_RULES.splice(at, 1);
  onTestFinished(() => void FAILED_STOP_RULES.splice(at, 0, ...removed));
  expect(run().offs.length).toBeGreaterThan(offs);
});
