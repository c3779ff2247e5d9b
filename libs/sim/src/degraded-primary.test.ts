/** Tests that exit code 191, "promoted, degraded", is no failure. */
import { expect, test } from "vitest";
import { promotable } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

test("a degraded primary keeps running", () => {
  const defaults = { "migration-threshold": 1 };
  const site = new ScriptedSite({ resources: promotable("db"), defaults });
  site.need("a primary", () => site.on("db", "promoted").length === 1);
  site.run(3_000);
  const sinceMs = site.now;
  site.exitCode = ({ task, node, resource }) =>
    task === "monitor" && site.on(resource, "promoted").includes(node) ? 191 : null;
  site.run(15_000);
  // A new DC reads the executors' histories
  site.lead(site.nodes.find((node) => node !== site.dc)!);
  expect(site.changes(sinceMs)).toEqual([]);
  expect(JSON.stringify(site.dc!.engine!.replica.cib)).not.toMatch(/fail-count|last_failure/);
});
