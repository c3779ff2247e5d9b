/** The commands that ask for a check of the replication before they act. */
import { movesInForce } from "@quorate/cib";
import { fakeClusterStatus } from "@quorate/fixtures/cluster-status";
import {
  NODES,
  type SimulatedCluster,
  startSimulatedCluster,
} from "@quorate/fixtures/simulated-cluster";
import { QuorateError } from "@quorate/core";
import { type Copy, finding } from "@quorate/health";
import { nodeIntent } from "@quorate/operations";
import { afterAll, beforeAll, beforeEach, expect, test, vi } from "vitest";

const STALE = "The copy of db on elm is not current";
let cluster: SimulatedCluster;

beforeAll(async () => {
  cluster = await startSimulatedCluster();
  const nodes = NODES.map((name) => ({ name, online: true, state: "online" }));
  const clone = { id: "dbs", nodes: NODES, promotable: true, pendingTask: null, children: [] };
  const status = { node: "ash", dc: "ash", nodes, resources: [clone], conditions: [] };
  cluster.client.status = async () => fakeClusterStatus({ ...status, atMs: Date.now() });
  cluster.client.planRun = async () => ({ turns: [], obstacles: [] });
  cluster.client.getRun = async () => null;
});
afterAll(() => cluster.stop());
beforeEach(() => load(""));

async function load(more: string): Promise<void> {
  cluster.load(`primitive db ocf:test:drbd\nclone dbs db meta promotable=true
primitive ip ocf:test:Service\ncolocation beside inf: ip dbs:Promoted\n${more}`);
  const intents = NODES.map((node, at) => nodeIntent(node, "master-db", String(30 - 10 * at)));
  await cluster.client.perform({ intents, refuses: "unchecked", by: "test" });
  cluster.steps();
}

function report(states: Record<string, Copy["state"]>, accepted = false): void {
  const head = { resource: "dbs", primitive: "db", cause: "why", accepted };
  cluster.client.replication = async () =>
    NODES.map((node) => ({ ...head, node, state: states[node] ?? "current" }));
}

test.each([
  ["dbs elm", { elm: "stale" }],
  ["dbs", { elm: "lagging" }],
  ["ip elm", { elm: "failed" }],
  ["dbs elm", { ash: "failed" }],
] as const)("move %s is refused with %o", async (words, states) => {
  report(states);
  const result = await cluster.run(`resource move ${words} --wait 1`);
  expect(result).toEqual({ code: 107, text: expect.stringContaining("Nothing was changed") });
  expect([cluster.steps(), movesInForce(cluster.cib().root)]).toEqual([[], []]);
});

test.each([
  { node: "elm", kind: "access", code: 107 },
  { node: "elm", kind: "settings", code: 107 },
  { node: "oak", kind: "settings", code: 107 },
  { node: "ash", kind: "access", code: 0 },
  { node: "elm", kind: "space", code: 0 },
])("a move to elm exits with $code, if $node has the fault $kind", async ({ node, kind, code }) => {
  const head = { resource: "dbs", primitive: "db", state: "current", cause: "", accepted: false };
  const faults = [{ kind, cause: "FILE line 3", accepted: false }];
  cluster.client.replication = async () =>
    NODES.map((one) => ({ ...head, node: one, faults: one === node ? faults : [] }));
  const result = await cluster.run("resource move dbs elm --wait 5");
  expect([result.code, result.text.includes("FILE line 3")]).toEqual([code, code !== 0]);
});

test.each([
  { name: "if forced", states: { elm: "stale" }, flag: " --force" },
  { name: "if accepted", states: { elm: "failed" }, accepted: true },
  { name: "away from a failed disk", states: { ash: "stale", oak: "stale" } },
  { name: "without a check", states: { elm: "unchecked" }, text: "is not checked: why" },
])("a move goes ahead $name", async ({ states, accepted, flag = "", text = "" }) => {
  report(states, accepted);
  expect((await cluster.run(`resource move dbs elm --wait 1${flag}`)).text).toContain(text);
  expect(cluster.nodesOf("ip")).toEqual(["elm"]);
});

test.each([
  { kind: "move", resource: "dbs", node: "elm" },
  { kind: "move", resource: "dbs" },
  { kind: "move", resource: "ip", node: "elm" },
  { kind: "ban", resource: "dbs", node: "ash" },
] as const)("the console's %o is refused, also after a good preview", async (action) => {
  const { client } = cluster;
  const refusal = { code: "QUORATE_UNSAFE", message: expect.stringContaining(STALE) };
  report({ oak: "stale" });
  const { fingerprint } = await client.previewAction(action);
  report({ elm: "lagging" });
  await expect(client.previewAction(action)).rejects.toMatchObject(refusal);
  await expect(client.applyAction({ action, fingerprint, by: "test" })).rejects.toMatchObject(
    refusal,
  );
  expect(movesInForce(cluster.cib().root)).toEqual([]);
});

test.each([
  { state: "stale", force: true, text: STALE },
  { state: "unchecked", force: false, text: "is not checked: why" },
] as const)("the API warns of a $state copy with force=$force", async ({ state, force, text }) => {
  const action = { kind: "move", resource: "dbs", node: "elm", force } as const;
  report({ elm: state });
  const { fingerprint, warnings } = await cluster.client.previewAction(action);
  expect(warnings.join()).toContain(text);
  await cluster.client.applyAction({ action, fingerprint, by: "test" });
  cluster.steps();
  expect(cluster.nodesOf("ip")).toEqual(["elm"]);
});

