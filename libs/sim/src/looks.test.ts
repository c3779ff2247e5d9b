/** The DC looks before it starts, promotes or stops a resource. */
import { isLook } from "@quorate/executor";
import { describe, expect, test } from "vitest";
import {
  beside,
  clone,
  group,
  order,
  prefer,
  primitive,
  promotable,
} from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

const STACK = ["volume", "disk", "db"];

/** The resources run on n1. */
function siteOf(resources, top, options = {}) {
  const constraints = prefer(top, "n1", 50) + prefer(top, "n2", 10) + (options.constraints ?? "");
  const site = new ScriptedSite({ resources, ...options, constraints });
  site.need("db", () => site.on("db").includes("n1"));
  site.run(5_000);
  site.calls.length = 0;
  return site;
}

function moveByHand(site, resources, from, to) {
  for (const resource of resources) {
    if (from !== null) site.node(from).agents.active.delete(resource);
    site.node(to).agents.active.add(resource);
  }
}

function disable(site, id) {
  site.meta(id, { "target-role": "Stopped" });
  site.run(2_000);
  site.calls.length = 0;
}

const enable = (site, id) => site.meta(id, { "target-role": "Started" });
const looksOf = (site) => site.calls.filter(isLook).map((call) => `${call.resource}@${call.node}`);

describe("before a start", () => {
  test("a disabled resource that was started by hand on a spare is adopted", () => {
    const site = siteOf(primitive("db"), "db");
    disable(site, "db");
    moveByHand(site, ["db"], null, "n2");
    enable(site, "db");
    site.run(30_000);
    expect([site.on("db"), site.changes(0)]).toEqual([["n2"], []]);
  });

  test("a start that a client asks for waits for a slow look", () => {
    const site = siteOf(primitive("db"), "db");
    disable(site, "db");
    moveByHand(site, ["db"], null, "n2");
    site.takesMs = ({ node }) => (node === "n2" ? 15_000 : 50);
    enable(site, "db");
    site.run(60_000);
    expect([site.on("db"), site.changes(0)]).toEqual([["n2"], []]);
  });

  test("a group that was moved by hand without a maintenance is adopted", () => {
    const site = siteOf(group("store", ...STACK), "store");
    moveByHand(site, STACK, "n1", "n3");
    site.run(40_000);
    expect(STACK.map((id) => site.on(id))).toEqual([["n3"], ["n3"], ["n3"]]);
    expect(site.changes(0).filter((change) => !/^stop .*@n1/.test(change))).toEqual([]);
  });

  test("a database in maintenance that was moved with its disk is adopted with it", () => {
    const site = siteOf(group("store", "disk", "db"), "store");
    site.meta("db", { maintenance: true });
    site.run(1_000);
    moveByHand(site, ["disk", "db"], "n1", "n2");
    site.run(15_000);
    site.meta("db", { maintenance: false });
    site.run(30_000);
    expect([site.on("disk"), site.on("db")]).toEqual([["n2"], ["n2"]]);
    expect(site.changes(0).filter((change) => !/^stop .*@n1/.test(change))).toEqual([]);
  });

  test("a copy that is started by hand during a long stop is found", () => {
    const site = siteOf(primitive("db"), "db");
    site.takesMs = ({ task }) => (task === "stop" ? 15_000 : 50);
    site.attribute("n1", "standby", "on");
    site.run(2_000);
    moveByHand(site, ["db"], null, "n3");
    site.run(40_000);
    expect([site.on("db"), site.changes(0)]).toEqual([["n3"], ["stop db@n1"]]);
  });

  test("a node that is lost right after a finding is fenced before the start", () => {
    const site = siteOf(primitive("db"), "db");
    disable(site, "db");
    moveByHand(site, ["db"], null, "n2");
    enable(site, "db");
    const probes = () => site.calls.filter((call) => call.node === "n2" && !isLook(call));
    site.need("the probe", () => probes().length > 0, 5_000, 1);
    site.split(site.node("n2"));
    site.need("the start", () => site.changes(0).includes("start db@n1"));
    expect(site.offs).toEqual(["n2"]);
    expect(site.on("db")).not.toContain("n2");
  });

  test("a planned move looks before it stops anything", () => {
    const site = siteOf(primitive("db"), "db");
    site.takesMs = (call) => (isLook(call) ? 5_000 : 50);
    site.attribute("n1", "standby", "on");
    site.run(4_000);
    expect([looksOf(site), site.changes(0)]).toEqual([["db@n3"], []]);
    site.run(3_000);
    expect(site.on("db")).toEqual(["n2"]);
  });

  test.each([
    ["resource-discovery", { constraints: prefer("db", "n3", 0, 'resource-discovery="never"') }],
    ["enable-startup-probes", { properties: { "enable-startup-probes": false } }],
  ])("%s turns it off", (_name, options) => {
    const site = siteOf(primitive("db"), "db", options);
    site.attribute("n1", "standby", "on");
    site.run(4_000);
    expect([looksOf(site), site.on("db")]).toEqual([[], ["n2"]]);
  });

  test("it does not continue through a clone", () => {
    const site = siteOf(primitive("db") + primitive("web") + clone("locks"), "db", {
      constraints: order("locks-clone", "db") + order("locks-clone", "web"),
    });
    site.attribute("n1", "standby", "on");
    site.run(4_000);
    site.calls.length = 0;
    disable(site, "db");
    enable(site, "db");
    site.run(4_000);
    expect(looksOf(site).sort()).toEqual(["db@n1", "db@n3", "locks@n1"]);
  });

  test("another resource for the same unit is no finding", () => {
    const unit = (id) => `<primitive id="${id}" class="systemd" type="nginx"/>`;
    const site = siteOf(unit("db") + unit("twin"), "db", { constraints: prefer("twin", "n3", 50) });
    site.exitCode = ({ task, node }) => (task === "monitor" && node === "n3" ? 0 : null);
    site.attribute("n1", "standby", "on");
    site.run(10_000);
    expect([looksOf(site), site.changes(0)]).toEqual([["db@n3"], ["stop db@n1", "start db@n2"]]);
  });
});

