import { serializeCib } from "@quorate/cib";
import { type SimulatedCluster, startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";

const by = "test";
let cluster: SimulatedCluster;

beforeAll(async () => void (cluster = await startSimulatedCluster()));
afterAll(() => cluster.stop());
beforeEach(() => {
  cluster.load("primitive db ocf:test:Service op monitor interval=10s\nlocation a db 100: oak");
  expect(isMonitored()).toBe(true);
});

const isMonitored = (): boolean => serializeCib(cluster.cib()).includes('id="db_monitor_10000"');

test.each([
  "node maintenance oak",
  "resource set-meta db maintenance true",
  "property set maintenance-mode=true",
  "configure property maintenance-mode=true",
])("%s returns when the monitors are cancelled", async (line) => {
  expect(await cluster.run(line)).toMatchObject({ code: 0 });
  expect(isMonitored()).toBe(false);
});

test("so does the API", async () => {
  await cluster.client.setMaintenance({ maintenance: true, by });
  expect(isMonitored()).toBe(false);
});

test("so does the console", async () => {
  const action = { kind: "maintenance-on", node: "oak" } as const;
  const { fingerprint } = await cluster.client.previewAction(action);
  await cluster.client.applyAction({ action, fingerprint, by });
  expect(isMonitored()).toBe(false);
});
