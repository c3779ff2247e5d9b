/** Tries the workarounds of docs/known-issues.md that need no outside program. */
import { configurationOf, serializeXml } from "@quorate/cib";
import { expect, test } from "vitest";
import { clone, pairs, primitive } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";
import { BmcStage } from "./directed/slow-bmc-scenarios.ts";

test.each([
  { endsMaintenance: false, left: 1 },
  { endsMaintenance: true, left: 0 },
])("a unique clone that was restarted by hand is dissolved: %j", ({ endsMaintenance, left }) => {
  const resources = clone("web", { "globally-unique": true, "clone-max": 1 });
  const site = new ScriptedSite({ resources });
  site.run(30_000);
  site.meta("web-clone", { maintenance: true });
  site.run(2_000);
  site.modify("resources", pairs("instance_attributes", "web-p", { size: 1 }));
  // After the restart by hand, only a call with the new parameter finds the instance
  site.exitCode = ({ resource, task, parameters }) => {
    if (resource !== "web:0" || parameters["size"] === "1") return null;
    return task === "monitor" ? 7 : 0;
  };
  site.run(2_000);
  if (endsMaintenance) site.meta("web-clone", { maintenance: false });
  site.run(20_000);
  expect(site.on("web:0")).toHaveLength(1);

  const xml = serializeXml(configurationOf(site.dc!.engine!.replica.cib.root)).replace(
    /<clone .*(<primitive id="web".*<\/primitive>)\s*<\/clone>/s,
    "$1",
  );
  site.send({ kind: "cib", operation: { kind: "replace", section: "configuration", xml } });
  site.run(20_000);
  expect([site.on("web").length, site.on("web:0").length]).toEqual([1, left]);
});

test("a lower pcmk_off_timeout shortens the wait for the second level", () => {
  function failoverMs(parameter: string): number {
    const hosts = '<nvpair id="left-hosts"';
    const edit = (cib: string): string =>
      cib
        .replace('"stonith-timeout" value="5s"', '"stonith-timeout" value="60s"')
        .replace(hosts, parameter + hosts);
    const stage = new BmcStage("lags", 0, { layout: "levels", edit });
    const fromMs = stage.world.queue.nowMs;
    stage.world.power.fail("left", "idle");
    stage.victim.pause({ lastsMs: 200_000, stopsClock: false, buffered: 0, readsFirst: true });
    stage.await("n1 is not switched off", 150_000, () => !stage.victim.powered);
    return stage.world.queue.nowMs - fromMs;
  }
  const lower = '<nvpair id="left-off" name="pcmk_off_timeout" value="5s"/>';
  expect(failoverMs("") - failoverMs(lower)).toBeGreaterThan(50_000);
});

test.each([
  { monitor: "", starts: 0 },
  { monitor: '<op id="m" name="monitor" interval="10s" on-fail="ignore"/>', starts: 0 },
  { monitor: '<op id="m" name="monitor" interval="10s"/>', starts: 1 },
])("a crash is recovered only with a monitor that counts: $monitor", ({ monitor, starts }) => {
  const site = new ScriptedSite({ resources: primitive("db", {}, monitor) });
  site.run(30_000);
  site.node(site.on("db")[0]!).agents.lose("db");
  site.run(30_000);
  expect(site.on("db")).toHaveLength(starts);
});
