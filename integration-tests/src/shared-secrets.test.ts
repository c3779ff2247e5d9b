/** Changes the PDU's password while a node is off, and lets that node fence with the new one. */
import { mkdirSync, readFileSync, readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { cliArguments } from "@quorate/fixtures/installation";
import { runProcess } from "@quorate/runtime";
import { afterEach, expect, test } from "vitest";
import { STEP_TIMEOUT_MS, type TestCluster, startTestCluster } from "./testbed/test-cluster.ts";

const NEW = "Zq7-changed";
const LIMIT_MS = 6 * STEP_TIMEOUT_MS;

let cluster: TestCluster;
afterEach(() => cluster?.close());

const copyOn = (node: string): string =>
  join(cluster.machine(node).place.dir, "data", "secrets", "pdu");
const share = (value: string, node = "node1") =>
  cluster.client(node).setSecret({ name: "pdu", value, by: "test" });

async function cli(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await cluster.cli("node1", ...args);
  expect(code, stdout + stderr).toBe(0);
  return stdout;
}

async function useSecret(): Promise<void> {
  await share("private");
  await cli("resource", "update", "pdu", "community=secret:pdu");
  await cluster.settled();
}

async function awaitSwitchedOff(node: string, before: number): Promise<void> {
  await cluster.until(
    `the PDU to switch ${node} off`,
    async () => cluster.switchings.slice(before).some((one) => one.node === node && !one.powered),
    2 * STEP_TIMEOUT_MS,
  );
}

test(
  "a node that was off gets the changed password, and fences with it",
  { timeout: LIMIT_MS },
  async () => {
    cluster = await startTestCluster({ nodes: 3, groups: 1 });
    await useSecret();
    // Without its outlet, the fenced node stays off
    await cli("property", "set", "stonith-action=off");
    await cluster.client("node1").fenceNode({ node: "node3", action: "off", by: "test" });
    await cluster.settled(["node1", "node2"]);

    cluster.pdu.setCommunity(NEW);
    const refused = await cluster.client("node1").rehearseFencing();
    expect(refused.filter(({ isProven }) => isProven)).toEqual([]);
    expect(await share(NEW)).toMatchObject({
      usedBy: ["pdu"],
      storedOn: ["node1", "node2"],
      unreachable: ["node3"],
    });
    expect(readFileSync(copyOn("node3"), "utf8")).toBe("private\n");

    const mark = cluster.events.mark();
    await cluster.powerOn("node3");
    await cluster.settled();
    expect(readFileSync(copyOn("node3"), "utf8")).toBe(`${NEW}\n`);
    // The start of the device there has not tried the old password
    expect(cluster.events.find({ type: "resource.failed", node: "node3", after: mark })).toEqual(
      [],
    );

    // A directory in place of its copy leaves node1 unable to fence, so node3 must do it
    rmSync(copyOn("node1"));
    mkdirSync(copyOn("node1"));
    expect(await cli("secret", "list")).toContain("node1 lacks the current version of pdu");
    const { stdout: readiness } = await cluster.cli("node2", "readiness");
    expect(readiness).toMatch(/on\s+node1:\s+the\s+current\s+version\s+of\s+the\s+secret\s+pdu/);
    const before = cluster.switchings.length;
    await cluster.crash("node2");
    await awaitSwitchedOff("node2", before);
    const fencing = await cluster.until("the fencing to be recorded", async () => {
      const history = await cluster.client("node3").fenceHistory({ node: "node2" });
      return history.find(({ outcome }) => outcome === "succeeded") ?? null;
    });
    expect(fencing).toMatchObject({ gateway: "node3" });
    expect(cluster.owners.conflicts()).toEqual([]);

    const logs = readdirSync(cluster.layout.dir, { recursive: true, encoding: "utf8" })
      .filter((name) => name.endsWith(".log"))
      .map((name) => readFileSync(join(cluster.layout.dir, name), "utf8"));
    expect(logs.join()).toContain("changed the shared secret pdu");
    expect(logs.join().includes(NEW)).toBe(false);
  },
);

test(
  "one of two nodes fences with its copy after a restart without quorum",
  { timeout: LIMIT_MS },
  async () => {
    cluster = await startTestCluster({ nodes: 2, groups: 1, properties: { "two-node": "true" } });
    await useSecret();
    await cli("property", "set", "stonith-action=off");
    await cluster.until(
      "the pair to be ready",
      async () => (await cluster.status("node1")).twoNodes?.phase === "ready",
      STEP_TIMEOUT_MS,
    );
    cluster.pdu.setCommunity(NEW);
    expect((await share(NEW)).storedOn).toEqual(["node1", "node2"]);

    const before = cluster.switchings.length;
    // The PDU refuses every password until the services have restarted
    cluster.pdu.setCommunity("locked");
    await cluster.crash("node2");
    await cluster.machine("node1").killProgram("node");
    cluster.machine("node1").startProgram("node");
    await cluster.until(
      "node1 to answer without quorum",
      async () => !(await cluster.status("node1")).haveQuorum,
      STEP_TIMEOUT_MS,
    );
    expect(cluster.switchings.slice(before)).toEqual([]);
    cluster.pdu.setCommunity(NEW);
    await awaitSwitchedOff("node2", before);
    await cluster.settled(["node1"]);
    expect(readFileSync(copyOn("node1"), "utf8")).toBe(`${NEW}\n`);
    expect(cluster.owners.conflicts()).toEqual([]);
  },
);

test(
  "the command tests the device, and a witness keeps its copy without a store",
  { timeout: LIMIT_MS },
  async () => {
    cluster = await startTestCluster({ nodes: 3, groups: 1, witnesses: ["node3"] });
    await useSecret();
    const socket = `unix:${join(cluster.machine("node1").place.dir, "run", "policy-engine.sock")}`;
    const set = (stdin: string) =>
      runProcess({
        command: process.execPath,
        args: [...cliArguments(), "--connect", socket, "secret", "set", "pdu"],
        env: { HOME: cluster.layout.dir },
        stdin,
        timeoutMs: 2 * STEP_TIMEOUT_MS,
      }).result;
    cluster.pdu.setCommunity(NEW);
    const mistyped = await set(`${NEW}x\n`);
    expect(mistyped.stderr).toContain("the fence device pdu fails with this value");
    expect(mistyped.stdout + mistyped.stderr).not.toContain(NEW);
    expect(await set(`${NEW}\r\n`)).toMatchObject({
      code: 0,
      stdout: "pdu: stored on node1, node2 and node3\nThe fence device pdu answers with it.\n",
    });

    const witness = cluster.machine("node3");
    const written = statSync(copyOn("node3")).mtimeMs;
    await witness.killProgram("node");
    rmSync(join(witness.place.dir, "data", "policy-engine"), { recursive: true });
    witness.startProgram("node");
    await cluster.until(
      "the witness to be readmitted",
      () => cli("node", "replace", "node3"),
      STEP_TIMEOUT_MS,
    );
    await cluster.until(
      "the witness to catch up",
      async () => (await cluster.client("node1").listSecrets())[0]!.storedOn.includes("node3"),
      STEP_TIMEOUT_MS,
    );
    expect(statSync(copyOn("node3")).mtimeMs).toBe(written);
  },
);
