import { NODES, startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { asynchronousWarnings, promotionFindings } from "@quorate/health";
import { transientAttribute } from "@quorate/replica";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";

let cluster;
const set = (node, name, value) => cluster.client.setAttribute({ node, name, value });
const accepted = () =>
  NODES.map((node) => transientAttribute(cluster.cib(), node, "db-accept-loss"));

function load(mode) {
  cluster.load(`primitive db ocf:quorate:postgresql\nclone dbs db meta promotable=true
location away dbs -inf: ash\nproperty record: db_SYNC_STATE="generation=7 primary=ash mode=${mode}"`);
}

beforeAll(async () => void (cluster = await startSimulatedCluster()));
afterAll(() => cluster.stop());
beforeEach(async () => {
  load("sync");
  await set("elm", "db-promotion-wait", "missing:ash");
});

test("the loss is accepted for one copy and the current generation", async () => {
  expect((await cluster.run("resource accept-loss dbs --node oak")).code).toBe(0);
  expect((await cluster.run("resource accept-loss db --node elm")).code).toBe(0);
  expect(accepted()).toEqual([null, "7", null]);
});

test.each([
  ["7 3 2 900", "7 3 2 1000", "oak"],
  ["7 3 3 900", "7 2 2 1000", "elm"],
  ["7 3 2 900", "7 3 2 900", "elm"],
  ["7 3 2 900", null, "NODE"],
  ["7 3 2 900", "6 3 2 100", "NODE"],
  ["7 1 2 900", "7 1 2 100", "NODE"],
])("with the progress %s on elm and %s on oak, the advice names %s", async (elm, oak, node) => {
  await set("elm", "db-progress", elm);
  await set("oak", "db-progress", oak);
  expect(promotionFindings(cluster.cib()).map(({ command }) => command)).toEqual([
    `quorate resource accept-loss db --node ${node}`,
  ]);
});

test("a copy that is behind another is refused", async () => {
  await set("elm", "db-progress", "7 3 2 900");
  await set("oak", "db-progress", "7 3 2 1000");
  const { code, text } = await cluster.run("resource accept-loss db --node elm");
  expect(text).toMatch(/Use\s+--node\s+oak/);
  expect([code === 0, accepted()]).toEqual([false, [null, null, null]]);
});

test.each([
  ["web --node elm", "other", "1", "no replicated database web"],
  ["db --node ash", "other", "1", "it runs on elm, oak"],
  ["db --node elm", "db-promotion-wait", "applying", "no copy of db waits"],
  ["db --node oak", "master-db", "10", "has a primary on elm"],
])("%s is refused with %s=%s", async (words, name, value, reason) => {
  await set("elm", name, value);
  const { code, text } = await cluster.run(`resource accept-loss ${words}`);
  expect(text).toContain(reason);
  expect([code === 0, accepted()]).toEqual([false, [null, null, null]]);
});

test("only an asynchronous database is said to lose commits", () => {
  expect(asynchronousWarnings(cluster.cib())).toEqual([]);
  load("async");
  expect(asynchronousWarnings(cluster.cib())).toEqual([expect.stringContaining("db can lose")]);
});
