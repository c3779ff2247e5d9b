/** A standby or ban that leaves a running service no node needs --force. pcs and crm only warn. */
import type { QuorateClient } from "@quorate/client";
import {
  NODES,
  type SimulatedCluster,
  startSimulatedCluster,
} from "@quorate/fixtures/simulated-cluster";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";

const DB = `primitive db ocf:test:Service
location home db 100: elm
location cli-ban-db-on-ash db -inf: ash
location never db -inf: oak
`;
const PRIMARY = `primitive pg ocf:test:Service
clone pgs pg meta promotable=true
location first pgs role=Promoted 100: elm
node elm attributes master-pg=10
`;
const OUTAGE = /db would have no node: .*cli-ban-db-on-ash.* quorate resource clear db/;
const UNSAFE = 107;
let cluster: SimulatedCluster;

beforeAll(async () => void (cluster = await startSimulatedCluster()));
afterAll(() => cluster.stop());
beforeEach(() => {
  Object.assign(cluster, { role: "administrator", isBusy: false });
  cluster.load(DB);
});

async function exits(code: number, line: string): Promise<string> {
  const result = await cluster.run(line);
  expect(result.code, result.text).toBe(code);
  return result.text.replaceAll(/\s+/g, " ");
}

describe.each([
  { role: "administrator", isBusy: false },
  { role: "administrator", isBusy: true },
  { role: "operator", isBusy: false },
])("$role, busy node: $isBusy", (setting) => {
  test.each([
    "node standby elm",
    "node standby elm --for-reboot yes",
    "resource ban db",
    "resource ban db elm --lifetime 1h",
    "resource move db --keep",
  ])("%s names the forgotten ban, and needs --force", async (line) => {
    Object.assign(cluster, setting);
    const text = await exits(UNSAFE, line);
    expect(text).toMatch(OUTAGE);
    expect(text).toContain("Nothing was changed. To accept the outage, use --force");
    expect(text).not.toContain("damage data");
    expect(cluster.nodesOf("db")).toEqual(["elm"]);
    await exits(0, `${line} --force`);
    expect(cluster.nodesOf("db")).toEqual([]);
  });
});

test("the remedy works, and an idle node needs none", async () => {
  await exits(0, "node standby oak");
  await exits(0, "resource clear db");
  expect(await exits(0, "node standby elm")).not.toContain("warning");
  expect(cluster.nodesOf("db")).toEqual(["ash"]);
});

test("the remedy of a ban is not to drop that ban", async () => {
  await exits(0, "resource clear db");
  await exits(0, "node standby ash");
  expect(await exits(UNSAFE, "resource ban db elm")).toContain("quorate node online ash");
});

test("a dry run fails as the change would, and a mistyped node is reported as such", async () => {
  expect(await exits(UNSAFE, "node standby elm --dry-run")).toMatch(OUTAGE);
  expect(await exits(105, "node standby elk")).toContain("elm");
});

test.each(["meta target-role=Stopped", "meta expect-failover=false"])(
  "a service with %s needs no --force",
  async (meta) => {
    cluster.load(DB.replace("Service", `Service ${meta}`));
    await exits(0, "node standby elm");
  },
);

test("a dependent and the last promoted instance count too", async () => {
  cluster.load(`${PRIMARY}primitive ip ocf:test:Service\ncolocation with inf: ip pgs:Promoted`);
  const text = await exits(UNSAFE, "resource ban pgs elm --promoted");
  expect(text).toMatch(/ip would have no node.*pgs would have no promoted instance/);
});

test("an address whose rule follows the primary's attribute is no outage", async () => {
  cluster.load(`${PRIMARY}node ash attributes master-pg=5
primitive ip ocf:test:Service
location follow ip rule -inf: not_defined readable`);
  await cluster.client.setAttribute({ node: "elm", name: "readable", value: "1" });
  expect(cluster.nodesOf("ip")).toEqual(["elm"]);
  await exits(0, "node standby elm");
});

test("a service whose rule follows the attribute of a resource that moves is no outage", async () => {
  cluster.load(`primitive mark ocf:pacemaker:attribute
location home mark 100: elm
primitive ip ocf:test:Service
location follow ip rule -inf: not_defined opa-mark`);
  await cluster.client.setAttribute({ node: "elm", name: "opa-mark", value: "1" });
  expect(cluster.nodesOf("ip")).toEqual(["elm"]);
  await exits(0, "node standby elm");
});

test.each([false, true])("a standby that was suspended counts, busy node: %s", async (isBusy) => {
  cluster.load(`${DB}node elm attributes standby=on`);
  await cluster.client.setAttribute({ node: "elm", name: "standby", value: "off" });
  expect(cluster.nodesOf("db")).toEqual(["elm"]);
  cluster.isBusy = isBusy;
  expect(await exits(UNSAFE, "node standby elm")).toMatch(OUTAGE);
});

test("the standby of all nodes at once gives that as the cause", async () => {
  const text = await exits(0, "pcs node standby --all");
  expect(text).toContain("warning: db would have no node: the cluster has no other node");
});

test("of two standbys at the same time, the second is refused", async () => {
  await exits(0, "resource clear db");
  // The command plans by itself, and the other standby is stored between its check and its write
  cluster.isBusy = true;
  let other: Promise<string> | undefined;
  const client: QuorateClient = {
    ...cluster.client,
    async cibApply(...request) {
      await (other ??= exits(0, "node standby ash"));
      return cluster.client.cibApply(...request);
    },
  };
  const { code } = await cluster.run("node standby elm", { connect: async () => client });
  expect([code, cluster.nodesOf("db")]).toEqual([UNSAFE, ["elm"]]);
});

test.each([
  "pcs node standby elm",
  "pcs resource ban db elm",
  "crm node standby elm",
  "crm node standby elm reboot",
  "crm crm_attribute -N elm -n standby -v on",
  "crm crm_resource --ban -r db -N elm",
])("%s only warns", async (line) => {
  expect(await exits(0, line)).toMatch(OUTAGE);
  expect(cluster.nodesOf("db")).toEqual([]);
});

test("the stop of a node only warns", async () => {
  const nodes = NODES.map((name) => ({
    name,
    online: true,
    resourceCount: 1,
    attributes: {},
    links: [],
  }));
  const running = { ...(await cluster.client.status()), haveQuorum: true, nodes };
  const client = { ...cluster.client, status: async () => running as never };
  const { code, text } = await cluster.run("node stop elm --wait 0", {
    connect: async () => client,
  });
  expect([code, text.replaceAll(/\s+/g, " ")]).toEqual([0, expect.stringMatching(OUTAGE)]);
});

test("the API and the console's preview make the same check", async () => {
  const { client } = cluster;
  const refusal = { code: "QUORATE_UNSAFE", message: expect.stringMatching(OUTAGE) };
  const standby = { node: "elm", standby: true, by: "t" };
  await expect(client.standbyNode(standby)).rejects.toMatchObject(refusal);
  await expect(client.moveResource({ resource: "db", by: "t" })).rejects.toMatchObject(refusal);
  for (const action of [
    { kind: "standby", node: "elm" },
    { kind: "ban", resource: "db", node: "elm" },
  ] as const) {
    await expect(client.previewAction(action)).rejects.toMatchObject(refusal);
    const { steps } = await client.previewAction({ ...action, force: true });
    expect(steps).toMatchObject([{ text: expect.stringContaining("db") }]);
  }
  await client.standbyNode({ ...standby, force: true });
  expect(cluster.nodesOf("db")).toEqual([]);
});
