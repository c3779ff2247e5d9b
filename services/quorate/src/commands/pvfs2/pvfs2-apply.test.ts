/** The order of the steps, and interruptions. The suite `orangefs` uses real shared files. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { QuorateError } from "@quorate/core";
import { type SimulatedCluster, startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { weakKeyFinding } from "@quorate/health";
import { CONF_PATH } from "@quorate/pvfs2";
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";

const NODES = ["ash", "elm", "oak"];
const DAEMONS = [0, 1, 2].map((at) => `server${at}_daemon`);
const yaml = (servers: number): string =>
  JSON.stringify({
    fileSystem: "pvfs2-fs",
    servers: NODES.slice(0, servers).map((node, at) => ({
      node,
      name: `store${at}`,
      address: `198.51.100.10${at}/24`,
      device: `LABEL=store${at}`,
      mount: `/san/${at}`,
    })),
    spares: NODES.slice(servers),
    fenceDevices: [
      {
        name: "pdu",
        agent: "apc-pdu-snmp",
        parameters: { ip: "198.51.100.9", community: "private" },
        outlets: { ash: 1, elm: 2, oak: 3 },
      },
    ],
  });

let cluster: SimulatedCluster;
let shared: { file: { content: Uint8Array }; version: number } | null;
/** The servers that ran when the file was last shared. */
let runningAtShare: readonly string[];
let stateOfOak: string;

const running = () => DAEMONS.filter((id) => cluster.nodesOf(id).length > 0);
const conf = () => Buffer.from(shared!.file.content).toString();

async function apply(text: string, options = "", overrides = {}) {
  const { code, text: said } = await cluster.run(`pvfs2 apply - ${options}`.trim(), {
    readInput: async () => text,
    readFile: () => Promise.reject(Object.assign(new Error("none"), { code: "ENOENT" })),
    resolveHosts: (host: string) => (/^store\d$/.test(host) ? [`198.51.100.10${host.at(-1)}`] : []),
    ...overrides,
  });
  return { code, said };
}

beforeAll(async () => {
  cluster = await startSimulatedCluster();
  cluster.hasLocalAgents = false;
  const nodes = NODES.map((name, at) => ({ name, address: `127.0.0.${at + 1}` }));
  const config = JSON.stringify({
    cluster: "grove",
    node: "ash",
    nodes,
    nats: { servers: ["nats://127.0.0.1:1"] },
  });
  writeFileSync(join(cluster.agents, "..", "none.yaml"), config);
  Object.assign(cluster.client, {
    async readFile() {
      if (shared === null) throw new QuorateError("QUORATE_NOT_FOUND", "not shared");
      return shared;
    },
    async shareFile({ file, expected }) {
      if (expected !== (shared?.version ?? 0)) throw new QuorateError("QUORATE_CIB_STALE", "stale");
      [shared, runningAtShare] = [{ file, version: expected + 1 }, running()];
      return shared;
    },
    listFiles: async () => [
      {
        path: CONF_PATH,
        nodes: NODES.map((node) => ({
          node,
          state: node === "oak" ? stateOfOak : "current",
          kept: "",
        })),
      },
    ],
    status: async () => ({
      nodes: [],
      resources: [],
      conditions: [],
      failCounts: [],
      failedOperations: [],
    }),
  });
});
afterAll(() => cluster.stop());
beforeEach(async () => {
  vi.restoreAllMocks();
  cluster.load("");
  cluster.busyWith = () => [];
  const disks = [0, 1, 2].map((at) => `LABEL=store${at}`);
  cluster.devices = Object.fromEntries(NODES.map((node) => [node, disks]));
  [shared, stateOfOak] = [null, "current"];
  const { code, said } = await apply(yaml(2));
  expect(code, said).toBe(0);
  cluster.steps();
});

async function expectUnchanged(code: number, ...args: Parameters<typeof apply>): Promise<string> {
  const before = [cluster.cib().version.epoch, shared];
  const result = await apply(...args);
  expect(result.code, result.said).toBe(code);
  expect([cluster.cib().version.epoch, shared]).toEqual(before);
  return result.said;
}

