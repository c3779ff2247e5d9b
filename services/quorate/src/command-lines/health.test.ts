import { type SimulatedCluster, startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";

let cluster: SimulatedCluster;
beforeAll(async () => void (cluster = await startSimulatedCluster()));
afterAll(() => cluster.stop());
beforeEach(() => {
  cluster.load(`primitive web ocf:test:Service
primitive front ocf:test:Service
group site web front
primitive pdu stonith:fence_x params pcmk_host_list="ash elm oak"
property stonith-enabled=true`);
});

test.each([
  ["constraint order front then web", true],
  ["constraint order front then web --force", false],
  ["crm configure order o Mandatory: front web", false],
])("%s names the contradiction; refused: %s", async (line, isRefused) => {
  const { code, text } = await cluster.run(line);
  expect([code !== 0, text]).toEqual([isRefused, expect.stringMatching(/contradicts\s+a\s+group/)]);
});

test("the deletion of the last fence device says what follows", async () => {
  expect((await cluster.run("resource delete pdu")).text).toMatch(/nothing\s+is\s+started/);
});

test("an unmanaged resource is not stopped until it is managed again", async () => {
  cluster.steps();
  for (const verb of ["unmanage", "disable"]) await cluster.run(`resource ${verb} site`);
  expect(cluster.steps()).toEqual([]);
  await cluster.run("resource manage site");
  expect(cluster.steps()).toEqual(["stop site on ash"]);
});
