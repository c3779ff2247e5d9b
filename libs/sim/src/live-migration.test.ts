/** A healthy guest is not restarted for a changed wish, a failed migration, or one by hand. */
import { leasedConstraint, serializeXml } from "@quorate/cib";
import { describe, expect, test } from "vitest";
import { conditionsOn } from "./checks/conditions.ts";
import { beside, clone, order, prefer, primitive } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

const SETTLED_MS = 20_000;

function guest(id: string, more = ""): string {
  const operations = `<op id="${id}-m" name="monitor" interval="10s"/>
    <op id="${id}-t" name="migrate_to" interval="0" timeout="120s" ${more}/>`;
  return primitive(id, { "allow-migrate": true }, operations);
}

function hosts({ resources = guest("vm"), constraints = "", ...rest } = {}): ScriptedSite {
  constraints += prefer("vm", "n1", 1_000) + prefer("vm", "n2", 10);
  const site = new ScriptedSite({ resources, constraints, ...rest });
  site.run(SETTLED_MS);
  expect(site.on("vm")).toEqual(["n1"]);
  site.calls.length = 0;
  return site;
}

const migration = (from: string, to: string): string[] => [
  `migrate_to vm@${from}`,
  `migrate_from vm@${to}`,
  `stop vm@${from}`,
];
const moveToN2 = (site: ScriptedSite): void =>
  site.modify("constraints", prefer("vm", "n2", 5_000));
const failMigrations = (site: ScriptedSite, ...targets: string[]): void => {
  site.exitCode = ({ task, meta }) =>
    task === "migrate_to" && targets.includes(meta["migrate_target"]!) ? 1 : null;
};
const lastCall = (site: ScriptedSite) => site.calls.findLast(({ resource }) => resource === "vm")!;

test("a guest does not migrate to a rebooted host before its storage has started again", () => {
  const site = hosts({
    resources: clone("fs") + guest("vm"),
    constraints: order("fs-clone", "vm") + beside("vm", "fs-clone"),
    properties: { "pause-tolerance": "60s" },
  });
  site.lead(site.node("n1"));
  site.node("n2").powerOff();
  site.run(1_000);
  moveToN2(site);
  site.run(1_000);
  site.node("n2").powerOn();
  site.node("n2").services.kill("executor");
  site.run(2_000);
  site.node("n2").services.start("executor");
  site.run(20_000);
  expect(site.changes(0)).toEqual(["start fs@n2", ...migration("n1", "n2")]);
  expect(site.dc.engine.replica.outbox.map(({ type }) => type)).not.toContain("node.resumed");
});

test.each(["n1", "n2", "n3"])("a guest that has crashed on %s restarts there", (node) => {
  const site = new ScriptedSite({ resources: guest("vm"), constraints: prefer("vm", node, 50) });
  site.need("the guest", () => site.on("vm").length > 0);
  site.modify("constraints", prefer("vm", node, 0));
  site.run(15_000);
  site.node(node).agents.lose("vm");
  const crashedMs = site.now;
  site.run(40_000);
  expect(site.changes(crashedMs)).toEqual([`stop vm@${node}`, `start vm@${node}`]);
});

test("a guest that has crashed, and is disabled, draws nothing back to its node", () => {
  const site = new ScriptedSite({
    resources: primitive("fs") + guest("vm"),
    constraints: beside("vm", "fs") + prefer("fs", "n1", 10),
  });
  site.run(SETTLED_MS);
  site.takesMs = ({ task }) => (task === "stop" ? 3_000 : 50);
  site.node("n1").agents.lose("vm");
  site.need("the stop", () => site.changes(0).includes("stop vm@n1"));
  site.meta("vm", { "target-role": "Stopped" });
  for (const value of ["on", null]) {
    site.attribute("n1", "standby", value);
    site.run(SETTLED_MS);
  }
  expect(site.on("fs")).toEqual(["n2"]);
});

test("a guest that starts elsewhere after a crash and a cleanup is not restarted", () => {
  const site = hosts();
  site.takesMs = ({ task }) => (task === "start" ? 12_000 : 50);
  site.exitCode = ({ task, node }) => (task === "migrate_to" && node === "n1" ? 1 : null);
  moveToN2(site);
  site.run(5_000);
  site.node("n1").agents.lose("vm");
  const crashedMs = site.now;
  site.cleanup("vm");
  site.run(40_000);
  expect(site.changes(crashedMs)).toEqual(["start vm@n2"]);
});

