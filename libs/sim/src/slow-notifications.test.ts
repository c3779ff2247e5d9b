/** A notification reaches an instance whose monitor is slow. */
import { expect, test } from "vitest";
import { clone, prefer, primitive } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

const MONITORS =
  '<op id="m1" name="monitor" interval="10s" role="Promoted" timeout="300s"/>' +
  '<op id="m2" name="monitor" interval="11s" role="Unpromoted" timeout="300s"/>';

test("a replica gets every notification of a switchover, and is still monitored", () => {
  const site = new ScriptedSite({
    resources: clone("db", { promotable: true, notify: true }, primitive("db", {}, MONITORS)),
    constraints:
      prefer("db-clone", "n1", 500, 'role="Promoted"') +
      prefer("db-clone", "n2", 50, 'role="Promoted"'),
  });
  site.need("the primary", () => site.on("db", "promoted").includes("n1"));
  site.run(5_000);
  site.calls.length = 0;
  const callsOn = (name, wanted) =>
    site.calls.filter(({ node, task }) => node === name && task === wanted);
  site.takesMs = (call) => (call === callsOn("n3", "monitor")[0] ? 280_000 : 50);
  site.need("the slow monitor", () => callsOn("n3", "monitor").length > 0);

  site.attribute("n1", "standby", "on");
  site.run(40_000);
  const notified = (name) =>
    callsOn(name, "notify").map(({ meta }) => `${meta.notify_type}-${meta.notify_operation}`);
  expect(notified("n3")).toEqual(notified("n2"));
  expect(notified("n3")).toContain("post-promote");
  expect(callsOn("n3", "monitor").length).toBeGreaterThan(1);
  expect(site.changes(0)).toEqual(["demote db@n1", "stop db@n1", "promote db@n2"]);
});
