import { movesInForce } from "@quorate/cib";
import { type SimulatedCluster, startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { blocksWork } from "@quorate/health";
import { nodeIntent } from "@quorate/operations";
import { sharedNodeFindings } from "@quorate/policy-engine";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";

const NOTHING = "Nothing to move: stickiness keeps no resource from a better node\n";
const TWO = "primitive a ocf:test:Service\nprimitive b ocf:test:Service";
const SERVERS = TWO.replaceAll("Service", "PVFS2");
const HOMES = "location la a 1: elm\nlocation lb b 100: oak";
const DATABASE = `primitive db ocf:test:Service
clone dbs db meta promotable=true
primitive ip ocf:test:Service
colocation with inf: ip dbs:Promoted
location home dbs role=Promoted 50: elm`;
let cluster: SimulatedCluster;

beforeAll(async () => void (cluster = await startSimulatedCluster()));
afterAll(() => cluster.stop());
afterEach(() => expect(movesInForce(cluster.cib().root)).toEqual([]));

async function set(name: string, values: Record<string, string | null>): Promise<void> {
  const intents = Object.entries(values).map(([node, one]) => nodeIntent(node, name, one));
  await cluster.client.perform({ intents, refuses: "unchecked", by: "test" });
  cluster.steps();
}

/** Leaves all resources on ash, as after a repair of the other nodes. */
async function loadOnAsh(statements: string, stickiness = "200"): Promise<void> {
  cluster.role = "administrator";
  cluster.busyWith = () => [];
  cluster.load(`rsc_defaults resource-stickiness=${stickiness}\n${statements}`);
  await set("standby", { elm: "on", oak: "on" });
  await set("master-db", { ash: "10" });
  await set("standby", { elm: null, oak: null });
}

const shared = (): ReturnType<typeof sharedNodeFindings> =>
  sharedNodeFindings(cluster.cib(), Date.now());

test.each(["200", "INFINITY"])(
  "an operator moves one at a time, with stickiness %s",
  async (stickiness) => {
    await loadOnAsh(`${TWO}\n${HOMES}`, stickiness);
    cluster.role = "operator";
    const seen = new Set<string>();
    cluster.busyWith = () => {
      seen.add([...cluster.nodesOf("a"), ...cluster.nodesOf("b")].join());
      return [];
    };
    expect(await cluster.run("resource rebalance")).toEqual({
      code: 0,
      text: "Moving a from ash to elm\nMoving b from ash to oak\nDone\n",
    });
    expect([...seen]).toEqual(["elm,ash", "elm,oak"]);
    expect((await cluster.run("resource rebalance")).text).toBe(NOTHING);
  },
);

test.each([
  { name: "equal scores", crm: TWO, want: NOTHING },
  {
    name: "a colocation",
    crm: `${TWO}\ncolocation c inf: b a\nlocation l b 5: oak`,
    want: "Would move a from ash to oak\n  and with it b from ash to oak\n",
  },
  {
    name: "a group",
    crm: `${TWO}\ngroup g a b\nlocation l g 1: elm`,
    want: "Would move g from ash to elm\n",
  },
  {
    name: "a clone",
    crm: `${TWO}\nclone c a meta clone-max=1\nlocation l c 5: oak`,
    want: "Would move c from ash to oak\n",
  },
  {
    name: "a server without a home",
    crm: `${SERVERS}\nlocation l a 100: ash`,
    want: "Would move b from ash to elm\n",
  },
  { name: "servers with one home", crm: `${SERVERS}\nlocation l { a b } 100: ash`, want: NOTHING },
  {
    name: "an order",
    crm: `${TWO}\norder o Mandatory: a b\nlocation l a 5: oak`,
    want: "Would move a from ash to oak\n  which restarts b\n",
  },
  { name: "colocated servers", crm: `${SERVERS}\ncolocation c inf: b a`, want: NOTHING },
])("a dry run with $name", async ({ crm, want }) => {
  await loadOnAsh(crm);
  expect(await cluster.run("resource rebalance --dry-run")).toEqual({ code: 0, text: want });
  expect(cluster.steps()).toEqual([]);
  expect(shared()).toHaveLength(crm.includes("PVFS2") && want !== NOTHING ? 1 : 0);
});

test.each(["", " --dry-run"])("an observer may not rebalance%s", async (option) => {
  await loadOnAsh(`${TWO}\n${HOMES}`);
  cluster.role = "observer";
  expect([(await cluster.run(`resource rebalance${option}`)).code, cluster.steps()]).toEqual([
    4,
    [],
  ]);
});

test("a rebalancing ends the condition of a shared node, which blocks no rolling work", async () => {
  await loadOnAsh(`${SERVERS}\n${HOMES}`);
  expect(shared()).toMatchObject([{ node: "ash", command: "quorate resource rebalance" }]);
  expect(shared().some(blocksWork)).toBe(false);
  const { text } = await cluster.run("resource rebalance --output-as json");
  expect(JSON.parse(text)).toMatchObject({ moves: [{ to: "elm" }, { to: "oak" }], skipped: [] });
  expect(shared()).toEqual([]);
});

test("a primary moves by a ban, which cannot outweigh a later veto", async () => {
  await loadOnAsh(DATABASE);
  await set("master-db", { elm: "5", oak: "5" });
  const kinds = new Set<string>();
  cluster.busyWith = () => {
    for (const { kind } of movesInForce(cluster.cib().root)) kinds.add(kind);
    return [];
  };
  expect((await cluster.run("resource rebalance")).text).toContain(
    "the primary of dbs from ash to elm",
  );
  expect([cluster.nodesOf("ip"), [...kinds]]).toEqual([["elm"], ["ban"]]);
});

test.each(["-1", null])("a preferred copy with the score %s is not promoted", async (elm) => {
  await loadOnAsh(DATABASE);
  await set("master-db", { elm });
  expect((await cluster.run("resource rebalance")).text).toContain("vetoed promoting db on elm");
  expect(cluster.steps()).toEqual([]);
});

test("a second rebalancing is refused, and Ctrl-C removes the constraint", async () => {
  await loadOnAsh(`${TWO}\n${HOMES}`);
  const begun = Promise.withResolvers<void>();
  cluster.busyWith = () => {
    begun.resolve();
    return ["a"];
  };
  const handlers: (() => void)[] = [];
  const first = cluster.run("resource rebalance", {
    onInterrupt(handler) {
      handlers.push(handler);
      return () => {};
    },
  });
  await begun.promise;
  expect((await cluster.run("resource rebalance")).code).toBe(107);
  for (const handler of handlers) handler();
  expect([(await first).code, cluster.nodesOf("b")]).toEqual([130, ["ash"]]);
});

test("a move whose target drops out ends the command", async () => {
  await loadOnAsh(`${TWO}\n${HOMES}`);
  const begun = Promise.withResolvers<void>();
  cluster.busyWith = () => {
    begun.resolve();
    return ["a"];
  };
  const running = cluster.run("resource rebalance");
  await begun.promise;
  await set("standby", { elm: "on" });
  expect(await running).toEqual({
    code: 1,
    text: expect.stringContaining("elm can no longer take a"),
  });
  expect(cluster.nodesOf("b")).toEqual(["ash"]);
});

test("a command whose clock is wrong sets no lease", async () => {
  await loadOnAsh(`${TWO}\n${HOMES}`);
  const { code } = await cluster.run("resource rebalance", {
    wallMs: () => Date.now() + 3_600_000,
  });
  expect([code, cluster.steps()]).toEqual([107, []]);
});

test.each([
  { name: "an interrupted switchover keeps its lease", isInterrupted: true, want: [130, 1] },
  { name: "a finished switchover fails", isInterrupted: false, want: [1, 0] },
])("while the scores favour the old primary, $name", async ({ isInterrupted, want }) => {
  await loadOnAsh(DATABASE);
  await set("master-db", { elm: "5", oak: "5" });
  const begun = Promise.withResolvers<void>();
  cluster.busyWith = () => {
    begun.resolve();
    return ["db"];
  };
  const handlers: (() => void)[] = [];
  const running = cluster.run("resource rebalance", {
    onInterrupt(handler) {
      handlers.push(handler);
      return () => {};
    },
  });
  await begun.promise;
  await set("master-db", { ash: "5000" });
  cluster.busyWith = () => [];
  for (const handler of isInterrupted ? handlers : []) handler();
  expect([(await running).code, movesInForce(cluster.cib().root).length]).toEqual(want);
  await cluster.run("resource clear dbs");
});