test.each([
  "pcs resource move-with-constraint dbs elm --promoted",
  "pcs resource move ip elm",
  "pcs resource ban dbs ash",
  "crm resource move ip elm",
  "crm crm_resource --move -r dbs -N elm --promoted",
  "crm crm_resource --ban -r dbs -N ash",
])("%s only adds a warning on stderr", async (line) => {
  const run = async (elm: Copy["state"]) => {
    await load("rsc_defaults resource-stickiness=1000");
    report({ elm });
    let errors = "";
    const result = await cluster.run(line, { writeError: (part) => void (errors += part) });
    cluster.steps();
    return { ...result, isWarned: errors.includes(STALE), nodes: cluster.nodesOf("ip") };
  };
  const usual = await run("current");
  expect(usual).toMatchObject({ code: 0, isWarned: false, nodes: ["elm"] });
  expect(await run("stale")).toEqual({ ...usual, isWarned: true });
});

test("crm moves although the check fails, and asks for none without a switchover", async () => {
  await load("primitive web ocf:test:Service");
  const check = vi.fn(() => Promise.reject(new QuorateError("QUORATE_TIMEOUT", "no answer")));
  cluster.client.replication = check;
  expect((await cluster.run("crm resource ban web ash")).code).toBe(0);
  expect(check).not.toHaveBeenCalled();
  expect(await cluster.run("crm resource move ip elm")).toEqual({
    code: 0,
    text: expect.stringContaining("replication is not checked: no answer"),
  });
});

test("the console refuses a move to a copy that DRBD has banned", async () => {
  await load("location drbd-fence-by-handler-r0 dbs rule $role=Promoted -inf: #uname ne ash");
  report({ elm: "stale" });
  const action = { kind: "move", resource: "ip", node: "elm" } as const;
  await expect(cluster.client.previewAction(action)).rejects.toThrow(STALE);
});

test("standby warns of the copies that remain, and goes ahead", async () => {
  report({ elm: "stale" });
  expect((await cluster.run("node standby elm --dry-run")).text).not.toContain(STALE);
  const result = await cluster.run("node standby ash");
  expect(result).toEqual({ code: 0, text: expect.stringContaining(`warning: ${STALE}`) });
});

test("wait healthy does not rely on the recorded conditions", async () => {
  const line = "wait healthy --stable 0 --timeout 1s";
  report({ elm: "stale" });
  expect(await cluster.run(line)).toEqual({ code: 124, text: expect.stringContaining(STALE) });
  report({ elm: "stale" }, true);
  expect((await cluster.run(line)).code).toBe(0);
});

test("the copies that a run will wait for are named before it", async () => {
  report({ elm: "stale" });
  const { text } = await cluster.run("rolling reboot --dry-run");
  expect(text).toContain(STALE);
});

test("rebalance promotes no copy that lags", async () => {
  await load("rsc_defaults resource-stickiness=1000");
  await cluster.run("configure location home dbs role=Promoted 100: elm");
  report({ elm: "lagging" });
  const result = await cluster.run("resource rebalance --wait 1");
  expect(result).toEqual({ code: 107, text: expect.stringContaining(STALE) });
  expect(cluster.nodesOf("ip")).toEqual(["ash"]);
});

test("a move that must wait for the end of a standby says that it is not checked", async () => {
  await cluster.run("node standby elm");
  expect((await cluster.run("resource move dbs elm")).text).toContain("move that happens later");
});

test("a move to a copy that DRBD has banned is refused, and not left for later", async () => {
  await load("location drbd-fence-by-handler-r0 dbs rule $role=Promoted -inf: #uname ne ash");
  report({ elm: "stale" });
  const result = await cluster.run("resource move ip elm --wait 1");
  expect(result).toEqual({ code: 107, text: expect.stringContaining(STALE) });
  expect(movesInForce(cluster.cib().root)).toEqual([]);
});

test("a move that would get an NFS server's node fenced needs --force", async () => {
  await load("primitive nfs ocf:test:nfsserver\nlocation home nfs 10: ash");
  const conditions = [finding("nfs-setup/init-script", { resource: "nfs", nodes: "ash" })];
  const status = await cluster.client.status();
  cluster.client.status = async () => ({ ...status, conditions });
  expect((await cluster.run("resource move nfs elm --wait 1")).code).toBe(107);
  await cluster.run("resource move nfs elm --wait 1 --force");
  expect(cluster.nodesOf("nfs")).toEqual(["elm"]);
});

test("a move that would leave a Lustre target mounted is refused", async () => {
  await load("primitive ost ocf:test:Lustre\nlocation home ost 10: ash");
  const values = { resource: "ost", nodes: "ash", device: "/dev/mapper/ost" };
  const conditions = [finding("lustre-setup/device", values)];
  const status = await cluster.client.status();
  cluster.client.status = async () => ({ ...status, conditions });
  expect((await cluster.run("resource move ost elm --wait 1")).code).toBe(107);
});
