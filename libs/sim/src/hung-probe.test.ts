/** A probe of `report` hangs on a spare, and a colocation links `report` to `app`. */
import { expect, test } from "vitest";
import { group, prefer, primitive, promotable } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

const REPORT = primitive("report", {}, '<op id="m" name="monitor" interval="60s" timeout="300s"/>');
const isSlowProbe = ({ node, resource, intervalMs, task }) =>
  node === "n3" && resource === "report" && task === "monitor" && intervalMs === 0;

function siteWithHungProbe({ score = -10, top = "app", xml = primitive("app") }) {
  const site = new ScriptedSite({
    resources: xml + REPORT,
    constraints:
      prefer(top, "n1", 50) +
      `<rsc_colocation id="c" rsc="report" with-rsc="${top}" score="${score}"/>`,
  });
  site.need("app", () => site.on("app").includes("n1"));
  site.run(5_000);
  site.takesMs = (call) => (isSlowProbe(call) ? 280_000 : 50);
  site.cleanup("report");
  site.run(2_000);
  return site;
}

test.each([
  { name: "a primitive", state: "active" },
  { name: "a group", state: "active", top: "g", xml: group("g", "app", "web"), score: 10 },
  { name: "a primary", state: "promoted", top: "app-clone", xml: promotable("app") },
])("a finite score does not delay the recovery of $name", ({ state, ...options }) => {
  const site = siteWithHungProbe(options);
  site.node("n1").agents.lose("app");
  expect(site.within(15_000, () => site.on("app", state).length === 1)).toBe(true);
});

test("a finite score does not delay a failover", () => {
  const site = siteWithHungProbe({});
  site.split(site.node("n1"));
  site.run(30_000);
  expect(site.on("app")).toEqual([expect.stringMatching(/n2|n3/)]);
});

test("a mandatory score makes the recovery wait", () => {
  const site = siteWithHungProbe({ score: "-INFINITY" });
  site.node("n1").agents.lose("app");
  expect(site.within(30_000, () => site.on("app").length > 0)).toBe(false);
});

test("a healthy resource does not follow a placement that a probe then refutes", () => {
  const site = new ScriptedSite({
    resources: REPORT + primitive("app"),
    constraints: '<rsc_colocation id="c" rsc="app" with-rsc="report" score="1000"/>',
    defaults: { "resource-stickiness": 100, critical: false },
  });
  site.takesMs = (call) => (isSlowProbe(call) ? 10_000 : 50);
  site.need("the first probe", () => site.calls.length > 0, 120_000, 1);
  for (const id of ["report", "app"]) site.node("n3").agents.active.add(id);
  site.modify("constraints", prefer("report", "n1", 50));
  site.run(30_000);
  expect(site.changes(0)).toEqual([]);
});
