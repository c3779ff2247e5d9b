import { type SimulatedCluster, startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";

let cluster: SimulatedCluster;

beforeAll(async () => void (cluster = await startSimulatedCluster()));
afterAll(() => cluster.stop());
beforeEach(() =>
  cluster.load(`primitive disk ocf:test:Service
  primitive db ocf:test:Service
  group store disk db
  location a store 500: oak
  location b db 2000: oak
  location c disk -1000: oak`),
);

async function done(line: string): Promise<string> {
  const { code, text } = await cluster.run(line);
  expect({ code, text }).toMatchObject({ code: 0 });
  return text.replaceAll(/\s+/g, " ");
}

test("the dry run of a group's deletion shows that the user stops first", async () => {
  const text = await done("resource delete store --dry-run");
  expect(text).toContain("would restart db on oak");
  expect(text).toContain("the previous order still applies: disk stops after db");
});

test("with --no-stop, the dry run leaves the user running", async () => {
  const text = await done("resource delete store --no-stop --dry-run");
  expect([text.includes("stop disk on oak"), text.includes("restart db")]).toEqual([true, false]);
});

test("the creation of a resource warns that it waits for a deleted one", async () => {
  await done("property set maintenance-mode=true");
  await done("resource delete db");
  expect(await done("resource create data ocf:test:Service")).toContain(
    "data will wait: the deleted resource db may still run on oak",
  );
});
