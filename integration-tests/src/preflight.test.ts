/** Tests `quorate preflight` on a running cluster, both healthy and deliberately broken. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { PreflightFinding } from "@quorate/client";
import { afterAll, beforeAll, expect, test } from "vitest";
import { KIND, type TestCluster, startTestCluster, testAgents } from "./testbed/test-cluster.ts";

/** An agent whose `validate-all` misses the program with its resource's name, except on node1. */
const AGENT = `#!/bin/sh
case $1 in
  meta-data) echo '<resource-agent name="Needy"><actions><action name="validate-all"/></actions></resource-agent>';;
  validate-all) [ $(uname -n) = node1 ] || { echo "ocf-exit-reason:Setup problem: couldn't find command: $OCF_RESOURCE_INSTANCE" >&2; exit 5; };;
  *) exit 7;;
esac
`;

let cluster: TestCluster;
beforeAll(async () => {
  // Setting `pause-tolerance` makes the output independent of the platform that runs the test.
  cluster = await startTestCluster({
    nodes: 3,
    groups: 2,
    properties: { "pause-tolerance": "0" },
  });
});
afterAll(() => cluster?.close());

async function findings(): Promise<readonly PreflightFinding[]> {
  const { code, stdout, stderr } = await cluster.cli("node1", "preflight", "--json");
  expect(code, stderr).toBe(1);
  const { rows, isWell } = JSON.parse(stdout) as { rows: PreflightFinding[]; isWell: boolean };
  expect(isWell).toBe(false);
  return rows.filter(({ level }) => level !== "ok");
}

// This test needs namespaces, because without namespaces all nodes have the same host name
// Skipped without root and private namespaces
test.runIf(KIND === "namespaces")("a healthy cluster passes all checks", async () => {
  const { code, stdout, stderr } = await cluster.cli("node2", "preflight");
  expect(code, stdout + stderr).toBe(0);
  process.stdout.write(stdout);
  const [title, , ...rows] = stdout.trimEnd().split("\n");
  expect(title).toBe("Cluster test, 3 nodes: no problems");
  expect(rows.map((row) => row.split(/\s+/, 2).join(" "))).toEqual([
    "ok answers",
    "ok names",
    "ok clocks",
    "ok links",
    "ok devices",
    "ok addresses",
    "ok programs",
    "ok starts",
    "ok fencing",
    "ok versions",
    "ok space",
  ]);
  expect(cluster.switchings).toEqual([]);
});

test.runIf(KIND === "namespaces")("reports each problem with a remedy", async () => {
  const provider = join(testAgents(cluster.layout.dir), "test");
  mkdirSync(provider, { recursive: true });
  writeFileSync(join(provider, "Needy"), AGENT, { mode: 0o755 });
  // This address is already in use outside the cluster, by the test network's bridge
  const taken = cluster.layout.hostAddress;
  const off = (id: string): string =>
    `<meta_attributes id="${id}-m"><nvpair id="${id}-r" name="target-role" value="Stopped"/></meta_attributes>`;
  const xml = `<group id="new">${off("new")}
    <primitive id="strange" class="ocf" provider="quorate" type="IPaddr2">
      <instance_attributes id="s-i"><nvpair id="s-ip" name="ip" value="${taken}"/></instance_attributes>
    </primitive><primitive id="needy" class="ocf" provider="test" type="Needy"/>
    <primitive id="fuser" class="ocf" provider="test" type="Needy"/></group>`;
  const create = ["cib", "create", "--section", "resources", "--xml-text", xml];
  const created = await cluster.cli("node1", ...create);
  expect(created, created.stderr).toMatchObject({ code: 0 });
  const cib = await cluster.client("node1").cibQuery("resources");
  const [disk = "", other = ""] = [...cib.xml.matchAll(/name="device" value="([^"]+)"/g)].map(
    ([, device]) => device,
  );
  const node3 = cluster.machine("node3");
  const broken = await node3.run(`hostname else && mount --bind ${other} ${disk}`);
  expect(broken, broken.stderr).toMatchObject({ code: 0 });

  const found = await findings();
  expect(found.map(({ check, node, level }) => `${level} ${check} ${node}`)).toEqual([
    "error devices node3",
    "error addresses null",
    "error programs node2",
    "error programs node3",
    "error programs node3",
    "warning names node3",
    "warning programs node2",
  ]);
  const texts = found.map(({ text }) => text).join("\n");
  expect(texts).toContain(`${disk} (server0_fs) is not the same as on node1: it holds ext4`);
  expect(texts).toContain(`${taken} (strange) is used by a machine outside the cluster`);
  expect(texts).toContain("ocf:test:Needy needs the program needy");
  // fuser is installed, so node2 suspects the sandbox, which hides its server's mount
  expect(texts).toContain("(fuser) was not checked: validate-all needs the program fuser");
  expect(found.every(({ remedy }) => remedy !== null)).toBe(true);
  const { stdout } = await cluster.cli("node3", "preflight");
  process.stdout.write(stdout);
  await node3.run(`hostname node3; umount ${disk}`);
});

test("reports a node that is off, and still checks the others", async () => {
  await cluster.crash("node3");
  await cluster.until("the others to miss it", async () => {
    const { nodes } = await cluster.client("node1").status();
    return nodes.some(({ name, online }) => name === "node3" && !online);
  });
  const found = await findings();
  expect(found).toContainEqual({
    check: "answers",
    node: "node3",
    level: "error",
    text: "could not be checked: it is unreachable",
    remedy: "start the node with the same version as the others, then run: quorate preflight",
  });
});
