/** `quorate database status`, from the nodes' facts to its output. */
import {
  NODES,
  type SimulatedCluster,
  startSimulatedCluster,
} from "@quorate/fixtures/simulated-cluster";
import { nodeIntent } from "@quorate/operations";
import { databaseStatuses } from "@quorate/policy-engine";
import { afterAll, beforeAll, expect, test } from "vitest";

const ID = { resource: "shop-ha", primitive: "shop" };
const SERVER = { version: "15.1", installedVersion: "15.1", pendingRestart: ["max_connections"] };
const KEPT = { kind: "kept", cause: "/shop.lost-1 (2 GB)" };

let cluster: SimulatedCluster;

beforeAll(async () => {
  cluster = await startSimulatedCluster();
  cluster.load(`primitive shop ocf:test:pgsqlms params readable_attribute=shop-readable
clone shop-ha shop meta promotable=true
location not-oak shop-ha -inf: oak
primitive shop-address ocf:test:IPaddr2 params ip=10.0.0.100
colocation beside inf: shop-address shop-ha:Promoted
primitive shop-read-address ocf:test:IPaddr2 params ip=10.0.0.101
location reads shop-read-address rule 100: shop-readable eq 1`);
  await set(
    ["ash", "master-shop", "30"],
    ["elm", "master-shop", "20"],
    ["elm", "shop-readable", "1"],
  );
  cluster.client.getRun = async () => null;
  cluster.client.databases = async () => {
    const replica = {
      cib: cluster.cib(),
      view: { members: NODES.map((node) => ({ node })) },
      nodes: new Map([...NODES, "yew"].map((node) => [node, { condition: "member" }])),
      documents: new Map(),
    };
    const storage = { freePercent: 61, lowPath: null, kept: [] };
    const lag = { unit: "bytes", amount: 12_000 };
    const copies = [
      { ...ID, node: "ash", state: "current", cause: "" },
      { ...ID, node: "elm", state: "lagging", cause: "it lags", lag },
    ];
    const inspected = [
      { ...ID, node: "ash", storage, server: SERVER, faults: [] },
      { ...ID, node: "elm", storage, server: { ...SERVER, installedVersion: "15.2" }, faults: [] },
      { ...ID, node: "oak", storage, faults: [KEPT] },
    ];
    return databaseStatuses(replica, { copies, inspected }, 0);
  };
});
afterAll(() => cluster.stop());

async function set(...values: readonly (readonly [string, string, string])[]): Promise<void> {
  const intents = values.map((value) => nodeIntent(...value));
  await cluster.client.perform({ intents, refuses: "unchecked", by: "test" });
  cluster.steps();
}

test("shows the servers, the addresses, and what to type", async () => {
  const { code, text } = await cluster.run("database status");
  expect(code).toBe(0);
  expect(text).toMatchInlineSnapshot(`
    "NODE  ROLE     LAG    FREE  PENDING
    ash   primary  -      61 %  restart
    elm   standby  12 kB  61 %  restart
    oak   stopped  -      61 %  -
    yew   offline  -      -     -

    Address 10.0.0.100 is on ash
    Read address 10.0.0.101 is on elm

    warning: The copy of shop on elm is not current: it lags
             Wait until it has caught up. To work without it: quorate health accept replication elm
    note: oak keeps previous data of shop: /shop.lost-1 (2 GB)
          Delete it when you no longer need it
    note: shop is stopped on oak
          For the reason: quorate why shop-ha
    note: A change of max_connections needs a restart on ash, elm
          To apply it: quorate database restart shop
    note: PostgreSQL 15.2 is installed, but 15.1 still runs on elm
          To apply it: quorate database restart shop
    "
  `);
});

test("finds a database by its clone, and has JSON", async () => {
  const { text } = await cluster.run("database status shop-ha --output-as json");
  expect(JSON.parse(text).databases[0].copies[1]).toMatchObject({
    node: "elm",
    role: "standby",
    lagBytes: 12_000,
    pendingRestart: ["max_connections"],
  });
});

test("shows a halted run, even before its database has resources", async () => {
  const work = { database: "new", verb: "create", at: 0, steps: [{}], undo: [], results: [] };
  const state = { state: "halted", reason: "no space", by: "root", startedAtMs: 0 };
  const run = { kind: "database", ...state, options: {}, nodes: [], turn: null, work };
  cluster.client.getRun = async () => run;
  const { code, text } = await cluster.run("database status new");
  expect(code).toBe(0);
  expect(text).toMatch(/create of new has HALTED: no space.*: quorate database resume/s);
  expect((await cluster.run("database status shop")).text).not.toContain("HALTED");
});

test("names the databases if there is none of that name", async () => {
  const result = await cluster.run("database status other");
  expect(result).toEqual({ code: 105, text: expect.stringContaining("The cluster has: shop") });
});
