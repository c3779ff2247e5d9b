/** A rename is undone while a probe of the short-lived name still runs. */
import { expect, test } from "vitest";
import { prefer, primitive } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

test("a resource starts only after the probe of its deleted name on that node", () => {
  const site = new ScriptedSite({ resources: primitive("other") });
  site.need("other", () => site.on("other").length > 0);
  site.run(2_000);
  const { agents } = site.node("n1");
  site.takesMs = ({ resource, node }) => (resource === "typo" && node === "n1" ? 3_000 : 50);
  // Both names manage the same process
  site.exitCode = ({ resource, node, task }) => {
    if (resource !== "typo" || node !== "n1") return null;
    if (task === "stop") agents.lose("db");
    return task === "stop" || agents.active.has("db") ? 0 : 7;
  };
  site.modify("resources", primitive("typo"));
  site.run(500);
  const operation = { kind: "delete", section: "resources", xml: '<primitive id="typo"/>' };
  site.send({ kind: "cib", operation });
  site.modify("resources", primitive("db"));
  site.modify("constraints", prefer("db", "n1", 500));
  site.run(8_000);
  expect([site.changes(0).slice(1), site.on("db")]).toEqual([["start db@n1"], ["n1"]]);
});
