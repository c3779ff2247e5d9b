/** Tests both rules of the interlock in whole clusters, also before `upgrade finish`. */
import { serializeXml } from "@quorate/cib";
import { FEATURE_LEVEL, LOWEST_LEVEL } from "@quorate/core";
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

const SLOW_START = '<op id="app-s" name="start" interval="0" timeout="60s"/>';
const ON_DISK = order("disk", "app") + beside("app", "disk") + prefer("disk", "n1", 50);

const refusals = (site) =>
  site.dc.engine.refusals.map(
    ({ rule, task, resource, node }) => `${rule} ${task} ${resource}@${node}`,
  );

/** The stop or demotion of `used` fails while `user` runs on its node. */
function keepBusy(site, used, user) {
  site.takesMs = ({ resource, task }) => (resource === user && task !== "monitor" ? 2_000 : 50);
  site.exitCode = ({ resource, task, node }) =>
    resource === used && ["stop", "demote"].includes(task) && site.on(user).includes(node)
      ? 1
      : null;
}

function inTurn(site, ...steps) {
  for (const step of steps) {
    step();
    site.run(8_000);
  }
}

test.each([1, 5, 8])("a cluster of level %i migrates, and then fails over", (foundingLevel) => {
  const site = new ScriptedSite({
    resources: primitive("app"),
    constraints: prefer("app", "n1", 50),
    world: { foundingLevel },
  });
  site.need("app", () => site.on("app").includes("n1"));
  expect(site.dc.engine.replica.featureLevel).toBe(LOWEST_LEVEL);
  site.world.nodes.get("n1").crash();
  site.need("the failover", () => site.on("app").some((node) => node !== "n1"));
});

