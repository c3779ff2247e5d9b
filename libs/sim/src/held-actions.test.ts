/** A refusal that lasts is one condition on every node, and its remedy ends it. */
import { isFault, isHold } from "@quorate/health";
import { explainWithHolds, schedulerInput } from "@quorate/policy-engine";
import { expect, test } from "vitest";
import { conditionsOn } from "./checks/conditions.ts";
import { beside, order, prefer, primitive } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

function database(): ScriptedSite {
  const site = new ScriptedSite({
    resources: primitive("disk") + primitive("db"),
    constraints: order("disk", "db") + beside("db", "disk") + prefer("disk", "n2", 1_000),
  });
  site.need("the database", () => site.on("db").includes("n2"));
  site.lead(site.node("n1"));
  site.run(20_000);
  return site;
}

function why(site: ScriptedSite, resource: string): string {
  const node = site.node("n3");
  const cib = schedulerInput(node.engine!.replica);
  const explained = explainWithHolds(cib, node.time().wallMs, { resource, node: null });
  return explained.ok ? explained.value.lines.join("\n") : explained.error;
}

function expectFaults(site: ScriptedSite, ...faults: string[]): void {
  for (const node of site.nodes) {
    const found = conditionsOn(node).filter(isFault);
    expect(found.map((one) => `${one.severity} ${one.kind} ${one.resource}`)).toEqual(faults);
  }
}

test.each([
  ["is-managed", false, "quorate resource manage db"],
  ["maintenance", true, "quorate resource set-meta db maintenance false"],
])("a stop under a user with %s=%s is a warning", (name, value, command) => {
  const site = database();
  site.meta("db", { [name]: value });
  site.attribute("n2", "standby", "on");
  site.run(30_000);
  expectFaults(site, "warning action-held disk");
  expect(conditionsOn(site.node("n3")).find(isHold)?.command).toBe(command);
  site.meta("db", { [name]: !value });
  site.run(3_000);
  expectFaults(site);
});

test("a stop under a blocked user asks for its cleanup", () => {
  const site = database();
  const stop = '<op id="db-stop" name="stop" interval="0" on-fail="block"/>';
  site.modify("resources", `<primitive id="db"><operations>${stop}</operations></primitive>`);
  site.run(3_000);
  site.exitCode = ({ resource, task }) => (resource === "db" && task === "stop" ? 1 : null);
  site.attribute("n2", "standby", "on");
  site.run(30_000);
  expect([site.on("disk"), site.offs]).toEqual([["n2"], []]);
  expect(why(site, "disk")).toContain("quorate resource cleanup db");
  site.exitCode = () => null;
  site.cleanup("db");
  site.run(20_000);
  expectFaults(site);
});

test("a held recovery is critical", () => {
  const site = database();
  site.meta("db", { "is-managed": false });
  site.exitCode = ({ resource, task }) => (resource === "disk" && task === "monitor" ? 1 : null);
  site.run(60_000);
  expectFaults(site, "critical action-held disk");
});

test("an unconfirmed copy is critical under every DC, until it is confirmed stopped", () => {
  const site = database();
  site.exitCode = ({ resource, node, intervalMs }) =>
    resource === "db" && node === "n2" && intervalMs === 0 ? 5 : null;
  site.cleanup("db");
  for (let round = 0; round < 60; round += 1) {
    site.run(2_000);
    expectFaults(site, "critical resource-unconfirmed db");
    if (round === 30) site.dc!.onInput({ kind: "resign" });
  }
  expect(why(site, "db")).toContain("confirm-stopped db --node n2");
  site.node("n2").agents.lose("db");
  site.send({
    kind: "cleanup",
    resource: "db",
    node: "n2",
    deletesHistory: true,
    confirmsStop: true,
  });
  site.run(3_000);
  expect(site.on("db")).toHaveLength(1);
  expect(why(site, "db")).not.toContain("held");
  expect(conditionsOn(site.node("n3")).filter(isHold)).toEqual([]);
});

test("a start that waits for a silent node and its fencing is no hold", () => {
  const site = database();
  site.split(site.node("n2"));
  expect(site.within(60_000, () => conditionsOn(site.node("n1")).some(isHold), 500)).toBe(false);
});
