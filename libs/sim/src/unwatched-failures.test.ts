/** The monitor of an unmanaged resource fails while an administrator works on it. */
import { transientAttribute } from "@quorate/replica";
import { expect, test } from "vitest";
import { prefer, primitive, promotable } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

const monitor = (onFail) => `<op id="m" name="monitor" interval="10s" on-fail="${onFail}"/>`;

function running(onFail, meta = {}) {
  const site = new ScriptedSite({
    resources: primitive("disk", meta, monitor(onFail)),
    constraints: prefer("disk", "n1", 50),
  });
  site.need("disk", () => site.on("disk").includes("n1"));
  site.lead(site.node("n2"));
  return site;
}

function failCount({ dc }, name = "disk#monitor_10000") {
  return transientAttribute(dc.engine.replica.cib, "n1", `fail-count-${name}`);
}

function stopUnmanaged(site) {
  site.meta("disk", { "is-managed": false });
  site.run(1_000);
  site.node("n1").agents.lose("disk");
  site.run(11_000);
  site.calls.length = 0;
}

function manage(site) {
  site.meta("disk", { "is-managed": true });
  site.run(15_000);
}

test.each([
  { onFail: "fence", waitMs: 11_000 },
  { onFail: "fence", waitMs: 0 },
  { onFail: "stop", waitMs: 11_000 },
  { onFail: "restart", waitMs: 11_000 },
  { onFail: "restart", waitMs: 0 },
])("on-fail=$onFail: a start by hand $waitMs ms before the end ends the failure", (given) => {
  const site = running(given.onFail, { "migration-threshold": 1 });
  stopUnmanaged(site);
  site.node("n1").agents.active.add("disk");
  site.run(given.waitMs);
  manage(site);
  expect([site.offs, site.changes(0), failCount(site)]).toEqual([[], [], null]);

  site.dc.onInput({ kind: "resign" });
  site.run(15_000);
  expect([site.offs, site.changes(0), failCount(site)]).toEqual([[], [], null]);

  site.node("n1").agents.lose("disk");
  site.run(15_000);
  expect(site.on("disk")).not.toContain("n1");
});

test("the failure ends although the DC changes during the probe", () => {
  const site = running("fence");
  stopUnmanaged(site);
  site.node("n1").agents.active.add("disk");
  site.run(11_000);
  site.takesMs = ({ node, intervalMs }) => (node === "n1" && intervalMs === 0 ? 2_000 : 50);
  site.meta("disk", { "is-managed": true });
  site.run(1_900);
  site.node("n2").powerOff();
  site.run(30_000);
  expect([site.offs, site.changes(0), failCount(site)]).toEqual([["n2"], [], null]);
});

test("a primary keeps its role", () => {
  const site = new ScriptedSite({
    resources: promotable("db").replace('role="Promoted"', 'role="Promoted" on-fail="fence"'),
    constraints: prefer("db-clone", "n1", 50, 'role="Promoted"'),
  });
  site.need("db", () => site.on("db", "promoted").includes("n1"));
  site.run(2_000);
  site.meta("db-clone", { "is-managed": false });
  site.run(1_000);
  const { active, promoted } = site.node("n1").agents;
  for (const set of [active, promoted]) set.delete("db");
  site.run(11_000);
  for (const set of [active, promoted]) set.add("db");
  site.run(11_000);
  site.calls.length = 0;
  site.meta("db-clone", { "is-managed": true });
  site.run(15_000);
  expect([site.offs, site.changes(0), failCount(site, "db#monitor_10000")]).toEqual([[], [], null]);
});

test("a resource that is still down has its on-fail applied", () => {
  const site = running("fence");
  stopUnmanaged(site);
  manage(site);
  expect(site.offs).toEqual(["n1"]);
});

test("a failure that was recovered before the period keeps its count", () => {
  const site = running("restart");
  site.node("n1").agents.lose("disk");
  site.need("the restart", () => site.on("disk").length > 0);
  site.run(1_000);
  site.meta("disk", { "is-managed": false });
  site.run(2_000);
  manage(site);
  expect(failCount(site)).toBe("1");
});
