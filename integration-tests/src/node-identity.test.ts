/**
 * Tests that a node takes the member list from its stored Raft state, not from the node list in its
 * configuration file. Verifies the sections "The node list was changed" and "A store is lost" of
 * docs/reference/errors.md.
 */
import { cpSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { QuorateConfig } from "@quorate/runtime";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { ProgramName } from "./testbed/machine.ts";
import { type Server, serversOf } from "./testbed/double-active-resource-detector.ts";
import { STEP_TIMEOUT_MS, type TestCluster, startTestCluster } from "./testbed/test-cluster.ts";

const SERVICES: readonly ProgramName[] = [
  "membership",
  "executor",
  "fencing-gateway",
  "policy-engine",
  "notifier",
];

let cluster: TestCluster;
let servers: readonly Server[];
/** The initial contents of node3's quorate.yaml. */
let original: string;
beforeAll(async () => {
  // Only this layout has a node list in quorate.yaml
  cluster = await startTestCluster({ secure: false, nodes: 3, groups: 2, programs: "services" });
  await cluster.settled();
  original = readFileSync(configFile(), "utf8");
  servers = running();
});
afterAll(() => cluster?.close());

const configFile = (): string => join(cluster.machine("node3").place.dir, "quorate.yaml");

/**
 * Edits node3's configuration so that it lists only node3. The other nodes' link addresses must be
 * removed too.
 */
function listItselfOnly(): void {
  const config = JSON.parse(original) as QuorateConfig;
  const nodes = config.nodes.filter(({ name }) => name === "node3");
  const links = config.membership.links.map((link) => ({
    ...link,
    addresses: { node3: link.addresses["node3"] },
  }));
  writeFileSync(configFile(), JSON.stringify({ ...config, nodes, membership: { links } }));
}

const nodes = (): readonly string[] => [...cluster.machines.keys()];
const running = (): Server[] => serversOf(cluster).sort((a, b) => a.group - b.group);

/**
 * Moves a subdirectory of the node's data directory away. If `directory` is "", moves the whole
 * data directory.
 */
function empty(node: string, directory: string): void {
  const { dir } = cluster.machine(node).place;
  renameSync(join(dir, "data", directory), join(dir, `lost-${directory}`));
  mkdirSync(join(dir, "data"), { recursive: true });
}

async function restart(program: ProgramName): Promise<void> {
  const machine = cluster.machine("node3");
  await machine.killProgram(program);
  machine.startProgram(program);
}

/** Counts how often node3's membership service has logged that it has quorum. */
function majorities(): number {
  const log = readFileSync(
    join(cluster.machine("node3").place.dir, "log", "membership.log"),
    "utf8",
  );
  return log.split('"connectedQuorum":true').length - 1;
}

function change(node: string, name: string): Promise<unknown> {
  const xml = `<cluster_property_set id="cib-bootstrap-options"><nvpair id="o-${name}" name="${name}" value="77s"/></cluster_property_set>`;
  const operation = { kind: "modify", section: "crm_config", xml, allowCreate: true } as const;
  return cluster.client(node).cibApply(operation, "test");
}

test("a node that lists only itself does not become a second DC, warns, and keeps voting", async () => {
  listItselfOnly();
  // Restart membership and the policy-engine one at a time, so that one service sends heartbeats
  // while the other is down
  const before = majorities();
  await restart("membership");
  await cluster.until("its membership", async () => majorities() > before, STEP_TIMEOUT_MS);
  await restart("policy-engine");
  const dcs = new Set<string>();
  const status = await cluster.until(
    "node3 to be back in the cluster of three",
    async () => {
      const { dc, haveQuorum, votes } = await cluster.status("node3");
      if (dc !== null) dcs.add(dc);
      return haveQuorum && votes.present === 3 && cluster.status("node3");
    },
    STEP_TIMEOUT_MS,
  );
  expect(status.votes).toEqual({ present: 3, expected: 3, needed: 2 });
  expect(status.warnings.join("\n")).toContain(
    "of node3 lacks node1, node2. Voting is not affected",
  );
  expect([...dcs]).toEqual([(await cluster.status("node1")).dc]);

  // With node1 down, a change commits only if node3 votes
  await cluster.machine("node1").killProgram("policy-engine");
  await cluster.until(
    "a change by node2 and node3",
    () => change("node2", "stonith-timeout").then(() => true),
    STEP_TIMEOUT_MS,
  );
  cluster.machine("node1").startProgram("policy-engine");
  await cluster.settled();
  expect(running()).toEqual(servers);
  expect(cluster.switchings).toEqual([]);
});

test("even with an empty store, that node bootstraps no cluster, and prints the remedy", async () => {
  const node3 = cluster.machine("node3");
  await node3.killProgram("policy-engine");
  empty("node3", "policy-engine");
  node3.startProgram("policy-engine");
  const refusal = (): Promise<string> =>
    cluster.until(
      "the refusal",
      async () => {
        const found = (await cluster.status("node3")).warnings.join("\n");
        return found.includes("knows a different store for node3") && found;
      },
      STEP_TIMEOUT_MS,
    );
  expect(await refusal()).toContain("quorate node replace node3");
  expect(await cluster.status("node3")).toMatchObject({ dc: null, haveQuorum: false });

  writeFileSync(configFile(), original);
  await restart("policy-engine");
  expect(await refusal(), "a whole list is no store either").toContain(
    "quorate node replace node3",
  );
  // There are still three voters, but node3 cannot vote
  const votes = { present: 2, expected: 3, needed: 2 };
  await cluster.until(
    "node1 to count two votes of three, and to have quorum",
    async () => {
      const status = await cluster.status("node1");
      return status.haveQuorum && isDeepStrictEqual(status.votes, votes);
    },
    STEP_TIMEOUT_MS,
  );
  expect(running()).toEqual(servers);
  expect(cluster.switchings).toEqual([]);
});

test("that node is readmitted with its new store, and its vote counts", async () => {
  expect(await cluster.cli("node1", "node", "replace", "node3")).toMatchObject({ code: 0 });
  await cluster.until(
    "node3 to have all data",
    async () => {
      const status = await cluster.status("node3");
      return status.haveQuorum && status.votes.expected === 3 && status.warnings.length === 0;
    },
    STEP_TIMEOUT_MS,
  );
  expect(running()).toEqual(servers);
  await cluster.crash("node2");
  const change = cluster.cli("node1", "node", "standby", "node2");
  expect(await change, "a majority with node3").toMatchObject({ code: 0 });
  await cluster.cli("node1", "node", "online", "node2");
  await cluster.powerOn("node2");
  await cluster.settled(nodes());
  servers = running();
});

test("a node whose store is restored from a backup catches up, and then its vote counts", async () => {
  const node3 = cluster.machine("node3");
  const store = join(node3.place.dir, "data", "policy-engine");
  const backup = join(node3.place.dir, "backup");
  const copy = { recursive: true, preserveTimestamps: true };
  await node3.killProgram("policy-engine");
  cpSync(store, backup, copy);
  node3.startProgram("policy-engine");
  await cluster.settled();
  for (let count = 0; count < 3; count += 1) await change("node2", "stonith-timeout");
  const mark = cluster.events.mark();
  const begunMs = Date.now();
  await node3.killProgram("policy-engine");
  rmSync(store, { recursive: true });
  cpSync(backup, store, copy);
  node3.startProgram("policy-engine");
  const waitForEvent = (type: string): Promise<unknown> =>
    cluster.until(
      type,
      async () => cluster.events.find({ type, after: mark }).length > 0,
      STEP_TIMEOUT_MS,
    );
  await waitForEvent("node.store-old");
  await waitForEvent("node.store-current");

  await cluster.machine("node1").killProgram("policy-engine");
  await cluster.until(
    "a change by node2 and node3",
    () => change("node2", "stonith-timeout").then(() => true),
    STEP_TIMEOUT_MS,
  );
  cluster.machine("node1").startProgram("policy-engine");
  await cluster.settled();
  expect((await cluster.status("node1")).votes.present).toBe(3);
  expect(running()).toEqual(servers);
  expect(cluster.switchings.filter(({ atMs }) => atMs > begunMs)).toEqual([]);
});

test("the cluster is rebuilt from its saved CIB while its resources keep running", async () => {
  const begunMs = Date.now();
  const { stdout: saved } = await cluster.cli("node1", "cib", "query");
  const resting = saved
    .replace(/(name="stonith-enabled" value=)"true"/, '$1"false"')
    .replace(
      "</cluster_property_set>",
      `<nvpair id="rest" name="maintenance-mode" value="true"/>$&`,
    );
  const copy = join(cluster.layout.dir, "resting.xml");
  writeFileSync(copy, resting);
  const replaced = await cluster.cli("node1", "cib", "replace", copy);
  expect([replaced.code, replaced.stderr]).toEqual([0, ""]);

  for (const service of SERVICES) {
    for (const node of nodes()) await cluster.machine(node).killProgram(service);
  }
  for (const node of nodes()) empty(node, "");
  writeFileSync(join(cluster.layout.dir, "cib.xml"), saved);
  for (const service of SERVICES) {
    for (const node of nodes()) cluster.machine(node).startProgram(service);
  }

  await cluster.until(
    "a new cluster of all three",
    async () => {
      const { haveQuorum, votes, options } = await cluster.status("node3");
      return (
        haveQuorum && votes.present === 3 && options.stonithEnabled && !options.maintenanceMode
      );
    },
    STEP_TIMEOUT_MS,
  );
  await cluster.settled();
  expect(running()).toEqual(servers);
  expect(cluster.switchings.filter(({ atMs }) => atMs > begunMs)).toEqual([]);
});