describe("a migration that has begun", () => {
  test.each(migration("n1", "n2"))("is completed if the standby ends during %s", (step) => {
    const site = hosts();
    site.takesMs = ({ task }) => (task === "monitor" ? 50 : 2_000);
    site.attribute("n1", "standby", "on");
    site.need(step, () => site.changes(0).includes(step));
    site.attribute("n1", "standby", null);
    site.run(20_000);
    expect(site.changes(0)).toEqual([...migration("n1", "n2"), ...migration("n2", "n1")]);
  });

  test("does not delay the recovery of a guest on the same storage", () => {
    const uses = (id: string): string => order("fs-clone", id) + beside(id, "fs-clone");
    const site = hosts({
      resources: clone("fs") + guest("vm") + guest("other"),
      constraints: uses("vm") + uses("other") + prefer("other", "n3", 100),
    });
    site.takesMs = ({ task }) => (task === "migrate_to" ? 60_000 : 50);
    moveToN2(site);
    site.run(1_000);
    site.modify("constraints", prefer("vm", "n2", 10));
    site.node("n3").agents.lose("other");
    site.run(15_000);
    expect(site.changes(0)).toEqual(["migrate_to vm@n1", "stop other@n3", "start other@n3"]);
  });

  test("ends with a start if the wish is withdrawn, and the target reboots with the guest", () => {
    const site = hosts();
    site.takesMs = ({ task }) => (task === "migrate_from" ? 8_000 : 50);
    moveToN2(site);
    site.run(1_000);
    site.modify("constraints", prefer("vm", "n2", 10));
    site.run(1_000);
    site.node("n2").powerOff();
    site.node("n2").powerOn();
    site.run(15_000);
    expect(site.on("vm")).toEqual(["n1"]);
  });

  test("leaves the guest on its target if the source is lost after migrate_to", () => {
    const site = hosts();
    site.takesMs = ({ task }) => (task === "migrate_from" ? 8_000 : 50);
    moveToN2(site);
    site.run(1_000);
    site.node("n1").powerOff();
    site.run(30_000);
    expect([site.on("vm"), site.changes(0)]).toEqual([["n2"], migration("n1", "n2").slice(0, 2)]);
  });
});

