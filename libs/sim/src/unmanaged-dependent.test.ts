/** An unmanaged resource decides where a primary runs only if it needs the promoted role. */
import { expect, test } from "vitest";
import { beside, group, prefer, primitive, promotable } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

const withPrimary = (score) =>
  `<rsc_colocation id="c" rsc="app" with-rsc="db-clone" with-rsc-role="Promoted" score="${score}"/>`;

/** The primary runs on n1, and app on `home`. */
function runningSite({ resources = primitive("app"), constraints, home = "n2", score = 50 }) {
  const site = new ScriptedSite({
    nodes: 2,
    resources: promotable("db") + resources,
    constraints:
      constraints + prefer("db-clone", "n1", 500, 'role="Promoted"') + prefer("app", home, score),
  });
  site.need("app", () => site.on("app").includes(home) && site.on("db", "promoted")[0] === "n1");
  site.run(5_000);
  site.calls.length = 0;
  return site;
}

test.each([
  { name: "beside any instance", constraints: beside("app", "db-clone") },
  { name: "beside a replica", constraints: beside("app", "db-clone", "Unpromoted") },
  { name: "in a group", resources: group("g", "fs", "app"), constraints: beside("g", "db-clone") },
  {
    name: "named inside a group",
    resources: group("g", "fs", "app"),
    constraints: beside("app", "db-clone"),
  },
  { name: "attracted by the primary", constraints: withPrimary(1_000), score: 5_000 },
  { name: "repelled by the primary", constraints: withPrimary(-1_000), score: 5_000, home: "n1" },
])("unmanaging a resource $name causes no switchover", (options) => {
  const site = runningSite(options);
  for (const meta of [{ "is-managed": false }, { "is-managed": true }, { maintenance: true }]) {
    site.meta("app", meta);
    site.run(3_000);
  }
  expect(site.changes(0)).toEqual([]);
});

test("an unmanaged resource that needs the primary keeps it on its node", () => {
  const site = runningSite({ constraints: withPrimary("INFINITY"), home: "n1" });
  site.meta("app", { "is-managed": false });
  site.run(1_000);
  site.attribute("n2", "master-db", "10000");
  site.run(5_000);
  expect(site.changes(0)).toEqual([]);
});
