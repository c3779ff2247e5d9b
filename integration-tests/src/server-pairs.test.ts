/** Tests that a paused server of one pair does not hold the failover of another pair. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { installScriptedAgent } from "./testbed/scripted-agent.ts";
import {
  STEP_TIMEOUT_MS,
  type TestCluster,
  measured,
  startTestCluster,
} from "./testbed/test-cluster.ts";

const WAIT = { timeout: STEP_TIMEOUT_MS, interval: 100 };
const NODES = ["node1", "node2", "node3", "node4", "node5"];
/** The first DC is node1. node5 is never disturbed, and is the home of nothing. */
const PAIRS = { mgs: ["node1", "node2"], ost1: ["node2", "node1"], ost2: ["node3", "node4"] };

let cluster: TestCluster;

beforeAll(async () => {
  // The paused node is never lost, so a failover that waited for it would time out
  const properties = { "pause-tolerance": "10min" };
  cluster = await startTestCluster({ nodes: NODES.length, groups: 0, properties });
  const agent = installScriptedAgent(cluster.layout.dir);
  const lines = Object.entries(PAIRS).flatMap(([id, [home, partner]]) => [
    `primitive ${id} ${agent.name} op monitor interval=60s meta resource-stickiness=0`,
    `location ${id}-home ${id} resource-discovery=exclusive 20: ${home}`,
    `location ${id}-partner ${id} resource-discovery=exclusive 10: ${partner}`,
    ...(id === "mgs" ? [] : [`order ${id}-order Optional: mgs ${id}`]),
  ]);
  const file = join(cluster.layout.dir, "pairs.crm");
  writeFileSync(file, lines.join("\n"));
  await quorate(`configure load update ${file}`);
});
afterAll(() => cluster?.close());

async function quorate(line: string): Promise<void> {
  expect(await cluster.cli("node5", ...line.split(" "))).toMatchObject({ code: 0 });
}

async function nodesOf(resource: string): Promise<readonly string[] | undefined> {
  return (await cluster.status("node5")).resources.find(({ id }) => id === resource)?.nodes;
}

async function allAtHome(): Promise<void> {
  await cluster.settled(NODES);
  for (const [id, [home]] of Object.entries(PAIRS))
    await expect.poll(() => nodesOf(id), WAIT).toEqual([home]);
}

async function failOver(what: string): Promise<void> {
  const started = { type: "resource.started", resource: "ost2", after: cluster.events.mark() };
  const cutAtMs = Date.now();
  await cluster.pdu.command(cluster.outletOf("node3"), 2);
  await expect.poll(() => cluster.events.find(started), WAIT).toMatchObject([{ node: "node4" }]);
  const [start] = cluster.events.find(started);
  const [fencing] = cluster.events.find({ type: "fencing.succeeded", after: started.after });
  expect(fencing?.node).toBe("node3");
  expect(fencing!.index).toBeLessThan(start!.index);
  measured(`from the power loss to the start, ${what}`, start!.atMs - cutAtMs);
}

test("a pair fails over", async () => {
  await allAtHome();
  await failOver("with no node paused");
  await cluster.powerOn("node3");
});

test.each([
  { paused: "node2", what: "with a node paused" },
  { paused: "node1", what: "after the first DC has paused" },
])("a pair fails over $what", async ({ paused, what }) => {
  await allAtHome();
  const about = { node: paused, after: cluster.events.mark() };
  const count = (type: string): number => cluster.events.find({ type, ...about }).length;
  // A new DC may start a target that was stopped only if it cannot be on the paused node
  await quorate("resource disable ost2");
  await expect.poll(() => nodesOf("ost2"), WAIT).toEqual([]);
  cluster.machine(paused).signalProgram("node", "SIGSTOP");
  await expect.poll(() => count("node.suspect"), WAIT).toBeGreaterThan(0);
  // The plan now needs a probe on the paused node
  await cluster.client("node5").cleanup({ resource: "mgs", by: "test" });
  await quorate("resource enable ost2");
  await expect.poll(() => nodesOf("ost2"), WAIT).toEqual(["node3"]);
  await failOver(what);
  expect(count("node.lost")).toBe(0);
  cluster.machine(paused).signalProgram("node", "SIGCONT");
  await cluster.powerOn("node3");
});
