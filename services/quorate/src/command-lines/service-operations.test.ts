/** Tests the default operations of units and init scripts. `unit-resources` has a real systemd. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { askAgents, definitionOf } from "@quorate/agent-discovery";
import { type Advice, descendants, findById } from "@quorate/cib";
import { type SimulatedCluster, startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { STOP_TIMEOUT_MS_MAX, parseMetaData } from "@quorate/ocf";
import { withAdvisedOperations } from "@quorate/operations";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";

const ACCESS = 'xml <acl_target id="administrator1"><role id="administrator"/></acl_target>';
const LEAVE = join(import.meta.dirname, "../../../../deploy/systemd/quorate-leave.service");

let cluster: SimulatedCluster;
let folder: string;
beforeAll(async () => {
  cluster = await startSimulatedCluster();
  folder = mkdtempSync(join(tmpdir(), "quorate-services-"));
});
afterAll(async () => {
  await cluster.stop();
  rmSync(folder, { recursive: true });
});
beforeEach(() => cluster.load(""));

async function run(line: string, statement: string): Promise<void> {
  const file = join(folder, "site.crm");
  writeFileSync(file, `${statement}\n${ACCESS}\n`);
  const { code, text } = await cluster.run(line.replace("FILE", file));
  expect(code, text).toBe(0);
}

function timeouts(): Record<string, string | undefined> {
  const all = [...descendants(findById(cluster.cib().root, "app")!)];
  const operations = all.filter(({ name }) => name === "op").map(({ attributes }) => attributes);
  return Object.fromEntries(operations.map(({ name, timeout }) => [name, timeout]));
}

test.each(
  ["lsb:shop-server", "service:shop-server"].flatMap((agent) =>
    [
      `resource create app ${agent} --force`,
      `pcs resource create app ${agent} --force`,
      "configure load update FILE",
      "apply FILE --prune",
    ].map((line) => ({ agent, line })),
  ),
)("`$line` gives $agent a monitor and timeouts", async ({ agent, line }) => {
  await run(line, `primitive app ${agent}`);
  const stop = expect.stringMatching(/^(?:100|540)s$/); // the latter under systemd
  expect(timeouts()).toEqual({ start: "100s", stop, monitor: "100s" });
});

test("a machine without the unit does not shorten its stop", async () => {
  cluster.load("primitive app systemd:shop-server op stop timeout=310s op start timeout=310s");
  await run("apply FILE --prune", "primitive app systemd:shop-server");
  expect(timeouts()).toEqual({ start: "100s", stop: "310s" });
});

/** Returns the advice for `systemd:shop` from a node whose unit needs `timeout` for a stop. */
async function adviceOfNode(timeout: string): Promise<Advice> {
  const actions = `<actions><action name="stop" timeout="${timeout}"/></actions>`;
  const metaData = parseMetaData(`<resource-agent name="shop">${actions}</resource-agent>`);
  const node = {
    listAgents: async () => ({ node: "ash", agents: [] }),
    describeAgent: async () => (metaData.ok ? metaData.value : null),
  };
  const environment = { env: {}, remoteClient: async () => node };
  return (await askAgents(environment, [definitionOf("systemd:shop")])).advice;
}

test("a command on another machine gets the time of a stop from the node", async () => {
  const advised = (await adviceOfNode("310s"))(definitionOf("systemd:shop"));
  expect(advised?.map(({ timeoutMs }) => timeoutMs)).toEqual([100_000, 310_000, 100_000]);
});

test("nodes whose units differ agree on the longer stop", async () => {
  cluster.load("primitive app systemd:shop");
  const written = cluster.cib().root;
  const options = { redefined: new Set(["app"]), isExact: true };
  const longer = withAdvisedOperations(written, written, await adviceOfNode("310s"), options);
  const again = withAdvisedOperations(longer, written, await adviceOfNode("100s"), options);
  expect(findById(again, "app")).toEqual(findById(longer, "app"));
});

test("the longest default stop leaves a minute of the time of quorate-leave", () => {
  const seconds = Number(/^TimeoutStopSec=(\d+)$/m.exec(readFileSync(LEAVE, "utf8"))?.[1]);
  expect(STOP_TIMEOUT_MS_MAX + 60_000).toBeLessThan(seconds * 1_000);
});
