/** Tests that cleanups and rejoins probe again and harm nothing. */
import { describe, expect, test } from "vitest";
import {
  beside,
  clone,
  group,
  order,
  pairs,
  prefer,
  primitive,
  promotable,
} from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

const DATABASE = {
  resources: promotable("db") + group("g", "fs", "app"),
  constraints: order("db-clone", "g", "promote") + beside("g", "db-clone", "Promoted"),
};
const STORAGE = {
  resources: group("g", "lvm", "fs") + primitive("app"),
  constraints: order("g", "app") + beside("app", "g"),
};
const APP = { resources: primitive("app"), constraints: prefer("app", "n1", 500) };

/** Returns a site in which app runs, with an empty list of calls. */
function settled(options) {
  const site = new ScriptedSite(options);
  site.need("app", () => site.on("app").length > 0);
  site.run(2_000);
  site.calls.length = 0;
  return site;
}

function inTurn(site, steps) {
  for (const step of steps) {
    step();
    site.run(2_000);
  }
}

const resize = (site) =>
  site.modify("resources", pairs("instance_attributes", "app-p", { size: 1 }));
const isProbe = ({ task, intervalMs }) => task === "monitor" && intervalMs === 0;
const probed = (site, id) =>
  site.world.names.filter((node) =>
    site.calls.some((call) => isProbe(call) && call.resource === id && call.node === node),
  );
const slowProbesOn =
  (node, slowMs = 800) =>
  (call) =>
    isProbe(call) && call.node === node ? slowMs : 30;

