/** Tests that a node starts nothing with a shared secret that has changed while it was off. */
import { secretDocument, secretText } from "@quorate/core";
import { expect, test } from "vitest";
import { pairs, prefer, primitive } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

function share(site: ScriptedSite, value: string): void {
  const name = secretDocument("db");
  const expected = site.dc!.engine!.replica.documents.get(name)?.version ?? 0;
  const text = secretText({ value, by: "test", atMs: site.now });
  site.send({ kind: "document", name, expected, text, by: "test" });
  site.run(5_000);
}

test.each([1, 2, 3])("a slow node starts with the new value, seed %i", (seed) => {
  const login = pairs("instance_attributes", "login", { password: "secret:db" });
  const resources = primitive("db").replace("<operations>", `${login}$&`);
  const site = new ScriptedSite({
    world: { seed },
    resources,
    constraints: prefer("db", "n3", 1_000),
  });
  for (const { disk } of site.nodes) disk.secrets.set("db", "local");
  site.need("db on n3", () => site.on("db").includes("n3"));
  share(site, "old");
  const node = site.node("n3");
  site.split(node);
  site.need("db elsewhere", () => site.on("db").some((name) => name !== "n3"));
  share(site, "new");
  expect(node.disk.secretCopies.files.get("db")).toBe("old\n");
  site.calls.length = 0;
  site.world.network.heal();
  site.need("db on n3", () => site.on("db").includes("n3"));
  const calls = site.calls.filter((call) => call.node === "n3" && call.resource === "db");
  expect([...new Set(calls.map(({ parameters }) => parameters.password))]).toEqual(["new"]);
});

test("a reload that names a new secret waits for the node's copy", () => {
  const site = new ScriptedSite({
    world: { reload: { action: "reload", restartParameters: [] } },
    resources: primitive("db"),
  });
  site.need("db", () => site.on("db").length > 0);
  site.run(15_000);
  site.calls.length = 0;
  const text = secretText({ value: "new", by: "test", atMs: site.now });
  site.send({ kind: "document", name: secretDocument("db"), expected: 0, text, by: "test" });
  site.modify("resources", pairs("instance_attributes", "db-p", { password: "secret:db" }));
  site.run(20_000);
  const changes = site.calls.filter(({ task }) => task !== "monitor");
  expect(changes.map(({ task, parameters }) => [task, parameters.password])).toEqual([
    ["reload", "new"],
  ]);
});