describe("after a failed migrate_to", () => {
  test("the guest stays on its source, monitored, and the pauses double", () => {
    const site = hosts();
    failMigrations(site, "n2");
    moveToN2(site);
    site.run(30_000);
    expect(site.changes(0)).toEqual(["migrate_to vm@n1", "stop vm@n2"]);
    expect(lastCall(site)).toMatchObject({ intervalMs: 10_000, meta: { sole_copy: "true" } });
    site.run(200_000);
    const times = site.calls.filter(({ task }) => task === "migrate_to").map(({ atMs }) => atMs);
    expect(times.map((atMs) => Math.round((atMs - times[0]!) / 60_000))).toEqual([0, 1, 3]);
    failMigrations(site);
    const cleanedMs = site.now;
    site.cleanup("vm");
    site.run(5_000);
    expect(site.changes(cleanedMs)).toEqual(migration("n1", "n2"));
  });

  test("a guest that has arrived stays on its target", () => {
    const site = hosts();
    site.exitCode = ({ task }) => {
      if (task !== "migrate_to") return null;
      site.node("n1").agents.lose("vm");
      site.node("n2").agents.active.add("vm");
      return 1;
    };
    moveToN2(site);
    site.run(20_000);
    expect(site.changes(0)).toEqual(["migrate_to vm@n1", "stop vm@n1"]);
    expect(lastCall(site)).toMatchObject({ node: "n2", intervalMs: 10_000 });
  });

  test("a guest on both ends is stopped on both, and no monitor calls it the sole copy", () => {
    const site = hosts();
    failMigrations(site, "n2");
    site.node("n2").agents.active.add("vm");
    moveToN2(site);
    site.run(20_000);
    expect(site.changes(0).slice(1).toSorted()).toEqual([
      "start vm@n2",
      "stop vm@n1",
      "stop vm@n2",
    ]);
    expect(site.calls.filter(({ meta }) => "sole_copy" in meta)).toEqual([]);
  });

  test("another target is tried for a source in standby", () => {
    const site = hosts();
    failMigrations(site, "n2");
    site.attribute("n1", "standby", "on");
    site.run(20_000);
    expect(site.changes(0).slice(2)).toEqual(migration("n1", "n3"));
  });

  test("without one, the guest and its storage stay there, with a condition", () => {
    const site = hosts({
      resources: clone("fs") + guest("vm"),
      constraints: order("fs-clone", "vm") + beside("vm", "fs-clone"),
    });
    failMigrations(site, "n2", "n3");
    site.attribute("n1", "standby", "on");
    site.run(40_000);
    expect(site.changes(0).filter((one) => /^stop.*n1/.test(one))).toEqual([]);
    expect(conditionsOn(site.dc!).map(({ summary }) => summary)).toContainEqual(
      expect.stringContaining("vm still runs on n1: its migration to n3 has failed"),
    );
  });

  test.each([
    ["leaves", (site) => site.attribute("n1", "shutdown", "1")],
    ["bans it", (site) => site.modify("constraints", prefer("vm", "n1", "-INFINITY"))],
  ])("the guest is stopped and started if its source %s", (_, evict) => {
    const site = hosts();
    failMigrations(site, "n2", "n3");
    evict(site);
    site.run(20_000);
    expect([site.changes(0).slice(-2), site.offs]).toEqual([["stop vm@n1", "start vm@n2"], []]);
  });

  test("a waiting move without a target leaves the guest where it is", () => {
    const site = hosts();
    failMigrations(site, "n2", "n3");
    const move = { kind: "ban", resource: "vm", node: "n1", role: "Started" } as const;
    site.modify(
      "constraints",
      serializeXml(leasedConstraint(move, site.dc!.time().wallMs + 60_000)),
    );
    site.run(10_000);
    // The probes clean up both targets, in any order
    const changes = new Set(["migrate_to vm@n1", "stop vm@n2", "stop vm@n3"]);
    expect([site.on("vm"), new Set(site.changes(0))]).toEqual([["n1"], changes]);
  });

  test("a lost target is fenced before the guest counts as the sole copy", () => {
    const site = hosts();
    site.takesMs = ({ task }) => (task === "migrate_to" ? 300 : 50);
    moveToN2(site);
    site.need("the migration", () => site.changes(0).length > 0);
    site.node("n2").powerOff();
    site.need("the monitor", () => "sole_copy" in lastCall(site).meta);
    expect([site.offs, site.changes(0)]).toEqual([["n2"], ["migrate_to vm@n1"]]);
  });

  test("on-fail=fence still fences the source", () => {
    const site = hosts({ resources: guest("vm", 'on-fail="fence"') });
    failMigrations(site, "n2");
    moveToN2(site);
    site.run(20_000);
    expect(site.offs).toEqual(["n1"]);
  });
});

describe("a guest that its monitor has missed", () => {
  test("is adopted where someone has migrated it", () => {
    const site = hosts({ defaults: { "resource-stickiness": 2_000 } });
    site.node("n1").agents.lose("vm");
    site.node("n3").agents.active.add("vm");
    site.run(20_000);
    expect([site.on("vm"), site.changes(0)]).toEqual([["n3"], ["stop vm@n1"]]);
  });

  test("is not restarted by a node without quorum, unlike another resource", () => {
    const site = hosts({
      resources: guest("vm") + primitive("app"),
      constraints: prefer("app", "n1", 100),
      nodes: 2,
    });
    for (const device of ["bmc-n1", "bmc-n2"]) site.world.power.fail(device, "login");
    site.split(site.node("n1"));
    site.run(30_000);
    for (const id of ["vm", "app"]) site.node("n1").agents.lose(id);
    site.run(30_000);
    expect(site.changes(0)).toEqual(["stop app@n1", "start app@n1"]);
  });

  test("gets no other host fenced whose probe and stop fail", () => {
    const site = hosts();
    site.exitCode = ({ resource, node }) => (resource === "vm" && node === "n2" ? 1 : null);
    site.node("n1").agents.lose("vm");
    site.run(30_000);
    expect([site.offs, site.changes(0)]).toEqual([[], ["stop vm@n1", "stop vm@n2"]]);
  });
});

test("a system's shutdown stops in time the guests that have not migrated", () => {
  const others = ["a", "b", "c", "d", "e", "f", "g"];
  const site = hosts({
    resources: ["vm", ...others].map((id) => guest(id)).join(""),
    constraints: others.map((id) => prefer(id, "n1", 100)).join(""),
    properties: { "migration-limit": 1 },
  });
  site.takesMs = ({ task }) => (task === "migrate_to" ? 110_000 : 50);
  const since = String(Math.floor(site.node("n1").time().wallMs / 1_000));
  for (const name of ["#system-shutdown", "shutdown"]) site.attribute("n1", name, since);
  site.run(540_000);
  const count = (task: string): number => site.calls.filter((one) => one.task === task).length;
  expect([count("migrate_from"), count("start")]).toEqual([4, 4]);
  expect(site.dc!.engine!.replica.nodes.get("n1")!.condition).toBe("left");
});