describe("cleanups and rejoins", () => {
  test("a cleanup promotes no second primary beside a node in maintenance", () => {
    const site = settled({ nodes: 2, ...DATABASE });
    const [primary] = site.on("db", "promoted");
    site.takesMs = slowProbesOn(primary);
    site.attribute(primary, "maintenance", "true");
    site.run(1_000);
    site.cleanup("db-clone");
    site.run(5_000);
    expect(site.changes(0)).toEqual([]);
    expect(probed(site, "db")).toEqual(["n1", "n2"]);
  });

  test("a cleanup during a switchover promotes no second primary", () => {
    const site = settled({ nodes: 2, ...DATABASE });
    site.takesMs = (call) => (call.task === "stop" ? 3_000 : slowProbesOn("n1")(call));
    expect(site.on("db", "promoted")).toEqual(["n1"]);
    site.attribute("n1", "standby", "on");
    site.run(1_000);
    site.cleanup("db-clone");
    expect(site.within(15_000, () => site.on("db", "promoted").length > 1)).toBe(false);
    expect(site.on("app")).toEqual(["n2"]);
  });

  test.each([
    { id: "db-clone", member: "db", options: DATABASE },
    { id: "g", member: "lvm", options: STORAGE },
    { id: "app-clone", member: "app", options: { resources: clone("app", { "clone-max": 2 }) } },
  ])("a cleanup of $id probes every node and stops nothing", ({ id, member, options }) => {
    const site = settled(options);
    site.takesMs = slowProbesOn("n1");
    site.cleanup(id);
    site.run(5_000);
    expect(site.changes(0)).toEqual([]);
    expect(probed(site, member)).toEqual(["n1", "n2", "n3"]);
  });

  test("a cleanup does not forget a resource that runs on a stopped node", () => {
    const site = settled(APP);
    site.meta("app", { maintenance: true });
    site.run(1_000);
    site.attribute("n1", "shutdown", "1");
    site.run(5_000);
    site.cleanup("app");
    site.run(2_000);
    site.meta("app", { maintenance: false });
    expect(site.within(10_000, () => site.on("app").length > 1)).toBe(false);
  });

  test.each([
    { what: "node", stop: (site, on) => site.attribute("n2", "shutdown", on ? "1" : null) },
    { what: "cluster", stop: (site, on) => site.clusterStop(on ? "stop" : "") },
  ])("a $what start finds a copy that was started by hand, despite a new DC", ({ stop }) => {
    const site = settled(APP);
    stop(site, true);
    site.run(5_000);
    site.node("n2").agents.active.add("app");
    site.takesMs = slowProbesOn("n2", 3_000);
    stop(site, false);
    site.need("the probe", () => probed(site, "app").includes("n2"), 10_000);
    site.dc.onInput({ kind: "resign" });
    site.run(10_000);
    expect(site.changes(0)).toContain("stop app@n2");
    expect(site.on("app")).toEqual(["n1"]);
  });

  test("a stopped node blocks nothing that had stopped there", () => {
    const site = settled(APP);
    site.attribute("n1", "shutdown", "1");
    site.run(5_000);
    const [host] = site.on("app");
    site.cleanup("app");
    site.attribute(host, "standby", "on");
    site.run(3_000);
    expect(site.on("app")).toEqual([host === "n2" ? "n3" : "n2"]);
  });

  test("without probes, the last known state stands and failures are cleared", () => {
    const site = settled({ ...APP, properties: { "enable-startup-probes": false } });
    site.exitCode = ({ task, node }) => (task === "start" && node === "n1" ? 1 : null);
    site.node("n1").agents.lose("app");
    site.need("the failover", () => site.on("app").length === 1);
    site.run(1_000);
    const [[host], since] = [site.on("app"), site.now];
    site.exitCode = () => null;
    site.cleanup("app");
    site.run(3_000);
    expect(site.changes(since)).toEqual([`stop app@${host}`, "start app@n1"]);
  });

  test("a fencing and an unrelated resource do not wait for a probe", () => {
    const site = settled({
      resources: APP.resources + primitive("other"),
      constraints: APP.constraints + prefer("other", "n2", 500),
      properties: { "pause-tolerance": "2s" },
    });
    site.takesMs = slowProbesOn("n2", 18_000);
    site.cleanup("other");
    site.run(500);
    site.node("n1").powerOff();
    expect(site.within(8_000, () => site.on("app").length === 1)).toBe(true);
  });

  test("a node without quorum stops a resource whose probe is due", () => {
    const site = settled({ ...APP, properties: { "stonith-enabled": false } });
    site.takesMs = slowProbesOn("n1", 19_000);
    site.cleanup("app");
    site.run(500);
    site.split(site.node("n1"));
    expect(site.within(15_000, () => !site.on("app").includes("n1"))).toBe(true);
  });

  test.each([
    {
      change: "a switchover",
      byHand: (site) => {
        site.node("n1").agents.promoted.delete("app");
        site.node("n2").agents.promoted.add("app");
        site.attribute("n2", "master-app", "1000");
      },
    },
    {
      change: "another agent",
      byHand: (site) => site.modify("resources", '<primitive id="app" type="Other"/>'),
    },
    { change: "new parameters", byHand: resize },
  ])("a cleanup in maintenance adopts $change", ({ byHand }) => {
    const site = settled({ nodes: 2, resources: promotable("app") });
    inTurn(site, [
      () => site.meta("app-clone", { maintenance: true }),
      () => byHand(site),
      () => site.cleanup("app"),
      () => site.meta("app-clone", { maintenance: false }),
    ]);
    expect(site.changes(0)).toEqual([]);
  });

  test("a cleanup does not cancel the restart for new parameters", () => {
    const site = settled({ resources: group("g", "app", "web") });
    site.takesMs = ({ task }) => (task === "stop" ? 3_000 : 30);
    inTurn(site, [() => resize(site), () => site.cleanup("g"), () => site.run(3_000)]);
    const start = site.calls.find(({ task, resource }) => task === "start" && resource === "app");
    expect(start.parameters.size).toBe("1");
  });

  test("a cleanup does not turn a failed probe into a copy", () => {
    const site = settled(APP);
    site.exitCode = ({ node, resource }) => (node === "n3" && resource === "app" ? 1 : null);
    inTurn(site, [
      () => site.meta("app", { "is-managed": false }),
      () => site.cleanup("app"),
      () =>
        site.modify("constraints", prefer("app", "n3", "-INFINITY", 'resource-discovery="never"')),
      () => site.cleanup("app"),
      () => site.meta("app", { "is-managed": true }),
    ]);
    expect(site.changes(0)).toEqual([]);
  });

  test("the probes end after a unique clone has become anonymous", () => {
    const site = settled({
      resources: primitive("app") + clone("web", { "globally-unique": true }),
    });
    inTurn(site, [
      () => site.meta("web-clone", { "globally-unique": false }),
      () => site.cleanup("web"),
    ]);
    site.calls.length = 0;
    site.run(2_000);
    expect(site.calls.filter(isProbe)).toEqual([]);
  });

  test("a rejoin probes a resource that kept running", () => {
    const site = settled(APP);
    inTurn(site, [
      () => site.meta("app", { maintenance: true }),
      () => site.attribute("n1", "shutdown", "1"),
      () => site.run(2_000),
      () => site.attribute("n1", "shutdown", null),
    ]);
    expect(probed(site, "app")).toEqual(["n1"]);
  });

  test.each(["migrate_to", "migrate_from"])("cleanups clear a failed %s for good", (failing) => {
    const operations =
      '<op id="m" name="monitor" interval="2s"/>' +
      `<op id="f" name="${failing}" interval="0" on-fail="block"/>`;
    const site = settled({
      ...APP,
      resources: primitive("app", { "allow-migrate": true }, operations),
    });
    site.exitCode = ({ task }) => (task === failing ? 1 : null);
    inTurn(site, [
      () => site.modify("constraints", prefer("app", "n2", 5_000)),
      () => site.modify("constraints", prefer("app", "n2", 500)),
    ]);
    for (const step of [
      () => [1, 2].forEach(() => site.cleanup("app")),
      () => site.dc.onInput({ kind: "resign" }),
    ]) {
      const since = site.now;
      inTurn(site, [step, () => site.run(1_000)]);
      expect(site.changes(since)).toEqual([]);
      expect(site.calls.at(-1).atMs).toBeGreaterThan(site.now - 2_500);
    }
  });

  test("the first probes of a running database promote no second primary", () => {
    const site = settled({ nodes: 2, ...APP });
    for (const { agents } of site.nodes) agents.active.add("db");
    site.node("n1").agents.promoted.add("db");
    site.attribute("n1", "master-db", "10");
    site.attribute("n2", "master-db", "5");
    site.attribute("n1", "maintenance", "true");
    site.takesMs = slowProbesOn("n1");
    site.modify("resources", promotable("db"));
    site.run(5_000);
    expect(site.changes(0)).toEqual([]);
    expect(probed(site, "db")).toEqual(["n1", "n2"]);
  });
});

