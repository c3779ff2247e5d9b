/**
 * Edits and rotates the key files of a cluster that is configured by files. secure-bus.test.ts
 * rotates the key of an encrypted cluster.
 */
import { spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { type Server, serversOf } from "./testbed/double-active-resource-detector.ts";
import { STEP_TIMEOUT_MS, type TestCluster, startTestCluster } from "./testbed/test-cluster.ts";

/** The timeout after which a node that does not answer commands counts as lost. */
const COMMAND_DEAD_MS = 5_000;

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startTestCluster({ secure: false, nodes: 3, groups: 2, programs: "services" });
});
afterAll(() => cluster?.close());
beforeEach(async () => {
  await cluster.settled();
});
afterEach(() => expect([...cluster.owners.conflicts(), ...cluster.events.problems()]).toEqual([]));

const servers = (): Server[] => serversOf(cluster).sort((a, b) => a.group - b.group);
const keyFileOf = (node: string): string => join(cluster.machine(node).place.dir, "cluster.key");

test("changing the cluster key on one node is harmless, and `keys rotate` distributes it", async () => {
  const before = servers();
  const mark = cluster.events.mark();
  const key = randomBytes(32).toString("hex");
  const machine = cluster.machine("node2");
  writeFileSync(keyFileOf("node2"), `${key}\n`);
  for (const program of ["membership", "policy-engine"] as const) {
    await machine.stopProgram(program);
    machine.startProgram(program);
  }
  await cluster.until(
    "node2 to know the cluster",
    async () => (await cluster.status("node2")).haveQuorum,
    STEP_TIMEOUT_MS,
  );
  await sleep(COMMAND_DEAD_MS);
  const rotated = await cluster.cli("node1", "keys", "rotate");
  expect(rotated, rotated.stderr).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("the previous key is no longer valid"),
  });
  const nodes = [...cluster.machines.keys()];
  expect(nodes.map((node) => readFileSync(keyFileOf(node), "utf8").trim())).toEqual(
    nodes.map(() => key),
  );
  const harm = /^(?:node\.lost$|fencing\.|resource\.(?:stopped|failed)$)/;
  expect(cluster.events.find({ after: mark }).filter(({ type }) => harm.test(type))).toEqual([]);
  expect(servers()).toEqual(before);
  // The key must not appear in any log, store or event. Only the saved copy of the last valid
  // configuration may contain the key.
  const holders = spawnSync("grep", ["-rlF", key, cluster.layout.dir], { encoding: "utf8" })
    .stdout.trim()
    .split("\n");
  expect(
    holders.filter((file) => !/\/cluster\.key(?:\.common)?$|\.last-good\//.test(file)),
  ).toEqual([]);
});

test("a node with the wrong cluster key is reported, and joins once it has the right one", async () => {
  const key = readFileSync(keyFileOf("node3"), "utf8");
  const mark = cluster.events.mark();
  await cluster.crash("node3");
  await cluster.until(
    "its fencing",
    async () =>
      cluster.events.find({ type: "fencing.succeeded", node: "node3", after: mark }).length > 0,
    STEP_TIMEOUT_MS,
  );
  writeFileSync(keyFileOf("node3"), "a key that no other node has\n");
  rmSync(join(cluster.machine("node3").place.dir, "data", "cluster.key.common"));
  await cluster.powerOn("node3");
  await cluster.until(
    "node1 to name it",
    async () => {
      const { warnings } = await cluster.status("node1");
      return warnings.some((text) => text.startsWith("node3 uses another cluster key"));
    },
    STEP_TIMEOUT_MS,
  );
  writeFileSync(keyFileOf("node3"), key);
  await cluster.settled(["node1", "node2", "node3"]);
});
