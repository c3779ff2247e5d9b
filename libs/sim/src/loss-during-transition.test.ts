import { expect, test } from "vitest";
import { group, prefer, primitive, promotable } from "./directed/scripted-cib.ts";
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

/** Returns a site whose node n1 has just lost its peers, in the middle of a slow start of app. */
function aloneDuringStart() {
  const site = new ScriptedSite({
    resources: group("g", "fs", "app") + primitive("other"),
    constraints: prefer("g", "n1", 500) + prefer("other", "n1", 500),
    properties: { "pause-tolerance": "1s" },
  });
  site.takesMs = ({ task, resource }) => (task === "start" && resource === "app" ? 5_000 : 30);
  site.need("the starts", () => site.on("fs").length > 0 && site.on("other").length > 0);
  site.run(200);
  site.calls.length = 0;
  for (const name of ["n2", "n3"]) site.node(name).powerOff();
  return site;
}

test("a node that loses quorum during a start keeps the order, and stops the rest at once", () => {
  const site = aloneDuringStart();
  site.run(4_000);
  expect(site.changes(0)).toEqual(["stop other@n1"]);
  site.run(3_000);
  expect(site.changes(0)).toEqual(["stop other@n1", "stop app@n1", "stop fs@n1"]);
});

test("a node without quorum also stops what started while its policy-engine was down", () => {
  const site = aloneDuringStart();
  site.node("n1").services.kill("policy-engine");
  site.run(6_000);
  site.node("n1").services.start("policy-engine");
  site.need("the stop", () => site.on("fs").length === 0);
  expect(site.on("app")).toEqual([]);
});
