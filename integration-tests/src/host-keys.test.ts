/** Tests two nodes whose only fence device, a PDU with SSH, gets a new host key. */
import { type MenuServer, startMenuServer } from "@quorate/fixtures/pdu-ssh-server";
import { afterAll, beforeAll, expect, test } from "vitest";
import { STEP_TIMEOUT_MS, type TestCluster, startTestCluster } from "./testbed/test-cluster.ts";

const NODES = ["node1", "node2"];
const wait = { timeout: STEP_TIMEOUT_MS, interval: 500 };

let cluster: TestCluster;
let strip: MenuServer;
const login = { user: "apc", password: "topsecret" };

async function succeed(node: string, line: string): Promise<string> {
  const { code, stdout, stderr } = await cluster.cli(node, ...line.split(" "));
  expect(code, stdout + stderr).toBe(0);
  return stdout;
}

const changedKey = async (node: string) =>
  (await cluster.status(node)).conditions.find(({ kind }) => kind === "host-key-changed");
const awaitReady = (node: string): Promise<void> =>
  expect.poll(async () => (await cluster.status(node)).twoNodes?.phase, wait).toBe("ready");

beforeAll(async () => {
  cluster = await startTestCluster({ nodes: 2, groups: 1, properties: { "two-node": "true" } });
  const { pdu } = cluster;
  strip = await startMenuServer({
    ...login,
    address: pdu.address,
    kind: "apc-cli",
    outlets: () =>
      Object.entries(pdu.state()).map(([number, isOn]) => ({ number, name: `o${number}`, isOn })),
    turn: (number, on) => void pdu.command(Number(number), on ? 1 : 2),
    faultOf: () => "none",
  });
  const map = NODES.map((node) => `${node}:${cluster.outletOf(node)}`).join(";");
  const access = `ip=${pdu.address} ipport=${strip.port} username=apc password=${login.password}`;
  await succeed("node1", `fence create strip apc-pdu-ssh ${access} pcmk_host_map=${map}`);
  await succeed("node1", "resource delete pdu");
});
afterAll(async () => {
  await cluster?.close();
  await strip?.close();
});

test("a changed key is critical, and stops the checks but no fencing", async () => {
  await awaitReady("node1");
  const victim = (await cluster.nodeOf(0))!;
  // The node without resources must lose a race, so it fences only if a device answers
  const survivor = NODES.find((node) => node !== victim)!;
  const client = cluster.client(survivor);
  await expect.poll(() => client.getDocument("host-keys"), wait).not.toBeNull();
  await succeed(survivor, "fence rehearse");

  strip.replaceHostKey();
  const rehearsal = await cluster.cli(survivor, "fence", "rehearse");
  const passwords = strip.passwordsReceived();
  expect(rehearsal.stdout.match(/FAILED.*quorate fence accept-key strip/g)).toHaveLength(2);
  await expect.poll(() => changedKey(survivor), wait).toMatchObject({ severity: "critical" });
  await succeed(survivor, "resource restart strip");
  expect((await cluster.status(survivor)).failCounts).toEqual([]);
  expect(strip.passwordsReceived()).toBe(passwords);

  await cluster.crash(victim);
  await expect.poll(() => cluster.nodeOf(0), wait).toBe(survivor);
  expect(cluster.pdu.state()[cluster.outletOf(victim)]).toBe(false);
  await cluster.powerOn(victim);
  await awaitReady(survivor);

  const { command } = (await changedKey(victim))!;
  await succeed(victim, command!.replace("quorate ", ""));
  await expect
    .poll(async () => (await cluster.cli(survivor, "fence", "rehearse")).code, wait)
    .toBe(0);
  await expect.poll(() => changedKey(survivor), wait).toBeUndefined();
  expect(cluster.owners.conflicts()).toEqual([]);
});
