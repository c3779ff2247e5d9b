/** A node is stopped during maintenance, which then ends. */
import { expect, test } from "vitest";
import { pairs, prefer, primitive } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

/** app runs on n1, and its fence device on n3. */
function siteWithStopped(node) {
  const site = new ScriptedSite({
    resources: primitive("app"),
    constraints: prefer("app", "n1", 50) + prefer("bmc-n1", "n3", 50),
  });
  site.need("app", () => site.on("app").includes("n1") && site.on("bmc-n1").includes("n3"));
  const setMaintenance = (value) =>
    site.modify("crm_config", pairs("cluster_property_set", "opt", { "maintenance-mode": value }));
  setMaintenance(true);
  site.run(2_000);
  site.attribute(node, "shutdown", "1");
  site.need("the leave", () => site.dc?.engine.replica.nodes.get(node).condition === "left");
  site.calls.length = 0;
  setMaintenance(false);
  return site;
}

test("a spare that ran only a fence device is not fenced, and can return", () => {
  const site = siteWithStopped("n3");
  site.run(20_000);
  expect(site.offs).toEqual([]);
  expect(site.on("bmc-n1").filter((node) => node !== "n3")).toHaveLength(1);

  site.attribute("n3", "shutdown", null);
  site.run(20_000);
  expect([site.offs, site.changes(0), site.on("bmc-n1").length]).toEqual([[], [], 1]);
});

test("a service that was left running starts nowhere else, and its node is not fenced", () => {
  const site = siteWithStopped("n1");
  site.run(20_000);
  expect([site.offs, site.on("app")]).toEqual([[], ["n1"]]);
});
