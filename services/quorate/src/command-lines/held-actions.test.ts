/** Tests what commands say when a disk may not stop under an unmanaged database. */
import type { QuorateClient } from "@quorate/client";
import { fakeClusterStatus } from "@quorate/fixtures/cluster-status";
import { type SimulatedCluster, startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { finding } from "@quorate/health";
import { planRun } from "@quorate/policy-engine";
import { readState } from "@quorate/scheduler";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";

const SITE = `primitive disk ocf:test:Service
primitive db ocf:test:Service
order disk-first Mandatory: disk db
colocation on-disk inf: db disk
location home disk 100: elm`;
const HELD = "The stop of disk on elm is held: db uses it there";
const REMEDY = "quorate resource manage db";
let cluster: SimulatedCluster;
let attributes: Record<string, string>;
let conditions: object[];

beforeAll(async () => void (cluster = await startSimulatedCluster()));
afterAll(() => cluster.stop());
beforeEach(async () => {
  [attributes, conditions] = [{}, []];
  cluster.load(SITE);
  expect((await run("resource unmanage db")).text).not.toContain("warning");
});

const status: QuorateClient["status"] = async () => {
  const state = readState(cluster.cib(), Date.now());
  const shutdown = "shutdown" in attributes;
  const nodes = state.nodes.map((one) => ({ ...one, attributes, shutdown, links: [] }));
  const resources = state.resources.map((one) => {
    return {
      ...one,
      kind: "primitive",
      nodes: one.runningOn,
      unmanaged: !one.managed,
      children: [],
    };
  });
  return fakeClusterStatus({ node: "ash", dc: "ash", nodes, resources, conditions } as never);
};

function run(line: string, more: Partial<QuorateClient> = {}): ReturnType<SimulatedCluster["run"]> {
  const setAttribute: QuorateClient["setAttribute"] = async ({ name, value }) => {
    if (value === null) delete attributes[name];
    else attributes[name] = value;
  };
  return cluster.run(line, {
    connect: async () => ({ ...cluster.client, status, setAttribute, ...more }),
  });
}

test.each([
  ["node standby elm", 0],
  ["node standby elm --dry-run", 0],
  ["resource disable disk", 0],
  ["resource disable disk --dry-run --output-as json", 0],
  ["resource update disk size=2", 0],
  ["resource update disk size=2 --dry-run", 0],
  ["resource ban disk elm", 0],
  ["resource restart disk", 1],
  ["node stop elm", 1],
  ["pcs node standby elm", 0],
  ["crm resource stop disk", 0],
  ["crm crm_standby -N elm -v on", 0],
])("%s names the hold and its remedy", async (line, exit) => {
  const { code, text } = await run(line);
  expect(text).toContain(HELD);
  expect(text).toContain(REMEDY);
  expect([code, cluster.nodesOf("disk"), attributes]).toEqual([exit, ["elm"], {}]);
});

test("a move that is held fails, and says why once", async () => {
  await run("constraint delete on-disk");
  const { code, text } = await run("resource move disk oak");
  expect([code, text.split(REMEDY).length - 1]).toEqual([1, 1]);
});

test("the remedy for a stack names the unmanaged user at its top", async () => {
  cluster.load(
    `${SITE}\nprimitive lun ocf:test:Service\norder o Mandatory: lun disk\nlocation l lun 100: elm`,
  );
  await run("resource unmanage db");
  await run("node standby elm");
  expect((await run("why lun")).text).toMatch(/stop of lun .*disk uses it.*resource manage db/);
});

test("a dry run shows the stop of a managed user that the scheduler leaves running", async () => {
  cluster.load(`primitive volume ocf:test:Service\nclone volumes volume
primitive mirror ocf:test:Service\nclone mirrors mirror meta promotable=true
primitive mount ocf:test:Service\nlocation primary mirrors role=Promoted 100: ash
order a Mandatory: volumes mirrors\norder b Mandatory: mirrors:promote mount:start
colocation c inf: mirrors volumes\ncolocation d inf: mount mirrors:Promoted`);
  await run("node standby oak");
  expect(cluster.nodesOf("mount")).toEqual(["ash"]);
  expect((await run("node online oak --dry-run")).text).toMatch(
    /would (stop|restart) mount on ash/,
  );
});

test.each([
  ["why disk", 0],
  ["why db", 0],
  ["wait healthy --stable 0 --timeout 300ms", 124],
  ["crm crm_resource --wait --timeout 1s", 124],
])("%s shows the hold until the remedy is typed", async (line, code) => {
  await run("node standby elm");
  expect(await run(line)).toEqual({ code, text: expect.stringContaining(HELD) });
  await run("resource manage db");
  expect(cluster.nodesOf("disk")).toEqual(["ash"]);
  expect(await run(line)).toEqual({ code: 0, text: expect.not.stringContaining("held") });
});

test.each(["wait healthy --stable 0", "wait resource db"])(
  "%s does not trust an unconfirmed copy",
  async (line) => {
    conditions = [finding("resource-unconfirmed", { resource: "db", node: "elm" })];
    const text = expect.stringContaining("confirm-stopped db --node elm");
    expect(await run(`${line} --timeout 300ms`)).toEqual({ code: 124, text });
  },
);

test("node stop refuses only on the node of an unconfirmed copy", async () => {
  conditions = [finding("resource-unconfirmed", { resource: "web", node: "oak" })];
  expect([(await run("node stop oak --wait 0")).code, attributes]).toEqual([1, {}]);
  expect((await run("node stop ash --wait 0")).code).toBe(0);
});

test("the log of an unconfirmed copy does not call its probe ok", async () => {
  const probe = {
    resource: "db",
    node: "elm",
    task: "monitor",
    status: "done",
    rc: 5,
    intervalMs: 0,
  };
  const rest = {
    startedAtMs: 0,
    elapsedMs: 1,
    exitReason: "",
    evidence: [],
    stdout: "",
    stderr: "",
  };
  const resourceLog = async () => ({ records: [{ ...probe, ...rest }], silentNodes: [] }) as never;
  expect((await run("resource log db", { resourceLog })).text).toContain("monitor: not installed");
});

test("rolling work does not begin", () => {
  const { obstacles } = planRun(cluster.cib(), Date.now(), { nodes: ["elm"], dc: "ash" });
  expect(obstacles).toEqual([expect.stringContaining(REMEDY)]);
});

test("the mark of a system shutdown precedes the request, and ends with it", async () => {
  expect((await run("node stop elm --system-shutdown --wait 0")).code).toBe(0);
  expect(Object.keys(attributes)).toEqual(["#system-shutdown", "shutdown"]);
  await run("node start elm --wait 0");
  expect(attributes).toEqual({});
});

test("an ordinary request does not inherit the mark of an interrupted one", async () => {
  attributes = { "#system-shutdown": "1" };
  expect((await run("node stop oak --wait 0")).code).toBe(0);
  expect(Object.keys(attributes)).toEqual(["shutdown"]);
});

test("confirm-stopped needs a node", async () => {
  const sent: object[] = [];
  const confirmStopped = async (request: object): Promise<void> => void sent.push(request);
  const line = "resource confirm-stopped db --node elm";
  expect((await run("resource confirm-stopped db", { confirmStopped })).code).toBe(64);
  expect((await run(line, { confirmStopped })).code).toBe(0);
  expect(sent).toMatchObject([{ resource: "db", node: "elm" }]);
});

test.each(["resource disable db", "resource cleanup db"])(
  "the dry run of `%s` knows an unconfirmed copy",
  async (line) => {
    cluster.load("primitive db ocf:test:Service\nlocation away db -inf: ash");
    const [node] = cluster.nodesOf("db");
    cluster.leaveUnconfirmed("db", node!);
    const { code, text } = await run(`${line} --dry-run`);
    expect([code, text]).toEqual([0, expect.stringMatching(/db .*may still/)]);
  },
);
