/** bin/quorate-bus-server keeps the replicas equal when a second nats-server joins or returns. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { globSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "@quorate/fixtures/free-ports";
import { addMissingReplicas, connectBus, ensureEventStream, silentLogger } from "@quorate/runtime";
import { natsServerConfig } from "@quorate/setup";
import { beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { debianServer, enableLoopback } from "./packages.ts";

const LAUNCHER = join(import.meta.dirname, "../../../bin/quorate-bus-server");
const POLL = { timeout: 60_000, interval: 200 };
const GENERATED = "# Written by Quorate\n";
const RESTORED = "Restored 1 messages";

beforeAll(enableLoopback);

async function makeServers() {
  const program = join(await debianServer("nats-server", "trixie"), "usr/sbin/nats-server");
  const root = mkdtempSync(join(tmpdir(), "quorate-nats-second-"));
  const addresses = (await freePorts(6)).map((port) => `127.0.0.1:${port}`);
  const bus = await connectBus({ servers: [addresses[0]], name: "test", log: silentLogger });
  onTestFinished(async () => {
    await bus.close();
    rmSync(root, { recursive: true, force: true });
  });

  async function start(at, { peers = [], header = GENERATED, edit = (text) => text } = {}) {
    const dir = join(root, `${at}`);
    const [file, storeDir] = [join(dir, "nats-server.conf"), join(dir, "store")];
    const routes = peers.map((peer) => addresses[3 + peer]);
    const clusterListen = peers.length === 0 ? null : addresses[3 + at];
    const network = { listen: addresses[at], clusterListen, routes };
    const settings = natsServerConfig({ name: `n${at}`, cluster: "c", storeDir, ...network });
    mkdirSync(dir, { recursive: true });
    writeFileSync(file, header + edit(settings));
    const child = spawn(LAUNCHER, [program, file, storeDir], { cwd: dir, detached: true });
    const exited = once(child, "exit");
    const stop = async (signal = "SIGTERM") => {
      if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid!, signal);
      await exited;
    };
    const server = { log: "", storeDir, stop };
    child.stderr.on("data", (text) => (server.log += text));
    onTestFinished(() => stop());
    await expect.poll(() => server.log, POLL).toContain("Server is ready");
    return server;
  }

  /** Stores an event, and returns its sequence number. */
  const store = (servers, id) =>
    vi.waitFor(async () => {
      const stream = await ensureEventStream({ bus, cluster: "c", servers });
      return stream.publishEvent("quorate.c.events.node.up", id, Buffer.from(id));
    }, POLL);

  /** Makes each of the two servers the stream's leader in turn, and returns the events of each. */
  async function readReplicas() {
    const ask = async (call, body = "") => {
      const subject = `$JS.API.STREAM.${call}.QUORATE_EVENTS_c`;
      return JSON.parse(
        Buffer.from(await bus.request(subject, Buffer.from(body), 2_000)).toString(),
      );
    };
    const replicas = new Map();
    await vi.waitFor(async () => {
      await addMissingReplicas({ bus, cluster: "c", servers: 2 });
      const { cluster, state } = await ask("INFO");
      expect(cluster).toMatchObject({ leader: expect.any(String), replicas: [{ current: true }] });
      const events = [];
      for (let seq = 1; seq <= state.last_seq; seq += 1) {
        const { message } = await ask("MSG.GET", JSON.stringify({ seq }));
        events.push(message === undefined ? null : atob(message.data));
      }
      replicas.set(cluster.leader, events);
      if (replicas.size < 2) await ask("LEADER.STEPDOWN");
      expect(replicas.size).toBe(2);
    }, POLL);
    return [...replicas.values()];
  }

  const single = await start(0);
  await store(1, "2.0");
  await single.stop();
  return { bus, start, store, readReplicas };
}

test("both replicas start empty, and then keep their events", async () => {
  const { start, store, readReplicas } = await makeServers();
  const first = await start(0, { peers: [0, 1] });
  await start(1, { peers: [0, 1] });
  expect(first.log).not.toContain(RESTORED);
  expect(first.log).toContain("QUORATE_EVENTS_c: this server joins a cluster");
  expect(await store(2, "3.0")).toBe(1);
  expect(await readReplicas()).toEqual([["3.0"], ["3.0"]]);
  await first.stop();
  // A server whose disk was full has lost this directory
  const metadata = globSync(join(first.storeDir, "**/_meta_"));
  expect(metadata).toHaveLength(1);
  rmSync(metadata[0], { recursive: true });
  expect((await start(0, { peers: [0, 1] })).log).toContain("Starting restore for stream");
});

test("a single server keeps its stream when it restarts", async () => {
  const { start, store } = await makeServers();
  expect((await start(0)).log).toContain(RESTORED);
  expect(await store(1, "3.0")).toBe(2);
});

test("the store of a server that is configured by hand is left alone", async () => {
  const { start } = await makeServers();
  expect((await start(0, { peers: [0, 1], header: "" })).log).toContain(RESTORED);
});

test.each([
  { second: "a new server", peer: 2, events: ["5.0"] },
  { second: "its former peer", peer: 1, events: ["3.0", "5.0"] },
])("a server that was left alone has the same replica as $second", async ({ peer, events }) => {
  const { start, store, readReplicas } = await makeServers();
  const pair = [await start(0, { peers: [0, 1] }), await start(1, { peers: [0, 1] })];
  await store(2, "3.0");
  expect(await readReplicas()).toEqual([["3.0"], ["3.0"]]);
  for (const server of pair) await server.stop();
  const single = await start(0);
  expect(await store(1, "4.0")).toBe(2);
  await single.stop();
  for (const at of [0, peer]) await start(at, { peers: [0, peer] });
  await store(2, "5.0");
  expect(await readReplicas()).toEqual([events, events]);
});

test.each([
  { what: "is written by hand", header: "" },
  { what: "is partly copied", edit: (text) => text.slice(0, text.indexOf("jetstream {")) },
  { what: "has an administrator's cluster block", edit: (text) => `${text}cluster {}\n` },
])("the Raft state is kept if the configuration $what", async ({ header, edit }) => {
  const { start } = await makeServers();
  const clustered = await start(0, { peers: [0, 1] });
  await clustered.stop();
  await start(0, { header, edit });
  expect(globSync(join(clustered.storeDir, "**/_js_"))).toHaveLength(1);
});

test("a replica outlasts the empty snapshot that a full disk leaves", async () => {
  const { bus, start, store, readReplicas } = await makeServers();
  const startSecond = () => start(1, { peers: [0, 1] });
  await start(0, { peers: [0, 1] });
  const second = await startSecond();
  await store(2, "3.0");
  expect(await readReplicas()).toEqual([["3.0"], ["3.0"]]);
  // An update moves the stream's assignment into a snapshot. Another stream's stays in the log.
  await store(2, "4.0");
  await vi.waitFor(() => ensureEventStream({ bus, cluster: "other", servers: 2 }), POLL);
  await second.stop("SIGKILL");
  const snapshots = globSync(join(second.storeDir, "**/_meta_/snapshots"));
  writeFileSync(join(snapshots[0], "snap.99.999"), "");
  await startSecond();
  await store(2, "5.0");
  const events = ["3.0", "4.0", "5.0"];
  expect(await readReplicas()).toEqual([events, events]);
});
