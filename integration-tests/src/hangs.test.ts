/** Tests servers and storage networks that stop answering while they still appear to be present. */
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { serversOf } from "./testbed/double-active-resource-detector.ts";
import {
  KIND,
  STEP_TIMEOUT_MS,
  type TestCluster,
  measured,
  startTestCluster,
} from "./testbed/test-cluster.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startTestCluster({ nodes: 3, groups: 1, serverMonitorSeconds: 1 });
});
afterAll(() => cluster?.close());
afterEach(() => expect([...cluster.owners.conflicts(), ...cluster.events.problems()]).toEqual([]));

test("a PVFS2 server that is frozen with SIGSTOP is replaced", async () => {
  const [before] = serversOf(cluster);
  const mark = cluster.events.mark();
  const stoppedMs = Date.now();
  process.kill(before!.pid, "SIGSTOP");
  await cluster.until("another server", async () =>
    serversOf(cluster).some(({ pid }) => pid !== before!.pid),
  );
  measured(
    "from SIGSTOP to another server (monitored each second, 2 s for an answer)",
    Date.now() - stoppedMs,
  );
  await cluster.settled();
  const [failed] = cluster.events.find({ type: "resource.failed", after: mark });
  expect(failed).toMatchObject({ resource: "server0_daemon", data: { task: "monitor", rc: "1" } });
  expect(serversOf(cluster).map(({ pid }) => pid)).not.toContain(before!.pid);
});

// Skipped without root and private namespaces
describe.runIf(KIND === "namespaces")("a SAN disk", () => {
  let device: string;
  beforeAll(() => {
    const image = join(cluster.layout.sharedDir, "san.img");
    execFileSync("truncate", ["-s", "16M", image]);
    execFileSync("mkfs.ext4", ["-q", "-F", image]);
    device = execFileSync("losetup", ["-f", "--show", image], { encoding: "utf8" }).trim();
  });
  afterAll(async () => {
    await cluster.close(); // close the cluster first, because a node has the disk mounted
    execFileSync("losetup", ["-d", device]);
  });

  test("a node whose paths to the disk are all dead is fenced, and the disk mounted elsewhere", async () => {
    const { dir } = cluster.layout;
    const powermt = join(dir, "powermt");
    const paths = (node: string, state: string): void =>
      writeFileSync(
        join(dir, `paths-${node}`),
        `  1 qla2xxx  sdb  SP A0  active  ${state}  0  0\n  2 qla2xxx  sdc  SP B0  active  ${state}  0  0\n`,
      );
    for (const node of cluster.machines.keys()) paths(node, "alive");
    writeFileSync(powermt, `#!/bin/sh\ncat ${dir}/paths-$(hostname)\n`, { mode: 0o755 });
    const directory = join(dir, "san");
    mkdirSync(directory);
    const parameters = { device, directory, fstype: "ext4", powermt };
    const pairs = Object.entries(parameters).map(
      ([name, value]) => `<nvpair id="san-${name}" name="${name}" value="${value}"/>`,
    );
    const xml = `<primitive id="san" class="ocf" provider="quorate" type="Filesystem-qla-monitor">
      <instance_attributes id="san-i">${pairs.join("")}</instance_attributes>
      <operations><op id="san-m" name="monitor" interval="1s" timeout="10s" on-fail="fence"/></operations>
    </primitive>`;
    const args = ["cib", "create", "--section", "resources", "--xml-text", xml];
    expect(await cluster.cli("node1", ...args)).toMatchObject({ code: 0 });
    const holder = async (): Promise<string | null> => {
      const found = (await cluster.status()).resources.find(({ id }) => id === "san");
      return found?.role === "Started" ? (found.nodes[0] ?? null) : null;
    };
    const node = await cluster.until("the disk to be mounted", holder, STEP_TIMEOUT_MS);
    const mark = cluster.events.mark();
    const lostMs = Date.now();
    paths(node, "dead");
    await cluster.until(
      "the disk on another node",
      async () => ![node, null].includes(await holder()),
      STEP_TIMEOUT_MS,
    );
    measured("from the death of the last path to the disk on another node", Date.now() - lostMs);
    const [fenced] = cluster.events.find({ type: "fencing.succeeded", after: mark });
    expect(fenced?.node).toBe(node);
    expect(
      cluster.machines.size - [...cluster.machines.values()].filter((one) => one.isOn()).length,
    ).toBe(1);
  });
});