describe.each([
  ["the previous", LOWEST_LEVEL],
  ["the current", FEATURE_LEVEL],
])("at %s feature level", (_, featureLevel) => {
  function create(options) {
    const site = new ScriptedSite({ ...options, world: { foundingLevel: featureLevel } });
    site.world.power.slowness = ({ action }) => (action === "off" ? 5_000 : 0);
    return site;
  }

  function settled(options) {
    const site = create(options);
    site.need("app", () => site.on("app").length > 0);
    site.run(3_000);
    expect(site.dc.engine.replica.featureLevel).toBe(featureLevel);
    site.calls.length = 0;
    return site;
  }

  test("a stop waits for the fencing of a node on which its user was starting", () => {
    const site = settled({
      resources: primitive("disk") + primitive("app"),
      constraints: order("disk", "app") + prefer("disk", "n1", 500) + prefer("app", "n2", 500),
    });
    inTurn(site, () => site.meta("app", { "target-role": "Stopped" }));
    site.takesMs = ({ task }) => (task === "start" ? 4_000 : 50);
    site.meta("app", { "target-role": "Started" });
    site.run(500);
    site.world.nodes.get("n2").crash();
    site.run(3_000);
    site.meta("disk", { "target-role": "Stopped" });
    site.need("the stop", () => site.on("disk").length === 0);
    expect(site.on("app")).toEqual([]);
  });

  /** app runs on n1, where its agent answers every call with `rc`. It is managed again. */
  function unconfirmed(rc) {
    const site = settled({ resources: primitive("app"), constraints: prefer("app", "n1", 50) });
    inTurn(site, () => site.meta("app", { maintenance: true }));
    site.exitCode = ({ node, resource }) => (node === "n1" && resource === "app" ? rc : null);
    inTurn(
      site,
      () => site.cleanup("app"),
      () => site.meta("app", { maintenance: false }),
    );
    return site;
  }

  test("a probe's error on another node does not let a start skip a fencing", () => {
    const site = create({
      resources: primitive("app", {}, SLOW_START),
      constraints: prefer("app", "n3", 50),
    });
    site.exitCode = ({ node, resource }) => (node === "n1" && resource === "app" ? 2 : null);
    site.takesMs = ({ node, task }) => (node === "n3" && task === "start" ? 40_000 : 50);
    site.need("the start", () => site.changes(0).includes("start app@n3"));
    site.split(site.node("n3"));
    site.need("the failover", () => site.changes(0).includes("start app@n2"));
    expect(site.node("n3").powered).toBe(false);
  });

  test("a former clone waits for the fencing of a node that was starting an instance", () => {
    const site = settled({
      resources: clone("app", { "clone-max": 1 }),
      constraints: prefer("app-clone", "n1", 20) + prefer("app-clone", "n3", 10),
    });
    site.lead(site.node("n1"));
    site.takesMs = () => 500;
    site.meta("app-clone", { "clone-max": 2 });
    site.need("the second start", () => site.changes(0).includes("start app@n3"));
    site.node("n3").services.processOf("executor").hang();
    const xml = serializeXml(site.dc.engine.replica.cib.root)
      .replace(/<clone .*<\/clone>/s, primitive("app"))
      .replaceAll(/<rsc_location [^>]*>/g, "");
    site.send({ kind: "cib", operation: { kind: "replace", section: "all", xml, force: false } });
    site.run(1_000);
    site.modify("constraints", prefer("app", "n2", "INFINITY"));
    site.need("the move", () => site.on("app").includes("n2"));
    expect(site.on("app")).toEqual(["n2"]);
  });

  test.each([2, 5])("a probe that exits with %i is repeated, and ends no running copy", (rc) => {
    const site = unconfirmed(rc);
    expect([site.changes(0), site.offs]).toEqual([[], []]);
    site.lead(site.nodes.find((node) => node !== site.dc));
    site.calls.length = 0;
    site.run(30_000);
    expect(site.calls.length).toBeLessThan(6);
    expect(refusals(site)).toEqual(["unconfirmed monitor app@n1"]);
    site.exitCode = () => null;
    site.need("the monitor", () => site.calls.some(({ intervalMs }) => intervalMs > 0));
    expect([site.changes(0), refusals(site)]).toEqual([[], []]);
  });

  test("the administrator's word ends a holder that no probe can check", () => {
    const site = unconfirmed(5);
    site.node("n1").agents.lose("app");
    expect(site.changes(0)).toEqual([]);
    const confirmation = { resource: "app", node: "n1", deletesHistory: true, confirmsStop: true };
    inTurn(site, () => site.send({ kind: "cleanup", ...confirmation }));
    expect([site.on("app").length, site.offs, refusals(site)]).toEqual([1, [], []]);
    site.lead(site.nodes.find((node) => node !== site.dc));
    expect(site.dc.engine.replica.ledger.holders.get("app")).toHaveLength(1);
  });

  test("an unconfirmed replica delays no failover, and gets no new user", () => {
    const site = settled({
      resources: promotable("db") + primitive("app"),
      constraints:
        order("db-clone", "app") +
        beside("app", "db-clone") +
        prefer("app", "n1", 50) +
        prefer("app", "n3", 20) +
        prefer("db-clone", "n1", 50, 'role="Promoted"'),
    });
    site.exitCode = ({ node, resource }) => (node === "n3" && resource === "db" ? 5 : null);
    inTurn(
      site,
      () => site.cleanup("db"),
      () => site.node("n1").powerOff(),
    );
    site.need(
      "the failover",
      () => site.on("app").length > 0 && site.on("db", "promoted").length > 0,
      20_000,
    );
    expect([site.on("db", "promoted"), site.on("app")]).toEqual([["n2"], ["n2"]]);
    expect(site.changes(0).filter((change) => change.endsWith("n3"))).toEqual([]);
  });

  test("the user of an unconfirmed disk neither moves nor starts", () => {
    const site = settled({
      resources: group("g", "disk", "app"),
      constraints: prefer("g", "n1", 50),
    });
    site.exitCode = (call) => (call.resource === "disk" && call.intervalMs === 0 ? 5 : null);
    inTurn(
      site,
      () => site.cleanup("disk", "n1"),
      () => site.attribute("n1", "standby", "on"),
    );
    expect(site.changes(0)).toEqual([]);
    inTurn(
      site,
      () => site.attribute("n1", "standby", null),
      () => site.meta("app", { "target-role": "Stopped" }),
      () => site.meta("app", { "target-role": "Started" }),
    );
    expect(site.changes(0)).toEqual(["stop app@n1"]);
  });

  test("an unconfirmed copy does not hold the system's shutdown", () => {
    const site = unconfirmed(5);
    site.attribute("n1", "#system-shutdown", "1");
    inTurn(site, () => site.attribute("n1", "shutdown", "1"));
    expect(site.changes(0)).toContain("stop app@n1");
  });

  test("without fencing, a migration from a lost node delays no later start", () => {
    const site = settled({
      resources: primitive("app", { "allow-migrate": true }),
      constraints: prefer("app", "n1", 50),
      properties: { "stonith-enabled": false },
    });
    site.takesMs = ({ task }) => (task === "migrate_to" ? 10_000 : 50);
    inTurn(site, () => site.modify("constraints", prefer("app", "n2", 500)));
    site.node("n1").powerOff();
    site.need("the failover", () => site.on("app").includes("n2"));
    inTurn(
      site,
      () => site.attribute("n2", "standby", "on"),
      () => {},
    );
    expect(site.on("app")).toEqual(["n3"]);
  });

  test("a mount stops before its device restarts for a returning spare", () => {
    const site = settled({
      nodes: 2,
      resources: clone("link") + promotable("db", { notify: true }) + group("g", "fs", "app"),
      constraints:
        order("link-clone", "db-clone") +
        order("db-clone", "g", "promote") +
        beside("g", "db-clone", "Promoted"),
    });
    keepBusy(site, "db", "fs");
    const spare = site.on("app").includes("n1") ? "n2" : "n1";
    inTurn(
      site,
      () => site.attribute(spare, "standby", "on"),
      () => site.attribute(spare, "standby", null),
    );
    site.run(10_000);
    const steps = site.changes(0).map((change) => change.split("@")[0]);
    expect(steps.filter((step) => /fs|mote/.test(step))).toEqual([
      "stop fs",
      "demote db",
      "promote db",
      "start fs",
    ]);
    expect([site.offs, site.on("app")]).toEqual([[], site.on("db", "promoted")]);
  });

  test.each(["standby", "shutdown"])("an unmanaged user holds its disk during %s", (attribute) => {
    const site = settled({ resources: primitive("disk") + primitive("app"), constraints: ON_DISK });
    keepBusy(site, "disk", "app");
    inTurn(
      site,
      () => site.meta("app", { "is-managed": false }),
      () => site.attribute("n1", attribute, "1"),
    );
    expect([site.changes(0), site.offs]).toEqual([[], []]);
    expect(refusals(site)).toEqual(["users stop disk@n1"]);
    inTurn(site, () => site.meta("app", { "is-managed": true }));
    expect(site.changes(0).slice(0, 2)).toEqual(["stop app@n1", "stop disk@n1"]);
    expect([site.on("app").length, site.offs, refusals(site)]).toEqual([1, [], []]);
  });

  test.each([
    {
      name: "must avoid",
      other: primitive("other"),
      home: "n2",
      constraints:
        '<rsc_colocation id="apart" rsc="disk" with-rsc="other" score="-INFINITY"/>' +
        prefer("other", "n2", 50) +
        prefer("other", "n3", "-INFINITY"),
    },
    {
      name: "must follow",
      other: clone("other", { "clone-max": 1 }),
      home: "n1",
      constraints: beside("other-clone", "disk"),
    },
  ])(
    "a resource that $name a held disk stays on its node in standby",
    ({ other, home, constraints }) => {
      const site = settled({
        resources: primitive("disk") + primitive("app") + other,
        constraints:
          order("disk", "app") + prefer("disk", "n1", 50) + prefer("app", "n1", 50) + constraints,
      });
      inTurn(
        site,
        () => site.meta("app", { "is-managed": false }),
        () => site.attribute(home, "standby", "on"),
      );
      expect([site.on("disk"), site.on("other")]).toEqual([["n1"], [home]]);
    },
  );

  test("an unmanaged user that was stopped by hand holds nothing", () => {
    const site = settled({ resources: primitive("disk") + primitive("app"), constraints: ON_DISK });
    inTurn(site, () => site.meta("app", { "is-managed": false }));
    site.node("n1").agents.lose("app");
    site.run(11_000);
    inTurn(site, () => site.attribute("n1", "standby", "on"));
    expect(site.changes(0)).toContain("stop disk@n1");
  });

  test("a blocked user holds the promotion of its device", () => {
    const monitor = '<op id="app-m" name="monitor" interval="5s" on-fail="block"/>';
    const site = settled({
      resources: promotable("db") + `<group id="g">${primitive("app", {}, monitor)}</group>`,
      constraints: order("db-clone", "g", "promote") + beside("g", "db-clone", "Promoted"),
    });
    const [home] = site.on("app");
    site.exitCode = ({ resource, intervalMs }) => (resource === "app" && intervalMs > 0 ? 1 : null);
    site.run(6_000);
    inTurn(site, () => site.attribute(home, "standby", "on"));
    expect(site.changes(0)).toEqual([]);
  });

  test.each(["migrate_to app@n1", "migrate_from app@n2"])(
    "storage that restarts during %s stops its guest first",
    (step) => {
      const site = settled({
        resources: clone("disk") + primitive("app", { "allow-migrate": true }),
        constraints:
          order("disk-clone", "app") + beside("app", "disk-clone") + prefer("app", "n1", 50),
      });
      keepBusy(site, "disk", "app");
      site.modify("constraints", prefer("app", "n2", 500));
      site.need("the migration", () => site.changes(0).includes(step));
      inTurn(site, () =>
        site.modify("resources", pairs("instance_attributes", "disk-p", { size: 1 })),
      );
      // The migration is completed first
      site.run(4_000);
      expect([site.offs, site.on("app")]).toEqual([[], ["n2"]]);
    },
  );

  test("an instance that its demotion found stopped does not delay the next promotion", () => {
    const site = settled({ resources: promotable("app") });
    const [home] = site.on("app", "promoted");
    site.node(home).agents.lose("app");
    inTurn(site, () => site.attribute(home, "shutdown", "1"));
    expect(site.on("app", "promoted")).toHaveLength(1);
  });
});