test("a cleanup lets a migration finish", () => {
  const site = settled({ ...APP, resources: primitive("app", { "allow-migrate": true }) });
  site.takesMs = ({ task }) => (task === "migrate_to" ? 2_000 : 30);
  site.modify("constraints", prefer("app", "n2", "INFINITY"));
  site.run(1_000);
  site.cleanup("app");
  site.run(5_000);
  expect(site.changes(0)).toEqual(["migrate_to app@n1", "migrate_from app@n2", "stop app@n1"]);
});

test.each([1, 2, 5])("a primary whose probe exits with %i still counts as promoted", (rc) => {
  const site = settled({ nodes: 2, ...DATABASE });
  site.attribute("n1", "maintenance", "true");
  site.exitCode = (call) => (isProbe(call) && call.node === "n1" ? rc : null);
  site.cleanup("db-clone");
  site.run(3_000);
  site.dc.onInput({ kind: "resign" });
  site.run(5_000);
  expect(site.on("db", "promoted")).toEqual(["n1"]);
  // An inconclusive probe is repeated with a back-off, which a new DC begins anew
  expect(site.calls.filter(isProbe)).toHaveLength(rc === 1 ? 2 : 6);
});

test("maintenance just after a cleanup cancels the monitors", () => {
  const site = settled(APP);
  site.cleanup("app");
  site.meta("app", { maintenance: true });
  site.run(15_000);
  expect(site.calls.filter(({ intervalMs }) => intervalMs > 0)).toEqual([]);
});