test.each([
  [3, ["start fs@n2", ...migration("n1", "n2"), "stop fs@n1"]],
  [2, ["stop vm@n1", "stop fs@n1", "start fs@n2", "start vm@n2"]],
])("a guest follows its storage to a returning host, with clone-max=%i", (most, expected) => {
  const site = hosts({
    resources: clone("fs", { "clone-max": most }) + guest("vm"),
    constraints:
      order("fs-clone", "vm") + beside("vm", "fs-clone") + prefer("vm", "n3", "-INFINITY"),
  });
  site.attribute("n2", "standby", "on");
  site.run(5_000);
  const changedMs = site.now;
  site.attribute("n2", "standby", null);
  site.attribute("n1", "standby", "on");
  site.run(10_000);
  expect(site.changes(changedMs)).toEqual(expected);
});

test.each([3, 2])("a third node's standby completes beside a move, with clone-max=%i", (most) => {
  const site = hosts({
    resources: clone("fs", { "clone-max": most }) + guest("vm"),
    constraints: order("fs-clone", "vm") + beside("vm", "fs-clone"),
  });
  site.attribute("n2", "standby", "on");
  site.run(5_000);
  const changedMs = site.now;
  site.attribute("n2", "standby", null);
  site.attribute("n3", "standby", "on");
  moveToN2(site);
  site.run(10_000);
  expect([site.on("vm"), site.on("fs")]).toEqual([["n2"], ["n1", "n2"]]);
  if (most === 3) expect(site.changes(changedMs)).not.toContain("start vm@n2");
});

describe("beside other resources and settings", () => {
  const uses = (id: string, provider: string): string => order(provider, id) + beside(id, provider);
  const ON_STORAGE = { resources: clone("fs") + guest("vm"), constraints: uses("vm", "fs-clone") };
  const starts = (site: ScriptedSite) => site.changes(0).filter((one) => one.startsWith("start"));

  function failToEmpty(site: ScriptedSite): void {
    failMigrations(site, "n2", "n3");
    site.attribute("n1", "standby", "on");
    site.run(5_000);
  }

  test.each([
    ["a group of guests", { resources: `<group id="g">${guest("vm")}${guest("b")}</group>` }],
    ["multiple-active=block", { defaults: { "multiple-active": "block" } }],
  ])("a changed wish restarts nothing with %s", (_, options) => {
    const site = hosts(options);
    site.takesMs = ({ task }) => (task === "migrate_to" ? 3_000 : 50);
    site.attribute("n1", "standby", "on");
    site.run(1_000);
    site.attribute("n1", "standby", null);
    site.run(20_000);
    expect([starts(site), site.on("vm")]).toEqual([[], ["n1"]]);
  });

  test.each([1, 5, 6])("a target whose probe exits with %i costs no restart", (rc) => {
    const site = hosts();
    site.exitCode = ({ task, resource, node }) => {
      if (task === "migrate_to") return 1;
      return resource === "vm" && node === "n2" && task === "monitor" ? rc : null;
    };
    moveToN2(site);
    site.run(4_000);
    expect(site.dc!.engine!.replica.transition).toBeLessThan(15);
    expect(site.changes(0)).not.toContain("stop vm@n1");
  });

  test("a migration by hand gives no second copy under on-fail=fence", () => {
    const site = hosts({ resources: guest("vm").replace('"10s"', '"10s" on-fail="fence"') });
    site.node("n1").agents.lose("vm");
    site.node("n3").agents.active.add("vm");
    site.run(25_000);
    expect([site.offs, starts(site)]).toEqual([["n1"], []]);
  });

  test("a guest does not stay on storage that has failed", () => {
    const site = hosts(ON_STORAGE);
    failToEmpty(site);
    site.node("n1").agents.lose("fs");
    site.run(15_000);
    expect(site.on("vm")).toEqual(["n2"]);
  });

  test("a guest does not stay where its dependent cannot start", () => {
    const site = hosts({
      resources: guest("vm") + primitive("app"),
      constraints: uses("app", "vm"),
    });
    failToEmpty(site);
    expect(site.on("app")).toEqual(["n2"]);
  });

  test("a parameter that changes during the migration takes effect after it", () => {
    const site = hosts();
    site.takesMs = ({ task }) => (task === "migrate_to" ? 3_000 : 50);
    moveToN2(site);
    site.run(1_000);
    site.modify("resources", guest("vm").replace('value="0"', 'value="1"'));
    site.run(10_000);
    expect(site.changes(0)).toEqual([...migration("n1", "n2"), "stop vm@n2", "start vm@n2"]);
  });

  test("a guest follows its storage at a system's shutdown", () => {
    const site = hosts({ ...ON_STORAGE, nodes: 2 });
    site.attribute("n2", "standby", "on");
    site.run(5_000);
    site.attribute("n2", "standby", null);
    for (const name of ["#system-shutdown", "shutdown"]) site.attribute("n1", name, "1");
    site.run(10_000);
    expect([starts(site), site.on("vm"), site.on("fs")]).toEqual([["start fs@n2"], ["n2"], ["n2"]]);
  });
});

