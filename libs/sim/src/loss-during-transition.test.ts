import { expect, test } from "vitest";
import { prefer, primitive, promotable } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

test("a loss that ends a notification starts no promotion before the fencing", () => {
  const site = new ScriptedSite({
    resources: promotable("db", { notify: true }),
    properties: { "pause-tolerance": "0s" },
  });
  site.takesMs = ({ meta, node }) =>
    meta.notify_operation === "promote" && node === victim().name ? 10_000 : 30;
  const victim = () => site.nodes.findLast((node) => node !== site.dc);
  site.need("the notification", () =>
    site.calls.some(({ meta }) => meta.notify_operation === "promote"),
  );
  site.run(200);
  site.world.power.slowness = () => 1_000;
  site.split(victim());
  site.need("the promotion", () => site.on("db", "promoted").length > 0);
  expect(victim().powered).toBe(false);
});

test("a DC that is being fenced starts nothing after a cleanup of its failure", () => {
  const monitor = '<op id="app-m" name="monitor" interval="1s" on-fail="fence"/>';
  const site = new ScriptedSite({
    resources: primitive("app", {}, monitor),
    constraints: prefer("app", "n1", 500),
  });
  site.need("app", () => site.on("app").length > 0);
  const n1 = site.node("n1");
  site.lead(n1);
  site.world.power.slowness = () => 3_000;
  n1.agents.lose("app");
  site.need("the intent", () => n1.engine.replica.fences.length > 0);
  const sinceMs = site.now;
  site.cleanup("app");
  site.need("the power-off", () => !n1.powered);
  expect(site.changes(sinceMs)).toEqual([]);
  site.need("the recovery", () => site.on("app").length > 0);
});