describe("a spare whose looks", () => {
  /** Returns the time from the loss of n1 until the group runs again. */
  function failOver(impair) {
    const site = siteOf(group("store", ...STACK), "store");
    impair(site);
    const lostAtMs = site.now;
    site.node("n1").powerOff();
    site.need("the failover", () => site.on("db").length === 1 && site.on("db")[0] !== "n1");
    const tookMs = site.now - lostAtMs;
    site.run(30_000);
    return { site, tookMs };
  }
  const isOnSpare = (call) => isLook(call) && call.node === "n3";

  test.each([
    ["hang", (site) => (site.takesMs = (call) => (isOnSpare(call) ? 1e9 : 50)), 2_000],
    ...[1, 6].map((rc) => [
      `exit with ${rc}`,
      (site) => (site.exitCode = (call) => (isOnSpare(call) ? rc : null)),
      100,
    ]),
  ])("%s hardly delays a failover, and is left alone", (_name, impair, delayMs) => {
    const { site, tookMs } = failOver(impair);
    expect(tookMs - failOver(() => {}).tookMs).toBeLessThanOrEqual(delayMs);
    expect(looksOf(site)).toEqual(expect.arrayContaining(STACK.map((id) => `${id}@n3`)));
    expect(site.offs).not.toContain("n3");
    expect(site.changes(0)).toEqual(STACK.map((id) => `start ${id}@n2`));
  });

  test("hang may still be the target of that recovery", () => {
    const site = siteOf(primitive("db"), "db");
    site.takesMs = (call) => (isLook(call) ? 1e9 : 50);
    site.exitCode = ({ task, node }) => (task === "start" && node === "n2" ? 1 : null);
    site.node("n1").powerOff();
    site.need("the first start", () => site.changes(0).includes("start db@n2"));
    expect(site.within(2_500, () => site.on("db").includes("n3"))).toBe(true);
  });
});

describe("before a stop", () => {
  test("a disk is not stopped under a database that was started by hand", () => {
    const site = siteOf(group("store", ...STACK), "store");
    disable(site, "db");
    moveByHand(site, ["db"], null, "n1");
    disable(site, "disk");
    site.run(10_000);
    expect(STACK.map((id) => site.on(id))).toEqual([["n1"], [], []]);
  });

  test("a clone's user that was started by hand is stopped first", () => {
    const site = siteOf(primitive("db") + clone("locks"), "db", {
      constraints: order("locks-clone", "db") + beside("db", "locks-clone"),
    });
    disable(site, "db");
    moveByHand(site, ["db"], null, "n2");
    site.attribute("n2", "standby", "on");
    site.run(10_000);
    expect(site.changes(0)).toEqual(["stop db@n2", "stop locks@n2"]);
  });
});

