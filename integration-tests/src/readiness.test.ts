/**
 * Makes a cluster that looks healthy unable to fail over, in five ways. Each time `quorate
 * readiness` must name the cause and the remedy, and a power cut must confirm the prediction.
 */
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { type ScriptedAgent, installScriptedAgent } from "./testbed/scripted-agent.ts";
import {
  KIND,
  STEP_TIMEOUT_MS,
  type TestCluster,
  startTestCluster,
} from "./testbed/test-cluster.ts";

const VICTIM = "node3";
const OTHERS = ["node1", "node2"];
const METRICS_PORT = 9_664;
// Each of two nodes waits a minute for a missing agent to return
const wait = { timeout: 3 * STEP_TIMEOUT_MS, interval: 500 };

let cluster: TestCluster;
let agent: ScriptedAgent;

async function succeed(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await cluster.cli("node1", ...args);
  expect(code, stdout + stderr).toBe(0);
  return stdout + stderr;
}

const nodesOfDb = async () =>
  (await cluster.status("node1")).resources.find(({ id }) => id === "db")?.nodes;
const problems = async () => (await cluster.status("node1")).problems ?? [];

beforeAll(async () => {
  const properties = { "stonith-timeout": "5s" };
  cluster = await startTestCluster({
    nodes: 3,
    groups: 1,
    metricsPort: METRICS_PORT,
    properties,
  });
  agent = installScriptedAgent(cluster.layout.dir);
  const db = {
    resource: "db",
    agent: agent.name,
    meta: { "migration-threshold": "3" },
    by: "test",
  };
  await cluster.client("node1").createResource(db);
  await succeed("constraint", "location", "db", "prefers", `${VICTIM}=1000`);
});
afterAll(() => cluster?.close());
beforeEach(async () => {
  await cluster.settled();
  await expect.poll(nodesOfDb, wait).toEqual([VICTIM]);
  await succeed("wait", "healthy");
  expect(await succeed("readiness")).toMatch(/^READY[^]*node3 +works +\S+ +db -> node[12]/);
});
afterEach(() => expect([...cluster.owners.conflicts(), ...cluster.events.problems()]).toEqual([]));

/** `fix` must let db start after the power cut. */
async function expectNoFailover(
  cause: RegExp,
  remedy: RegExp,
  fix: () => Promise<unknown>,
): Promise<void> {
  await succeed("wait", "healthy");
  const { code, stdout, stderr } = await cluster.cli("node2", "readiness");
  expect(code, stderr).toBe(2);
  const row = stdout.slice(stdout.indexOf(`\n${VICTIM} `));
  for (const pattern of [/FAILS +- +db would stay down/, cause, remedy])
    expect(row).toMatch(pattern);

  const after = cluster.events.mark();
  await cluster.setPower(VICTIM, false);
  const isDown = async (): Promise<boolean> =>
    (await problems()).some(
      ({ severity, resource, node }) =>
        severity === "critical" && (resource === "db" || node === VICTIM),
    );
  await expect.poll(isDown, wait).toBe(true);
  expect(cluster.events.find({ type: "resource.started", resource: "db", after })).toEqual([]);

  await fix();
  await expect.poll(nodesOfDb, wait).toEqual([expect.stringMatching(/node[12]/)]);
  await cluster.powerOn(VICTIM);
  await expect.poll(problems, wait).toEqual([]);
}

test("a ready cluster moves the resource to the predicted node", async () => {
  const { nodes } = await cluster.client("node2").readiness();
  const { to } = nodes
    .find(({ node }) => node === VICTIM)!
    .moves.find(({ resource }) => resource === "db")!;
  await cluster.setPower(VICTIM, false);
  await expect.poll(nodesOfDb, wait).toEqual(to);
  await cluster.powerOn(VICTIM);
});

test("a forgotten ban, which the dry run, the DC and the metrics report too", async () => {
  const ban = (node: string): string[] => ["constraint", "location", "db", "avoids", node];
  await succeed(...ban("node1"));
  expect(await succeed(...ban("node2"), "--dry-run")).toContain(
    "db would stay down if node3 failed",
  );
  await succeed(...ban("node2"));
  await expect.poll(problems, wait).toMatchObject([{ kind: "no-failover", node: VICTIM }]);
  const { address } = cluster.machine((await cluster.status()).dc!).place;
  const metrics = await (await fetch(`http://${address}:${METRICS_PORT}/metrics`)).text();
  expect(metrics).toContain('quorate_failover_ready{node="node3"} 0');
  const bans = OTHERS.map((node) => `location-db-${node}--INFINITY`);
  await expectNoFailover(
    /location-db-node1--INFINITY/,
    /Fix: .*location-db-node[12]--INFINITY/,
    () => succeed("constraint", "delete", ...bans),
  );
});

test("too little capacity", async () => {
  const use = (kind: "nodes" | "resources", id: string, memory: number): Promise<string> => {
    const set = `<utilization id="use-${id}"><nvpair id="memory-${id}" name="memory" value="${memory}"/></utilization>`;
    const element = kind === "nodes" ? "node" : "primitive";
    return succeed(
      "cib",
      "modify",
      "--section",
      kind,
      "--xml-text",
      `<${element} id="${id}">${set}</${element}>`,
    );
  };
  for (const node of [...OTHERS, VICTIM]) await use("nodes", node, node === VICTIM ? 8 : 4);
  await use("resources", "db", 8);
  await expectNoFailover(/not enough memory: it needs 8/, /Fix: +Give node[12] 4 more memory/, () =>
    use("resources", "db", 0),
  );
});

test("a fail count at its threshold", async () => {
  for (const node of OTHERS)
    await cluster
      .client(node)
      .setAttribute({ node, name: "fail-count-db#monitor_10000", value: "3" });
  await expectNoFailover(
    /migration-threshold is 3/,
    /quorate resource cleanup db --node node[12]/,
    () => succeed("resource", "cleanup", "db"),
  );
});

// Skipped without root and private namespaces
test.runIf(KIND === "namespaces")("a missing agent", { timeout: 8 * STEP_TIMEOUT_MS }, async () => {
  const onOthers = async (command: string): Promise<void> => {
    for (const node of OTHERS) expect((await cluster.machine(node).run(command)).code).toBe(0);
  };
  await onOthers(`mount -t tmpfs none ${agent.directory}`);
  await expectNoFailover(
    /on node1, node2: db needs ocf:test:Scripted, which is not installed/,
    /On node1, node2: copy the agent/,
    async () => {
      await onOthers(`umount ${agent.directory}`);
      await succeed("resource", "cleanup", "db");
    },
  );
});

test("a broken fence device", async () => {
  cluster.pdu.setFault(cluster.outletOf(VICTIM), "hang");
  expect((await cluster.cli("node1", "fence", "rehearse")).code).not.toBe(0);
  await expectNoFailover(
    /fence device of node3 failed its last check/,
    /quorate fence rehearse/,
    async () => cluster.pdu.setFault("all", "none"),
  );
});
