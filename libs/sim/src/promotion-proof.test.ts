/** What a database agent publishes about its promotion reaches the health of every node. */
import { expect, test } from "vitest";
import { conditionsOn } from "./checks/conditions.ts";
import { promotable } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

function database(provider, type) {
  const resources = promotable("db")
    .replace("Simulated", type)
    .replace(/provider="\w+"/, `provider="${provider}"`);
  const site = new ScriptedSite({ resources });
  site.need("the primary", () => site.on("db", "promoted").length === 1);
  const texts = (kind) => {
    site.run(20_000);
    return site.nodes
      .flatMap((node) => conditionsOn(node).filter((one) => one.kind === kind))
      .map(({ severity, text }) => `${severity} ${text}`);
  };
  return { site, texts };
}

test.each([
  ["missing:n3,n1", /^critical .* only on n1, n3\. .*accept-loss db --node n2$/],
  ["unknown:its log: unreadable", /^critical .* on n2, its log: unreadable\. .*accept-loss/],
  ["applying", /^critical .* applied on n2\. End/],
])("the wait %s is critical while there is no primary", (wait, text) => {
  const { site, texts } = database("quorate", "postgresql");
  site.attribute("n2", "db-promotion-wait", wait);
  for (const [node, position] of Object.entries({ n1: 100, n2: 200, n3: 100 }))
    site.attribute(node, "db-progress", `0 3 2 ${position}`);
  expect(texts("promotion-unproven")).toEqual([]);
  site.meta("db", { "target-role": "Unpromoted" });
  expect(texts("promotion-unproven")).toEqual(site.nodes.map(() => expect.stringMatching(text)));
  site.attribute("n2", "db-promotion-wait", null);
  expect(texts("promotion-unproven")).toEqual([]);
});

test.each([
  ["heartbeat", 3],
  ["quorate", 0],
])("with ocf:%s:mariadb, %i nodes warn of the older recipe", (provider, count) => {
  expect(database(provider, "mariadb").texts("mariadb-setup")).toHaveLength(count);
});

test.each([
  ["db-copy", "errant=0-2-7 id=2 replica=1", "copy-diverged", /on n2 has transactions .*0-2-7/],
  ["db-copy", "diverged=1 id=2 replica=1", "copy-diverged", /on n2 .* is not replaced/],
  ["db-unused-slots", "feed,old", "unused-slot", /disk of n2 with WAL: feed, old/],
])("the attribute %s=%s is a warning", (name, value, kind, text) => {
  const { site, texts } = database("quorate", "mariadb");
  site.attribute("n2", name, value);
  expect(texts(kind)).toEqual(site.nodes.map(() => expect.stringMatching(text)));
  site.attribute("n2", name, null);
  expect(texts(kind)).toEqual([]);
});