describe("a guest in a group", () => {
  const grouped = `<group id="g">${guest("vm")}</group>`;

  test("migrates after its storage has started on the target", () => {
    const site = hosts({
      resources: clone("fs") + grouped,
      constraints: order("fs-clone", "g") + beside("g", "fs-clone"),
    });
    site.attribute("n2", "standby", "on");
    moveToN2(site);
    site.run(SETTLED_MS);
    site.calls.length = 0;
    site.takesMs = ({ resource, task }) => (resource === "fs" && task === "start" ? 5_000 : 50);
    site.attribute("n2", "standby", null);
    site.run(3_000);
    expect(site.changes(0)).toEqual(["start fs@n2"]);
    site.run(SETTLED_MS);
    expect(site.changes(0)).toEqual(["start fs@n2", ...migration("n1", "n2")]);
  });

  test("migrates if its target leaves standby just as its source enters it", () => {
    const site = hosts({
      resources: clone("fs") + grouped,
      constraints: order("fs-clone", "g") + beside("g", "fs-clone"),
    });
    site.attribute("n2", "standby", "on");
    site.run(SETTLED_MS);
    site.calls.length = 0;
    site.attribute("n2", "standby", null);
    site.attribute("n1", "standby", "on");
    site.run(SETTLED_MS);
    expect(site.changes(0)).toEqual(["start fs@n2", ...migration("n1", "n2"), "stop fs@n1"]);
  });

  test.each([
    { name: "a guest that migrates too", first: guest("a"), constraints: order("a", "g") },
    {
      name: "a guest on the same storage",
      first: clone("fs") + guest("a"),
      constraints: [
        order("a", "g"),
        prefer("a", "n2", 10),
        ...["a", "g"].map((user) => order("fs-clone", user) + beside(user, "fs-clone")),
      ].join(""),
    },
    {
      name: "two resources, of which one is enough",
      first: primitive("a") + primitive("b"),
      constraints: `${prefer("b", "n3", 100)}<rsc_order id="any">
        <resource_set id="firsts" sequential="false" require-all="false">
          <resource_ref id="a"/><resource_ref id="b"/></resource_set>
        <resource_set id="last"><resource_ref id="g"/></resource_set></rsc_order>`,
    },
  ])("migrates if it is only ordered after $name", ({ first, constraints }) => {
    const site = hosts({
      resources: first + grouped,
      constraints: constraints + prefer("a", "n1", 100),
    });
    site.attribute("n1", "standby", "on");
    site.run(SETTLED_MS);
    expect(site.changes(0).filter((one) => one.includes(" vm@"))).toEqual(migration("n1", "n2"));
  });

  test("arrives after another guest with which it is colocated", () => {
    const site = hosts({
      resources: `<group id="first">${guest("a")}</group>${grouped}`,
      constraints: order("first", "g") + beside("g", "first") + prefer("first", "n1", 100),
    });
    site.attribute("n1", "standby", "on");
    site.run(SETTLED_MS);
    expect(site.changes(0).filter((one) => !one.startsWith("stop "))).toEqual([
      "migrate_to a@n1",
      "migrate_from a@n2",
      "migrate_to vm@n1",
      "migrate_from vm@n2",
    ]);
  });

  test("is stopped and started if its storage must move with it", () => {
    const site = hosts({
      resources: primitive("fs") + grouped,
      constraints: order("fs", "g") + beside("g", "fs") + prefer("fs", "n1", 1),
    });
    site.attribute("n1", "standby", "on");
    site.run(SETTLED_MS);
    expect(site.changes(0)).toEqual(["stop vm@n1", "stop fs@n1", "start fs@n2", "start vm@n2"]);
  });
});