describe("the target of an interrupted migration", () => {
  test.each([
    { fault: "loses power", strike: (site) => site.node("n1").powerOff() },
    {
      fault: "stops without quorum",
      strike: (site) =>
        site.world.network.beginOutage(8_000, new Map(site.world.names.map((name) => [name, 0]))),
    },
  ])("is probed if the source $fault", ({ strike }) => {
    const site = settled({
      ...APP,
      resources: primitive("app", { "allow-migrate": true }),
      properties: { "pause-tolerance": "2s" },
    });
    site.takesMs = ({ task }) => (task === "migrate_to" ? 2_000 : 30);
    site.modify("constraints", prefer("app", "n2", 1_000));
    site.run(500);
    site.modify("constraints", prefer("app", "n3", 2_000));
    site.need("the arrival", () => site.on("app").includes("n2"), 5_000, 0.1);
    strike(site);
    expect(site.within(20_000, () => site.on("app").length > 1)).toBe(false);
    expect(site.on("app")).toEqual(["n3"]);
  });

  /** Returns a site in which app is on its way from n1 to n2, and then prefers n3. */
  function migrating(lastsMs, discovery = "always") {
    const site = settled({
      resources: primitive("app", { "allow-migrate": true }),
      constraints: APP.constraints + prefer("app", "n2", 0, `resource-discovery="${discovery}"`),
      properties: { "pause-tolerance": "2s", "stonith-max-attempts": 1_000 },
    });
    site.lead(site.node("n2"));
    site.takesMs = ({ task }) => (task === "migrate_to" ? lastsMs : 30);
    site.modify("constraints", prefer("app", "n2", 1_000));
    site.run(500);
    site.modify("constraints", prefer("app", "n3", 2_000));
    return site;
  }

  function cutAtArrival(site) {
    site.need("the arrival", () => site.on("app").includes("n2"), 20_000, 0.1);
    site.node("n1").powerOff();
  }

  function expectOneCopy(site, host = "n3") {
    expect(site.within(40_000, () => site.on("app").length > 1)).toBe(false);
    expect(site.on("app")).toEqual([host]);
    expect(site.offs).not.toContain("n2");
  }

  test("stops the guest if it is never probed", () => {
    const site = migrating(2_000, "never");
    cutAtArrival(site);
    expectOneCopy(site);
  });

  test("stops the guest if it is never probed, and the plan has changed", () => {
    expectOneCopy(migrating(2_000, "never"));
  });

  test("stops the guest if it is never probed, and joins a new DC", () => {
    const site = migrating(2_000, "never");
    site.need("the arrival", () => site.on("app").includes("n2"), 5_000, 0.1);
    site.world.network.beginOutage(8_000, new Map(site.world.names.map((name) => [name, 0])));
    expectOneCopy(site);
  });

  test("is left alone once the guest has started on the source again", () => {
    const site = migrating(2_000, "never");
    site.modify("constraints", prefer("app", "n3", 0));
    inTurn(site, [
      () => site.run(2_000),
      () => site.meta("app", { "target-role": "Stopped" }),
      () => site.modify("constraints", prefer("app", "n2", "-INFINITY")),
      () => site.meta("app", { "target-role": "Started" }),
    ]);
    const cutAtMs = site.now;
    site.node("n1").powerOff();
    site.run(3_000);
    expect(site.changes(cutAtMs)).toEqual(["start app@n3"]);
  });

  test("keeps the only copy if the source has stopped it first", () => {
    const site = migrating(2_000);
    // A migration that succeeds is completed, and its source stops last
    site.exitCode = ({ task }) => {
      if (task !== "migrate_to") return null;
      site.node("n1").agents.lose("app");
      site.node("n2").agents.active.add("app");
      return 1;
    };
    site.need("the arrival", () => site.on("app").includes("n2"), 5_000, 0.1);
    site.node("n2").services.kill("executor");
    site.run(1_000);
    expect(site.changes(0)).toContain("stop app@n1");
    site.node("n2").services.start("executor");
    // The guest has arrived, and its further migrations fail too
    expectOneCopy(site, "n2");
  });

  test("is probed after a cleanup of the source", () => {
    const site = migrating(2_000);
    site.cleanup("app", "n1");
    cutAtArrival(site);
    expectOneCopy(site);
  });

  test("is probed again if a probe began before the fencing", () => {
    const site = migrating(2_000);
    site.cleanup("app", "n2");
    cutAtArrival(site);
    const isEarly = (call) => isProbe(call) && call.node === "n2" && call.atMs < fencedAtMs;
    let fencedAtMs = Infinity;
    site.takesMs = (call) => (isEarly(call) ? 5_000 : 30);
    site.exitCode = (call) => (isEarly(call) ? 7 : null);
    const { nodes } = site.dc.engine.replica;
    site.need("the fencing", () => nodes.get("n1").condition === "fenced", 20_000, 0.1);
    fencedAtMs = site.now;
    expect(site.calls.some(isEarly)).toBe(true);
    expectOneCopy(site);
  });

  test.each([false, true])(
    "does not leave before the guest arrives (source lost: %s)",
    (isLost) => {
      const site = migrating(4_000);
      site.attribute("n2", "shutdown", "1");
      if (isLost) cutAtArrival(site);
      expectOneCopy(site);
      expect(site.dc.engine.replica.nodes.get("n2").condition).toBe("left");
    },
  );
});

test("a migration is in the log before it begins, also after an adopted probe", () => {
  const site = settled({ ...APP, resources: primitive("app", { "allow-migrate": true }) });
  site.lead(site.node("n1"));
  const recorded = [];
  site.takesMs = (call) => {
    if (call.task === "migrate_to")
      recorded.push(site.dc.engine.replica.decisions.get("app").at(-1).reason.task);
    return slowProbesOn("n3", 3_000)(call);
  };
  inTurn(site, [
    () => site.cleanup("app", "n3"),
    () => site.modify("constraints", prefer("app", "n2", 1_000)),
  ]);
  expect(recorded).toEqual(["Migrate"]);
});

test("a DC that cannot commit its transition begins no migration", () => {
  const site = settled({ ...APP, resources: primitive("app", { "allow-migrate": true }) });
  const n1 = site.node("n1");
  site.lead(n1);
  const { lastChange } = n1.engine.replica;
  site.modify("constraints", prefer("app", "n2", 1_000));
  site.need("the change", () => n1.engine.replica.lastChange !== lastChange, 1_000, 0.1);
  site.split(n1);
  site.run(2_000);
  expect(site.changes(0)).toEqual([]);
});
