/** Tests when nats-server is reloaded or restarted after keys, addresses or settings change. */
import { X509Certificate } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { DEFAULT_PORTS, type NodeName } from "@quorate/core";
import {
  type BusChange,
  type BusProbe,
  type KeyRing,
  readPreviousBus,
  silentLogger,
  writePreviousBus,
  writeNetwork,
} from "@quorate/runtime";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { findNatsServer } from "@quorate/fixtures/nats-server";
import { type BusConfigSync, createBusConfigSync } from "./bus-config-sync.ts";
import { createExtraSettings } from "./extra-nats-settings.ts";

const [OLD, NEW] = ["the old key, long enough", "the new key, long enough"];
let folder: string;
let configSync: BusConfigSync;
let nowMs: number;
const keys: { ring: KeyRing } = { ring: { key: OLD, former: null } };
let changes: BusChange[];
let isDeaf = false;
let clockStepMs: number;
let probed: BusProbe;
let probes: number;
const errors: string[] = [];
const log = { ...silentLogger, error: (_: object, text: string): void => void errors.push(text) };

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-bus-config-"));
  mkdirSync(join(folder, "data"));
  nowMs = 0;
  clockStepMs = 0;
  probed = { kind: "current" };
  probes = 0;
  keys.ring = { key: OLD, former: null };
  changes = [];
  errors.length = 0;
  // The tests poll by hand. The periodic poll gets a fake timer, so that it cannot interleave
  vi.useFakeTimers({ toFake: ["setTimeout"] });
  configSync = createBusConfigSync({
    config: {
      cluster: "web",
      node: "n1" as NodeName,
      nodes: [{ name: "n1", address: "10.0.0.1" }],
      nats: { servers: [] } as never,
      membership: { links: [] } as never,
      paths: { data: join(folder, "data") } as never,
    },
    configFile: join(folder, "quorate.yaml"),
    ring: keys,
    server: {
      take: async (change) => {
        await Promise.resolve();
        changes.push(change);
        if (isDeaf) throw new Error("no answer");
      },
    },
    probe: async () => {
      probes += 1;
      return probed;
    },
    clock: { nowMs: () => nowMs, wallMs: () => Date.now() + nowMs + clockStepMs },
    log,
  });
  vi.useRealTimers();
});
afterEach(async () => {
  await configSync.close();
  rmSync(folder, { recursive: true, force: true });
});

