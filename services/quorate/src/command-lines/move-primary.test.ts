import { movesInForce } from "@quorate/cib";
import { fakeClusterStatus } from "@quorate/fixtures/cluster-status";
import { type SimulatedCluster, startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { nodeIntent } from "@quorate/operations";
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { ScoreSettling } from "../commands/resources/score-settling.ts";

const by = "test";
const VETO = "the agent has vetoed promoting dbs on oak";
let cluster: SimulatedCluster;

beforeAll(async () => void (cluster = await startSimulatedCluster()));
afterAll(() => cluster.stop());
beforeEach(async () => {
  cluster.busyWith = () => [];
  cluster.load("primitive db ocf:test:Service\nclone dbs db meta promotable=true");
  await setScores({ ash: "1001", elm: "990", oak: "-1000" });
  cluster.steps();
});

async function setScores(scores: Record<string, string | null>): Promise<void> {
  const intents = Object.entries(scores).map(([node, one]) => nodeIntent(node, "master-db", one));
  await cluster.client.perform({ intents, refuses: "unchecked", by });
}

const pins = (): readonly unknown[] => movesInForce(cluster.cib().root);

test.each(["-1000", null])("a move to a copy with the score %s is refused", async (oak) => {
  await setScores({ oak });
  expect(await cluster.run("resource move dbs oak")).toEqual({
    code: 107,
    text: expect.stringContaining(VETO),
  });
  expect([cluster.steps(), pins()]).toEqual([[], []]);
});

test.each([
  "resource move dbs oak --force",
  "resource move dbs oak --no-wait",
  "resource move dbs oak --keep",
  "resource move dbs oak --keep --promoted",
  "crm crm_resource --move -r dbs -N oak --promoted",
  "crm resource move dbs oak",
  "pcs resource move-with-constraint dbs oak --promoted",
])("%s warns, and sets the constraint", async (line) => {
  expect(await cluster.run(line)).toEqual({ code: 0, text: expect.stringContaining(VETO) });
  expect(pins()).toHaveLength(1);
});

test("the API and the console warn", async () => {
  const move = { resource: "dbs", node: "oak" };
  expect((await cluster.client.previewAction({ kind: "move", ...move })).warnings.join()).toContain(
    VETO,
  );
  expect((await cluster.client.moveResource({ ...move, by })).warnings.join()).toContain(VETO);
});

test("a move away from the only good copy is refused, or warns", async () => {
  await setScores({ elm: "-1" });
  expect([(await cluster.run("resource move dbs")).code, pins()]).toEqual([1, []]);
  expect([(await cluster.run("resource move dbs --keep")).code, pins()]).toEqual([107, []]);
  expect((await cluster.run("resource move dbs --keep --force")).text).toContain("allows no copy");
});

test("a switchover leaves no constraint once the scores have followed it", async () => {
  const asked = Promise.withResolvers<void>();
  cluster.busyWith = () => {
    asked.resolve();
    return ["db"];
  };
  const moving = cluster.run("resource move dbs elm");
  await Promise.race([asked.promise, moving]);
  await setScores({ ash: "1000", elm: "1001" });
  cluster.busyWith = () => [];
  expect((await moving).text).toBe("dbs is promoted on elm, and stays there\n");
  expect(pins()).toEqual([]);
});

test("a switchover waits for a promotable standby, and warns if none comes", async () => {
  const asked = Promise.withResolvers<void>();
  cluster.busyWith = () => {
    asked.resolve();
    return ["db"];
  };
  const moving = cluster.run("resource move dbs elm --wait 5");
  await Promise.race([asked.promise, moving]);
  await setScores({ ash: "-1", elm: "1001" });
  cluster.busyWith = () => [];
  expect(await moving).toEqual({ code: 0, text: expect.stringContaining("no promotable standby") });
});

test("so does a move that takes the primary along", async () => {
  cluster.load(`primitive db ocf:test:Service
clone dbs db meta promotable=true
primitive ip ocf:test:Service
colocation together inf: ip dbs:Promoted`);
  await setScores({ ash: "1001", elm: "990", oak: "-1000" });
  cluster.steps();
  const query = cluster.client.cibQuery.bind(cluster.client);
  const spy = vi.spyOn(cluster.client, "cibQuery").mockImplementation(async (...request) => {
    if (cluster.nodesOf("ip").includes("elm")) await setScores({ ash: "-1" });
    return query(...request);
  });
  onTestFinished(() => spy.mockRestore());
  expect((await cluster.run("resource move ip elm --wait 1")).text).toContain(
    "no promotable standby",
  );
});

test("wait healthy waits for a standby before its warning is due, unless that is accepted", async () => {
  const dbs = { id: "dbs", promotable: true, nodes: ["ash"], children: [], pendingTask: null };
  const status = fakeClusterStatus({ conditions: [], resources: [dbs as never] });
  vi.spyOn(cluster.client, "status").mockResolvedValue(status);
  const document = vi.spyOn(cluster.client, "getDocument").mockResolvedValue(null);
  onTestFinished(() => void vi.restoreAllMocks());
  const wait = () => cluster.run("wait healthy --stable 0 --timeout 200ms");
  expect(await wait()).toEqual({
    code: 124,
    text: expect.stringContaining("oak cannot be promoted"),
  });
  const text = JSON.stringify([{ kind: "redundancy", subject: "oak", by, untilMs: null }]);
  document.mockResolvedValueOnce({ text } as never);
  expect((await wait()).code).toBe(0);
  await setScores({ oak: "5" });
  expect((await wait()).code).toBe(0);
});

test.each([
  { name: "a round after their last change", scoreAt: (at: number) => Math.min(at, 5), want: 17 },
  { name: "after four rounds at the latest", scoreAt: (at: number) => at, want: 48 },
])("scores count as settled $name", ({ scoreAt, want }) => {
  const settling = new ScoreSettling();
  const second = Array.from({ length: 100 }).findIndex((_, at) => {
    const scores = {
      byNode: new Map([["ash", scoreAt(at)]]),
      primitives: [],
      monitorIntervalMsMax: 10_000,
    };
    return settling.isSettled(scores, { nowMs: at * 1_000, isBusy: false });
  });
  expect(second).toBe(want);
});