test("a start that is in progress at `upgrade finish` stays a holder", () => {
  const site = new ScriptedSite({
    resources: primitive("app", {}, SLOW_START),
    constraints: prefer("app", "n3", 50),
    world: { foundingLevel: LOWEST_LEVEL },
  });
  site.takesMs = ({ task }) => (task === "start" ? 20_000 : 50);
  site.need("the start", () => site.changes(0).includes("start app@n3"));
  inTurn(site, () => site.send({ kind: "featureLevel", level: FEATURE_LEVEL }));
  const { featureLevel, ledger } = site.dc.engine.replica;
  expect([featureLevel, ledger.covered.size]).toEqual([FEATURE_LEVEL, 3]);
  expect(ledger.holders.get("app")).toMatchObject([{ node: "n3", grant: expect.any(String) }]);
  site.run(20_000);
  expect(site.changes(0)).toEqual(["start app@n3"]);
});

test("an alternative whose failed start is ignored lets the other one stop", () => {
  const start = '<op id="a-s" name="start" interval="0" on-fail="ignore"/>';
  const site = new ScriptedSite({
    resources:
      primitive("a", { "target-role": "Stopped" }, start) +
      ["b", "app"].map((id) => primitive(id)).join(""),
    constraints: `${prefer("a", "n1", 50)}${prefer("b", "n2", 50)}${prefer("app", "n2", 50)}
      <rsc_order id="any"><resource_set id="firsts" sequential="false" require-all="false">
        <resource_ref id="a"/><resource_ref id="b"/></resource_set>
      <resource_set id="last"><resource_ref id="app"/></resource_set></rsc_order>`,
  });
  site.exitCode = ({ resource, task }) => (resource === "a" && task === "start" ? 1 : null);
  site.run(15_000);
  inTurn(
    site,
    () => site.meta("a", { "target-role": "Started" }),
    () => site.meta("b", { "target-role": "Stopped" }),
  );
  expect(refusals(site)).toEqual([]);
  expect(site.changes(0).at(-1)).toBe("stop b@n2");
});
