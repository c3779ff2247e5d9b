/** Tests that the cleanup of a deleted resource ends its monitor. */
import { expect, test } from "vitest";
import { prefer, primitive } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

/** Deletes disk, which stays running and monitored on n1. */
function leftRunning() {
  const monitor = '<op id="m" name="monitor" interval="2s"/>';
  const site = new ScriptedSite({
    resources: primitive("disk", {}, monitor),
    constraints: prefer("disk", "n1", 500),
    properties: { "stop-orphan-resources": false, "stop-orphan-actions": false },
  });
  site.need("disk", () => site.on("disk").length > 0);
  site.lead(site.node("n2"));
  for (const [section, xml] of [
    ["constraints", '<rsc_location id="l-disk-n1"/>'],
    ["resources", '<primitive id="disk"/>'],
  ])
    site.send({ kind: "cib", operation: { kind: "delete", section, xml } });
  site.run(1_000);
  expect(site.dc.engine.replica.deletions).toHaveLength(1);
  expect(monitorsWithin(site, 3_000)).toBeGreaterThan(0);
  return site;
}

function monitorsWithin(site, lastsMs) {
  site.calls.length = 0;
  site.run(lastsMs);
  return site.calls.filter(({ resource }) => resource === "disk").length;
}

test("a cleanup ends the monitor, and leaves the resource running", () => {
  const site = leftRunning();
  site.cleanup("disk");
  site.run(1_000);
  expect([monitorsWithin(site, 5_000), site.on("disk")]).toEqual([0, ["n1"]]);
});

test("the next DC ends a monitor whose cancellation was lost", () => {
  const site = leftRunning();
  site.split(site.node("n1"));
  site.cleanup("disk");
  site.run(200);
  expect(site.dc.engine.replica.deletions).toEqual([]);
  site.dc.powerOff();
  site.world.network.heal();
  site.need("a new DC", () => site.dc !== undefined);
  site.run(3_000);
  expect([monitorsWithin(site, 5_000), site.on("disk")]).toEqual([0, ["n1"]]);
});
