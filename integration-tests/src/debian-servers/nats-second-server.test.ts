/** Runs Debian 13's nats-server through bin/quorate-bus-server while a second server joins it. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { globSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "@quorate/fixtures/free-ports";
import { connectBus, ensureEventStream, silentLogger } from "@quorate/runtime";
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
  const addresses = (await freePorts(4)).map((port) => `127.0.0.1:${port}`);
  const bus = await connectBus({ servers: [addresses[0]], name: "test", log: silentLogger });
  onTestFinished(async () => {
    await bus.close();
    rmSync(root, { recursive: true, force: true });
  });

  async function start(at, { isClustered, header = GENERATED }) {
    const dir = join(root, `${at}`);
    const [file, storeDir] = [join(dir, "nats-server.conf"), join(dir, "store")];
    const routes = isClustered ? addresses.slice(2) : [];
    const network = { listen: addresses[at], clusterListen: routes[at] ?? null, routes };
    const settings = natsServerConfig({ name: `n${at}`, cluster: "c", storeDir, ...network });
    mkdirSync(dir, { recursive: true });
    writeFileSync(file, header + settings);
    const child = spawn(LAUNCHER, [program, file, storeDir], { cwd: dir, detached: true });
    const exited = once(child, "exit");
    const stop = async () => {
      if (child.exitCode === null) process.kill(-child.pid!, "SIGTERM");
      await exited;
    };
    const server = { log: "", storeDir, stop };
    child.stderr.on("data", (text) => (server.log += text));
    onTestFinished(stop);
    await expect.poll(() => server.log, POLL).toContain("Server is ready");
    return server;
  }

  /** Stores an event, and returns its sequence number. */
  const store = (servers, id) =>
    vi.waitFor(async () => {
      const stream = await ensureEventStream({ bus, cluster: "c", servers });
      return stream.publishEvent("quorate.c.events.node.up", id, Buffer.from("{}"));
    }, POLL);

  const single = await start(0, { isClustered: false });
  await store(1, "2.0");
  await single.stop();
  return { start, store };
}

test("both replicas start empty, and then keep their events", async () => {
  const { start, store } = await makeServers();
  const first = await start(0, { isClustered: true });
  await start(1, { isClustered: true });
  expect(first.log).not.toContain(RESTORED);
  expect(await store(2, "3.0")).toBe(1);
  await first.stop();
  // A server whose disk was full has lost this directory
  const metadata = globSync(join(first.storeDir, "**/_meta_"));
  expect(metadata).toHaveLength(1);
  rmSync(metadata[0], { recursive: true });
  expect((await start(0, { isClustered: true })).log).toContain("Starting restore for stream");
});

test("a single server keeps its stream when it restarts", async () => {
  const { start, store } = await makeServers();
  expect((await start(0, { isClustered: false })).log).toContain(RESTORED);
  expect(await store(1, "3.0")).toBe(2);
});

test("the store of a server that is configured by hand is left alone", async () => {
  const { start } = await makeServers();
  expect((await start(0, { isClustered: true, header: "" })).log).toContain(RESTORED);
});
