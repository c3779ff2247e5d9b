/** Administration while a member's executor hangs, and has not accepted the DC. */
import { serializeXml } from "@quorate/cib";
import { expect, test } from "vitest";
import { clone, prefer, primitive } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

/** n1 is the DC, and runs the only instance of the clone. A second one would go to n3. */
function siteWithClone() {
  const site = new ScriptedSite({
    resources: clone("app", { "clone-max": 1 }),
    constraints: prefer("app-clone", "n1", 20) + prefer("app-clone", "n3", 10),
    properties: { "pause-tolerance": "60s" },
  });
  site.need("app", () => site.on("app").length > 0);
  site.lead(site.node("n1"));
  expect(site.on("app")).toEqual(["n1"]);
  return site;
}

function unclone(site) {
  const xml = serializeXml(site.dc.engine.replica.cib.root)
    .replace(/<clone .*<\/clone>/s, primitive("app"))
    .replace(/<rsc_location [^>]*>/g, "");
  site.send({ kind: "cib", operation: { kind: "replace", section: "all", xml, force: false } });
  site.run(1_000);
}

const hangExecutor = (site) => site.node("n3").services.processOf("executor").hang();
const changeDc = (site) => site.lead(site.node("n2"));

function moveToN2(site) {
  site.modify("constraints", prefer("app", "n2", "INFINITY"));
  site.run(20_000);
  expect(site.offs).toEqual([]);
}

test.each([
  { when: "before", steps: [unclone, changeDc] },
  { when: "after", steps: [changeDc, unclone] },
])("a primitive that is uncloned $when the change of DC waits for the node", ({ steps }) => {
  const site = siteWithClone();
  site.takesMs = ({ task }) => (task === "start" ? 500 : 50);
  site.meta("app-clone", { "clone-max": 2 });
  site.need("the second start", () => site.changes(0).includes("start app@n3"));
  hangExecutor(site);
  for (const step of steps) step(site);
  moveToN2(site);
  expect(site.on("app")).toEqual(["n1", "n3"]);
  site.need("the move", () => site.on("app").includes("n2"));
  expect([site.on("app"), site.offs]).toEqual([["n2"], ["n3"]]);
});

test("a primitive that was uncloned while all executors answered does not wait", () => {
  const site = siteWithClone();
  for (const step of [unclone, hangExecutor, changeDc, moveToN2]) step(site);
  expect(site.on("app")).toEqual(["n2"]);
});

test("the first edit of the initial CIB does not hold a running primitive", () => {
  const site = new ScriptedSite({
    resources: primitive("app"),
    constraints: prefer("app", "n1", 20),
    properties: { "pause-tolerance": "60s" },
  });
  site.need("app", () => site.on("app").includes("n1"));
  site.lead(site.node("n1"));
  for (const step of [hangExecutor, changeDc, moveToN2]) step(site);
  expect(site.on("app")).toEqual(["n2"]);
});
