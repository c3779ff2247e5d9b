/** Only requests excuse an outage, and only the work that a service waits for delays its alarm. */
import { expect, test } from "vitest";
import { conditionsOn } from "./checks/conditions.ts";
import { HANG } from "./directed/plug-scenarios.ts";
import { group, order, prefer, primitive } from "./directed/scripted-cib.ts";
import { ScriptedSite, type ScriptedSiteOptions } from "./directed/scripted-site.ts";

const BIG = primitive(
  "big",
  { "target-role": "Stopped" },
  '<op id="big-start" name="start" interval="0" timeout="3600s"/>',
);
const PING_RULE = `<rsc_location id="connected" rsc="app"><rule id="r" score="-INFINITY">
  <expression id="e" attribute="pingd" operation="eq" value="0"/></rule></rsc_location>`;

function started(options: ScriptedSiteOptions): ScriptedSite {
  const site = new ScriptedSite(options);
  site.takesMs = ({ resource, task }) => (resource === "big" && task === "start" ? 200_000 : 50);
  site.need("the probes", () => site.calls.length > 0);
  site.run(5_000);
  return site;
}

/** `big` begins a start that takes minutes. */
function duringSlowStart(resources: string, constraints: string, nodes = 3): ScriptedSite {
  const site = started({ resources: BIG + resources, constraints, nodes });
  site.meta("big", { "target-role": "Started" });
  site.run(2_000);
  return site;
}

function listed(site: ScriptedSite): readonly string[] {
  return conditionsOn(site.dc)
    .flatMap(({ severity, kind, resource }) =>
      resource === null ? [] : `${severity} ${kind} ${resource}`,
    )
    .sort();
}

test("the standby of all nodes excuses an outage, although a witness is not in standby", () => {
  const site = started({ resources: primitive("app"), world: { witnesses: ["n3"] } });
  for (const node of ["n1", "n2"]) site.attribute(node, "standby", "on");
  site.run(20_000);
  expect([site.on("app"), listed(site)]).toEqual([[], []]);
});

test("an unrelated slow start does not hide the outage that a ping rule causes", () => {
  const site = duringSlowStart(primitive("app"), PING_RULE);
  for (const { name } of site.nodes) site.attribute(name, "pingd", "0");
  site.run(15_000);
  expect(listed(site)).toEqual(["critical resource-stopped app", "info recovering big"]);
});

test("an unrelated slow start does not hide a planned start that never begins", () => {
  const site = duringSlowStart(group("web", "app", "ip"), "");
  site.meta("web", { "target-role": "Stopped" });
  site.run(2_000);
  site.modify("constraints", order("ip", "app"));
  site.meta("web", { "target-role": "Started" });
  site.run(15_000);
  expect(listed(site)).toContain("critical resource-stopped web");
});

test("a service that waits for a slow start is recovering until it runs", () => {
  const site = duringSlowStart(primitive("app"), order("big", "app"));
  site.run(150_000);
  expect(listed(site)).toEqual(["info recovering app", "info recovering big"]);
  site.run(50_000);
  expect(listed(site)).toEqual([]);
});

test("so is one that waits for its turn under batch-limit", () => {
  const site = duringSlowStart(primitive("app", { "target-role": "Stopped" }), "");
  const pair = '<nvpair id="limit" name="batch-limit" value="1"/>';
  site.modify("crm_config", `<cluster_property_set id="more">${pair}</cluster_property_set>`);
  site.meta("app", { "target-role": "Started" });
  site.run(40_000);
  expect(listed(site)).toEqual(["info recovering app", "info recovering big"]);
});

test.each(["maintenance", "recovering"])(
  "the time of %s survives the fencing of the DC",
  (kind) => {
    const site = duringSlowStart(
      primitive("app", { maintenance: true }),
      prefer("big", "n1", 50),
      2,
    );
    site.lead(site.node("n2"));
    site.run(70_000);
    const sinceMs = () => conditionsOn(site.dc).find((one) => one.kind === kind).sinceMs;
    const before = sinceMs();
    site.dc.powerOff();
    site.run(90_000);
    expect(sinceMs()).toBe(before);
  },
);

test.each(["migrate_to", "migrate_from"])("a new target during %s raises no alarm", (slow) => {
  const site = started({
    resources: primitive("vm", { "allow-migrate": true }),
    constraints: prefer("vm", "n2", 50) + prefer("vm", "n3", 20),
  });
  site.takesMs = ({ task }) => (task === slow ? 6_000 : 50);
  site.attribute("n2", "standby", "on");
  site.run(3_000);
  site.attribute("n3", "standby", "on");
  site.run(20_000);
  const problems = site.world.recipients.received.flatMap(({ event }) => event.data.problem ?? []);
  expect([site.on("vm"), problems]).toEqual([["n1"], []]);
});

test("no node says OK while the cluster waits long for a member", () => {
  const site = started({ resources: primitive("app"), properties: { "pause-tolerance": "60s" } });
  const [victim, other] = site.nodes.filter((node) => node !== site.dc);
  const warned = () => conditionsOn(other).filter(({ kind }) => kind === "node-unresponsive");
  victim.pause({ ...HANG, lastsMs: 40_000 });
  site.run(10_000);
  expect(warned()).toEqual([]);
  site.run(15_000);
  expect(warned()).toMatchObject([{ severity: "warning", node: victim.name }]);
  site.need("the end of the warning", () => warned().length === 0, 60_000, 1_000);
});