describe("before a change of role", () => {
  function database() {
    const site = new ScriptedSite({ resources: promotable("db") });
    site.need("db", () => site.on("db").length === 3 && site.on("db", "promoted").length === 1);
    site.run(5_000);
    site.calls.length = 0;
    const [primary] = site.on("db", "promoted");
    const [standby, other] = ["n1", "n2", "n3"].filter((node) => node !== primary);
    const promote = (node) => {
      site.node(node).agents.promoted.add("db");
      site.attribute(node, "master-db", "10");
    };
    return { site, primary, standby, other, promote };
  }

  test.each([true, false])("a switchover by hand is adopted (maintenance: %s)", (isMaintained) => {
    const { site, primary, standby, promote } = database();
    if (isMaintained) site.attribute(primary, "maintenance", "true");
    site.run(1_000);
    site.node(primary).agents.promoted.delete("db");
    promote(standby);
    site.attribute(primary, "master-db", "5");
    site.run(40_000);
    expect(site.on("db", "promoted")).toEqual([standby]);
    expect(site.changes(0).filter((change) => !change.endsWith(primary))).toEqual([]);
  });

  test("an unexpected primary beside the chosen one is recovered", () => {
    const { site, primary, standby } = database();
    site.node(standby).agents.promoted.add("db");
    site.attribute(standby, "master-db", "9");
    site.run(40_000);
    expect(site.on("db", "promoted")).toEqual([primary]);
    expect(site.changes(0)).toEqual(["demote", "stop", "start"].map((op) => `${op} db@${standby}`));
  });

  test("a standby that was promoted by hand during a failover stays the only primary", () => {
    const { site, primary, other } = database();
    // Its regular monitor would notice the promotion first
    site.exitCode = (call) =>
      call.node === other && !isLook(call) && call.intervalMs === 11_000 ? 0 : null;
    site.node(primary).powerOff();
    site.node(other).agents.promoted.add("db");
    site.need("a new DC", () => site.dc !== undefined && site.dc.name !== primary);
    site.attribute(other, "master-db", "10");
    const most = () => site.on("db", "promoted").length;
    expect(site.within(20_000, () => most() > 1)).toBe(false);
    expect(site.on("db", "promoted")).toEqual([other]);
  });

  test.each([
    ["db_SYNC_STATE", false],
    ["master-site", true],
  ])("a change of %s during a switchover repeats the looks: %s", (name, isRepeated) => {
    const resources = promotable("db") + primitive("address");
    const constraints = `<rsc_order id="o" first="db-clone" first-action="promote" then="address"
      then-action="start"/><rsc_colocation id="c" rsc="address" with-rsc="db-clone"
      with-rsc-role="Promoted" score="INFINITY"/>`;
    const site = new ScriptedSite({ resources, constraints });
    site.need("the address", () => site.on("address").length === 1);
    site.run(5_000);
    const standby = ["n1", "n2", "n3"].find((node) => !site.on("address").includes(node));
    site.calls.length = 0;
    site.takesMs = ({ task }) => (task === "promote" ? 2_000 : 50);
    const move = `id="move" rsc="db-clone" role="Promoted" node="${standby}" score="INFINITY"`;
    site.modify("constraints", `<constraints><rsc_location ${move}/></constraints>`);
    site.need("the promotion", () => site.calls.some(({ task }) => task === "promote"));
    const count = looksOf(site).length;
    const pair = `<nvpair id="note" name="${name}" value="2"/>`;
    site.modify("crm_config", `<cluster_property_set id="notes">${pair}</cluster_property_set>`);
    site.need("the move", () => site.on("address").includes(standby));
    expect(looksOf(site).length > count).toBe(isRepeated);
  });

  test("a running instance gets its recurring monitor, never a probe", () => {
    const { site, primary } = database();
    site.node(primary).powerOff();
    site.need("the promotion", () =>
      site.changes(0).some((change) => change.startsWith("promote")),
    );
    expect(site.calls.filter(isLook).map(({ intervalMs }) => intervalMs)).toEqual([11_000, 11_000]);
  });
});