test("the file precedes the first start, and a second run changes nothing", async () => {
  expect([runningAtShare, running()]).toEqual([[], DAEMONS.slice(0, 2)]);
  expect(await expectUnchanged(0, yaml(2))).toContain("No changes needed");
});

test("a retry limit that has become too low is raised only in an outage", async () => {
  await cluster.run("property set pause-tolerance=120s");
  const [, limit] = /Set: (ClientRetryLimit \d+)/.exec(await expectUnchanged(0, yaml(2)))!;
  expect((await apply(yaml(3), "--yes")).code).toBe(0);
  expect(conf()).toContain(limit);
});

test("an outage needs consent, and a dry run shows it", async () => {
  expect(await expectUnchanged(64, yaml(3))).toMatch(/UNMOUNT[^]*--yes/);
  await expectUnchanged(64, yaml(3), "", { askLine: async () => "n" });
  expect(
    JSON.parse(await expectUnchanged(0, yaml(3), "--dry-run --json", { writeError() {} })),
  ).toMatchObject({
    differences: expect.arrayContaining([`${CONF_PATH}: store2_tcp3334 is added as a data server`]),
    risks: [expect.stringContaining("all servers of pvfs2-fs stop")],
  });
});

test("the file is shared only when all servers have stopped, and a disabled one stays so", async () => {
  await cluster.run("resource disable server1");
  shared!.file.content = Buffer.from(`# caf\xE9\n${conf()}`, "latin1");
  const { code, said } = await apply(yaml(3), "", { askLine: async () => "y" });
  expect(code, said).toBe(0);
  expect([runningAtShare, running()]).toEqual([[], ["server0_daemon", "server2_daemon"]]);
  expect(said).toContain("Left disabled, as set in the cluster: server1_daemon");
  expect(Buffer.from(shared!.file.content).toString("latin1")).toMatch(
    /^# caf\xE9\n[^]*Alias store2/,
  );
  await expectUnchanged(0, yaml(3));
});

test.each([
  [
    "a device that no node has",
    () => yaml(3).replace("LABEL=store2", "LABEL=x"),
    "no node has LABEL=x",
  ],
  ["a name that does not resolve", () => yaml(3).replace('"store2"', '"stor2"'), "stor2"],
  ["an address that the name lacks", () => yaml(3).replace(".102", ".112"), "198.51.100.112"],
  ["an unknown node", () => yaml(3).replaceAll("oak", "oka"), "unknown node oka"],
  ["a local edit", () => ((stateOfOak = "differs"), yaml(3)), "oak keeps its local change"],
  [
    "a server in maintenance",
    async () => (await cluster.run("resource set-meta server0 maintenance true"), yaml(3)),
    "server0_daemon must stop",
  ],
])("%s is refused before the outage", async (_, prepare, want) => {
  expect(await expectUnchanged(107, await prepare(), "--yes")).toContain(want);
});

test("a computable cluster key, under which no file is shared, prevents the outage", async () => {
  const conditions = [weakKeyFinding("ash", { which: "current", file: "cluster.key" })];
  const status = await cluster.client.status();
  vi.spyOn(cluster.client, "status").mockResolvedValue({ ...status, conditions });
  await expectUnchanged(0, yaml(2));
  expect(await expectUnchanged(107, yaml(3), "--yes --force")).toContain("openssl rand");
});

function interruptedAtStop() {
  let interrupt = (): void => {};
  return {
    onInterrupt: (handler: () => void) => ((interrupt = handler), () => {}),
    write(text: string) {
      if (text.startsWith("Stopping all")) interrupt();
    },
  };
}

test("Ctrl-C during the stop starts the servers again, and says what is left", async () => {
  const { code, said } = await apply(yaml(3), "--yes", interruptedAtStop());
  expect([code, running(), conf().includes("store2")]).toEqual([130, DAEMONS.slice(0, 2), false]);
  expect(said).toContain("still disabled: server2_daemon");
  expect((await apply(yaml(3), "--yes")).code).toBe(0);
  expect(running()).toEqual(DAEMONS);
});

test("--force does not give a new server the disk of one that is disabled for fsck", async () => {
  await cluster.run("resource disable server1");
  cluster.steps();
  const text = yaml(3).replace("LABEL=store2", "/dev/disk/by-label/store1");
  expect(await expectUnchanged(107, text, "--yes --force")).toContain("both mount LABEL=store1");
});