const text = (): string => readFileSync(join(folder, "data/nats-server.conf"), "utf8");
const users = (): number => text().match(/user: "executor-/g)?.length ?? 0;
const authorities = (): number =>
  readFileSync(join(folder, "data/tls/ca.pem"), "utf8").match(/BEGIN/g)?.length ?? 0;

test("keeps the nats-server from before `init --adopt` running until all nodes are ready", async () => {
  const node = { name: "n1", address: "10.0.0.1", witness: false };
  const network = { nodes: [node], links: [], ports: DEFAULT_PORTS };
  const paths = { data: join(folder, "data") };
  const old = join(folder, "nats-server.conf");
  writeFileSync(old, "listen: 4222");
  await writePreviousBus(paths, { servers: [], user: "", passwordFile: null, tls: undefined });
  await writeNetwork(paths, { ...network, former: ["n1"] });
  await configSync.poll();
  expect([changes, existsSync(old), users()]).toEqual([[], true, 1]);
  await writeNetwork(paths, network);
  await configSync.poll();
  expect([changes, existsSync(old)]).toEqual([[], true]);
  nowMs += 3_000; // by now every node knows that all nodes are ready to switch
  isDeaf = true;
  await configSync.poll();
  expect(await readPreviousBus(paths)).not.toBeNull();
  isDeaf = false;
  nowMs += 10_000;
  await configSync.poll();
  expect([changes, existsSync(old)]).toEqual([["restart", "restart"], false]);
  expect(readFileSync(`${old}.before-adopt`, "utf8")).toBe("listen: 4222");
  expect(await readPreviousBus(paths)).toBeNull();
});

test("accepts the previous key until 30 s after the rotation ends", async () => {
  await configSync.poll();
  expect([users(), authorities(), changes]).toEqual([1, 1, ["restart"]]);
  const steps: { atMs: number; ring: KeyRing; want: number; change: BusChange[] }[] = [
    { atMs: 1_000, ring: { key: OLD, former: null }, want: 1, change: [] },
    { atMs: 2_000, ring: { key: NEW, former: OLD }, want: 2, change: ["reload"] },
    { atMs: 60_000, ring: { key: NEW, former: OLD }, want: 2, change: [] },
    { atMs: 61_000, ring: { key: NEW, former: null }, want: 2, change: ["reload"] },
    { atMs: 90_000, ring: { key: NEW, former: null }, want: 2, change: [] },
    { atMs: 92_000, ring: { key: NEW, former: null }, want: 1, change: ["reload"] },
  ];
  for (const { atMs, ring, want, change } of steps) {
    changes = [];
    nowMs = atMs;
    keys.ring = ring;
    await configSync.poll();
    expect([atMs, users(), authorities(), changes]).toEqual([atMs, want, want, change]);
  }
});

test("retries a failed restart request", async () => {
  isDeaf = true;
  await configSync.poll();
  isDeaf = false;
  nowMs = 5_000;
  await configSync.poll();
  nowMs = 11_000;
  await configSync.poll();
  nowMs = 30_000;
  await configSync.poll();
  expect(changes).toEqual(["restart", "restart"]);
  expect(errors).toHaveLength(1);
});

test("renews certificates in time, and restarts only when the first peer is added", async () => {
  await configSync.poll();
  changes = [];
  nowMs = 200 * 86_400_000;
  await configSync.poll();
  expect(changes).toEqual(["reload"]);
  const paths = { data: join(folder, "data") };
  const ports = { nats: 4222, routes: 6222, control: 7421 };
  const node = (at: number) => ({ name: `n${at}`, address: `10.0.0.${at}`, witness: false });
  await writeNetwork(paths, { nodes: [node(1), node(2)], links: [], ports });
  await configSync.poll();
  await writeNetwork(paths, { nodes: [node(1), node(2), node(3)], links: [], ports });
  await configSync.poll();
  expect(changes).toEqual(["reload", "restart", "reload"]);
});

test("reports invalid extra settings and keeps the last valid ones", async () => {
  const file = join(folder, "nats-server-more.conf");
  const path = dirname(await findNatsServer(join(import.meta.dirname, "../../../../.cache")));
  const paths = { data: join(folder, "data") };
  const make = () => createExtraSettings({ file, paths, log, path });
  const more = make();
  const read = async (settings: string): Promise<string> => {
    writeFileSync(file, settings);
    return more.read();
  };
  expect(await more.read()).toBe("");
  const good = `\n# From ${file}\nlogtime: true\n`;
  expect(await read("logtime: true\n\n")).toBe(good);
  expect(errors).toEqual([]);
  expect(await read("max_conections: 5")).toBe(good);
  expect(await read("accounts { A {} }")).toBe(good);
  expect(errors).toEqual([
    `${file} is invalid; nats-server keeps its previous settings`,
    `${file} is invalid; nats-server keeps its previous settings`,
  ]);
  expect(more.problem).toContain("is invalid and ignored");
  writeFileSync(join(folder, "data/nats-server.conf"), `listen: 1\n${good}`);
  expect(await make().read(), "also after a restart").toBe(good);
  expect(await read("")).toBe("");
});

async function pass(seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second += 1) {
    await configSync.poll(); // waits for the poll that the background timer started
    nowMs += 1_000;
    await configSync.poll();
  }
}

test("a certificate issued with the clock years behind is renewed when the clock steps", async () => {
  clockStepMs = -3 * 365 * 86_400_000;
  await pass(1);
  changes = [];
  clockStepMs = 0;
  await pass(1);
  const { validToDate } = new X509Certificate(readFileSync(join(folder, "data/tls/node.pem")));
  expect([validToDate > new Date(), changes]).toEqual([true, ["reload"]]);
});

test("adding, changing or removing a setting that cannot be reloaded restarts", async () => {
  await pass(1);
  changes = [];
  const http = 'http: "127.0.0.1:8222"';
  for (const settings of ["debug: true", http, `# on\n${http}\nping_max: 3`, "http: 8223", ""]) {
    writeFileSync(join(folder, "nats-server-more.conf"), settings);
    await pass(1);
  }
  expect(changes).toEqual(["reload", "restart", "reload", "restart", "restart"]);
});

test("reloads a server with a stale configuration, restarts it once, then reports it", async () => {
  await pass(10);
  expect(probes, "a verified server is left alone").toBe(1);
  changes = [];
  probed = { kind: "stale", reason: "it refuses the current cluster key" };
  keys.ring = { key: NEW, former: OLD };
  await pass(19);
  expect(configSync.problems()).toEqual([]);
  await pass(30);
  expect(changes).toEqual(["reload", "reload", "restart"]);
  const fault = expect.stringMatching(/refuses the current cluster key.*systemctl restart/);
  expect(configSync.keyStatus()).toEqual({ isLoaded: false, acceptsFormer: true, fault });
  expect(configSync.problems()).toEqual([fault]);
  probed = { kind: "current" };
  await pass(10);
  expect([configSync.problems(), configSync.keyStatus().isLoaded]).toEqual([[], true]);
});

test("a server that does not answer is not restarted, and its key is not confirmed", async () => {
  probed = { kind: "unanswered", reason: "ECONNREFUSED" };
  await pass(40);
  expect(changes).toEqual(["restart"]); // the restart that loads the first configuration
  const fault = "its nats-server does not answer";
  expect(configSync.keyStatus()).toMatchObject({ isLoaded: false, fault });
});
