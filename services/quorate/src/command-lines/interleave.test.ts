/** The warning about `interleave` appears exactly where the scheduler restarts the active node. */
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { interleaveWarnings, parseCib } from "@quorate/cib";
import { type SimulatedCluster, startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { afterAll, beforeAll, expect, test } from "vitest";

const EXAMPLES = join(import.meta.dirname, "../../../../deploy/examples");
const RESOURCES = `primitive volume ocf:test:Service
clone volumes volume
primitive mirror ocf:test:Service`;
const CLONE = "clone mirrors mirror";
const ORDER = "order first Mandatory: volumes mirrors";
let cluster: SimulatedCluster;

beforeAll(async () => void (cluster = await startSimulatedCluster()));
afterAll(() => cluster.stop());

test.each([
  [`${CLONE}\n${ORDER}`, true],
  [`${CLONE}\nprimitive ip ocf:test:Service\n${ORDER} ip`, true],
  [`${CLONE}\norder first Mandatory: mirrors:stop volumes:stop`, false],
  [`${CLONE} meta interleave=true\n${ORDER}`, false],
  [`${CLONE}\n${ORDER}\nrsc_defaults interleave=true`, false],
  [`${CLONE}\norder first Optional: volumes mirrors`, false],
  [`${CLONE}\n${ORDER} symmetrical=false`, false],
  ["order first Mandatory: volumes mirror\nlocation home mirror 100: ash", false],
])("%j: %s", async (statements, restarts) => {
  cluster.load(`${RESOURCES}\n${statements}`);
  await cluster.run("node standby oak");
  cluster.steps();
  await cluster.run("node online oak");
  expect(cluster.steps().includes("restart mirror on ash")).toBe(restarts);
  expect(interleaveWarnings(cluster.cib())).toHaveLength(restarts ? 1 : 0);
});

test("the order is stored with a warning, which an explicit value ends", async () => {
  const advice = "quorate resource set-meta mirrors interleave true";
  cluster.load(`${RESOURCES}\n${CLONE}`);
  expect(await cluster.run("constraint order volumes then mirrors")).toEqual({
    code: 0,
    text: expect.stringContaining(advice),
  });
  expect((await cluster.run("cib verify --live")).text).toContain(advice);
  await cluster.run("resource set-meta mirrors interleave false");
  expect((await cluster.run("cib verify --live")).text).not.toContain(advice);
});

test.each(readdirSync(EXAMPLES).filter((name) => /\.(?:crm|xml)$/.test(name)))(
  "the example %s gets no warning",
  (name) => {
    const text = readFileSync(join(EXAMPLES, name), "utf8");
    const parsed = parseCib(text);
    if (!parsed.ok) cluster.load(text);
    expect(interleaveWarnings(parsed.ok ? parsed.value.cib : cluster.cib())).toEqual([]);
  },
);