test("two BMCs with one address are refused", async () => {
  await cluster.run("property set stonith-enabled=true");
  const description = JSON.parse(yaml(2));
  const parameters = { ip: "198.51.100.7", username: "admin", password: "secret" };
  for (const node of ["ash", "elm"])
    description.fenceDevices.push({ name: `bmc_${node}`, agent: "redfish", node, parameters });
  const said = await expectUnchanged(107, JSON.stringify(description), "--yes");
  expect(said).toMatch(/quorate: bmc_elm switches the same machine/);
});

describe("a second administrator", () => {
  const pushEdit = (): void => {
    const content = Buffer.from(`# mine\n${conf()}`);
    shared = { file: { ...shared!.file, content }, version: shared!.version + 1 };
  };
  const afterQuestion = (change: () => unknown) =>
    apply(yaml(3), "", { askLine: async () => (await change(), "y") });

  test("pushes an edit while the question is open, and the edit is kept", async () => {
    const { code, said } = await afterQuestion(pushEdit);
    expect(code, said).toBe(0);
    expect(conf()).toMatch(/^# mine\n[^]*Alias store2/);
  });

  test("begins maintenance while the question is open, and no server stops", async () => {
    const { code, said } = await afterQuestion(() =>
      cluster.run("resource set-meta server0 maintenance true"),
    );
    expect([code, cluster.steps()], said).toEqual([107, []]);
  });

  test("finishes the change while the question is open, and no second outage follows", async () => {
    await apply(yaml(3), "--yes", interruptedAtStop());
    const { code, said } = await afterQuestion(async () => {
      await apply(yaml(3), "--yes");
      cluster.steps();
    });
    expect([code, cluster.steps(), running()], said).toEqual([107, [], DAEMONS]);
    expect(said).toContain("the cluster has changed");
  });

  test("pushes an edit during the stop, and the servers start again", async () => {
    const write = (text: string): void => {
      if (text.startsWith("Stopping all")) pushEdit();
    };
    const { code, said } = await apply(yaml(3), "--yes", { write });
    expect([code, running()]).toEqual([1, DAEMONS.slice(0, 2)]);
    expect(said).toContain(`somebody else has shared ${CONF_PATH}`);
  });

  test("interrupts the same change, and no server keeps running with the old file", async () => {
    const shareFile = cluster.client.shareFile.bind(cluster.client);
    vi.spyOn(cluster.client, "shareFile").mockImplementationOnce(async (request) => {
      await apply(yaml(3), "--yes", interruptedAtStop());
      cluster.steps();
      return shareFile(request);
    });
    const { code, said } = await apply(yaml(3), "--yes");
    expect([code, runningAtShare], said).toEqual([0, DAEMONS.slice(0, 2)]);
    const steps = cluster.steps().join("\n");
    for (const id of DAEMONS) expect(steps).toMatch(new RegExp(`start ${id}`, "i"));
  });
});

const CALLS = [
  ["cibApply", 1],
  ["perform", 1],
  ["shareFile", 1],
  ["perform", 2],
] as const;
test.each(CALLS.flatMap(([call, nth]) => [false, true].map((isDone) => ({ call, nth, isDone }))))(
  "after a node is lost in $call $nth (committed: $isDone), a new run finishes",
  async ({ call, nth, isDone }) => {
    const real = cluster.client[call];
    let calls = 0;
    vi.spyOn(cluster.client, call).mockImplementation(async (...args) => {
      if (++calls !== nth) return real(...args);
      if (isDone) await real(...args);
      throw new QuorateError("QUORATE_UNAVAILABLE", "the node is gone");
    });
    const { code, said } = await apply(yaml(3), "--yes");
    expect(code, said).not.toBe(0);
    if (running().length === 0) expect(said).toContain("still disabled: server0_daemon");
    expect((await apply(yaml(3), "--yes")).code).toBe(0);
    expect([runningAtShare, running()]).toEqual([[], DAEMONS]);
    expect(conf().match(/Alias /g)).toHaveLength(3);
    await expectUnchanged(0, yaml(3));
  },
);
