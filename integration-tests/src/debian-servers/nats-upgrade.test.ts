/**
 * Replaces the nats-server of Debian 12 with that of Debian 13 and back, through
 * bin/quorate-bus-server. The test plays the role of systemd.
 */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect, headers } from "@nats-io/transport-node";
import { freePorts } from "@quorate/fixtures/free-ports";
import { natsServerConfig } from "@quorate/setup";
import { afterEach, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { debianServer, enableLoopback } from "./packages.ts";

const LAUNCHER = join(import.meta.dirname, "../../../bin/quorate-bus-server");
const POLL = { timeout: 60_000, interval: 200 };
const HAS_MOUNTS = process.env["QUORATE_TEST_KIND"] === "namespaces";
const [OLD, NEW] = ["bookworm", "trixie"];

const servers = new Map<number, ChildProcess>();
let dir: string;
let addresses: readonly string[];
let log: string;

const run = (script: string): string =>
  execFileSync("sh", ["-ec", script], { cwd: dir, encoding: "utf8", timeout: POLL.timeout });

beforeAll(enableLoopback);
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-nats-upgrade-"));
  log = "";
});
afterEach(async ({ task }) => {
  for (const at of servers.keys()) await stop(at);
  if (task.result?.state === "fail") process.stderr.write(log);
  run("! mountpoint -q store0 || umount --lazy store0");
  rmSync(dir, { recursive: true, force: true });
});

test("an upgrade keeps events and consumers, and the old store stays as it is", async () => {
  await begin(1);
  await stop(0);
  const files = "find store0/jetstream -type f -exec cksum {} + | sort";
  const before = run(files);
  run("mkdir -p store0/upgraded/jetstream/left-by-an-interrupted-copy");
  await restart(0, NEW);
  await expectArchive(3);
  await publish(4);
  servers.get(0)!.kill("SIGHUP");
  await expect.poll(() => log, POLL).toContain("Reloaded server configuration");
  await restart(0, NEW);
  await expectArchive(4);
  expect(run(files)).toBe(before);

  run("rm -r store0/jetstream");
  await restart(0, NEW);
  await expectArchive(4);
});

test("a single server rolls back to its old store, which the next upgrade copies again", async () => {
  await begin(1);
  await restart(0, NEW);
  await publish(4);
  await restart(0, OLD);
  await expectArchive(3);
  for (const sequence of [4, 5]) await publish(sequence);
  await restart(0, NEW);
  await expectArchive(5);
});

test("a store of the new version is not copied", async () => {
  await begin(1, NEW);
  await restart(0, NEW);
  await expectArchive(3);
  expect(existsSync(join(dir, "store0/upgraded"))).toBe(false);
});

test.runIf(HAS_MOUNTS)(
  "without room for the copy, the bus runs and the archive waits",
  async () => {
    run("mkdir store0; mount -t tmpfs -o size=50m none store0");
    await begin(1);
    run("fallocate -l 25M store0/jetstream/large");
    await restart(0, NEW);
    await expect.poll(() => log, POLL).toMatch(/cannot take a copy[^]*Server is ready/);
    run("mount -o remount,size=200m store0");
    await expect.poll(() => servers.get(0)!.signalCode, POLL).toBe("SIGKILL");
    await restart(0, NEW);
    await expectArchive(3);
  },
);

test("three servers are upgraded one at a time, and rolled back together", async () => {
  await begin(3);
  let count = 3;
  const steps = [
    [0, NEW],
    [0, OLD],
    [0, NEW],
    [1, NEW],
    [2, NEW],
  ] as const;
  for (const [at, suite] of steps) {
    await restart(at, suite);
    count += 1;
    await publish(count);
    await expectArchive(count);
  }
  // After 8 MiB, or two minutes, the new servers write a snapshot that 2.9 cannot apply
  const filler = randomBytes(700_000).toString("base64");
  for (let sent = 0; sent < 12; sent += 1) await ask("event", { filler });

  for (const at of [0, 1, 2]) await stop(at);
  const rolledBackAt = log.length;
  for (const at of [2, 0]) await restart(at, OLD);
  // Otherwise the two older replicas could elect one of themselves
  await expect.poll(() => log.slice(rolledBackAt), POLL).toContain("new stream leader");
  await restart(1, OLD);
  await expectArchive(count - 1);
  await publish(count);
  await expectArchive(count);
});

/** Starts the servers, with three events and a consumer that has received the first. */
async function begin(count: number, suite = OLD): Promise<void> {
  addresses = (await freePorts(2 * count)).map((port) => `127.0.0.1:${port}`);
  const routes = addresses.slice(count);
  mkdirSync(join(dir, "credentials"));
  for (const [at, route] of routes.entries()) {
    const network = { listen: addresses[at]!, clusterListen: count > 1 ? route : null, routes };
    const own = { name: `n${at}`, cluster: "c", storeDir: join(dir, `store${at}`) };
    writeFileSync(join(dir, `${at}.conf`), natsServerConfig({ ...own, ...network }));
    writeFileSync(join(dir, `credentials/${at}.conf`), `include ../${at}.conf`);
    await restart(at, suite);
  }
  await ask("$JS.API.STREAM.CREATE.E", { name: "E", subjects: ["event"], num_replicas: count });
  const config = { durable_name: "C", ack_policy: "explicit", ack_wait: 3_600e9 };
  await ask("$JS.API.CONSUMER.DURABLE.CREATE.E.C", { stream_name: "E", config });
  for (const sequence of [1, 2, 3]) await publish(sequence);
  await ask("$JS.API.CONSUMER.MSG.NEXT.E.C", { batch: 1 }, { noMux: true });
  await expectArchive(3);
}

async function restart(at: number, suite: string): Promise<void> {
  await stop(at);
  const binary = join(await debianServer("nats-server", suite), "usr/sbin/nats-server");
  const args = [binary, join(dir, `credentials/${at}.conf`), join(dir, `store${at}`)];
  const child = spawn(LAUNCHER, args, { detached: true, stdio: ["ignore", "ignore", "pipe"] });
  child.stderr.on("data", (text) => (log += text));
  servers.set(at, child);
}

async function stop(at: number): Promise<void> {
  const child = servers.get(at);
  servers.delete(at);
  if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
  process.kill(-child.pid!, "SIGTERM");
  await once(child, "close");
}

/** Sends a request to the first server, until it succeeds. */
function ask(subject: string, body: object | null, options: object = {}) {
  return vi.waitFor(async () => {
    const client = await connect({ servers: addresses[0], reconnect: false, timeout: 2_000 });
    const sent = client.request(subject, body === null ? "" : JSON.stringify(body), {
      timeout: 2_000,
      ...options,
    });
    const reply = (await sent.finally(() => void client.close())).json();
    expect(reply.error).toBeUndefined();
    return reply;
  }, POLL);
}

async function publish(sequence: number): Promise<void> {
  const id = headers();
  id.set("Nats-Msg-Id", String(sequence));
  expect((await ask("event", { sequence }, { headers: id })).seq).toBe(sequence);
}

async function expectArchive(count: number): Promise<void> {
  await vi.waitFor(async () => {
    const { state, cluster } = await ask("$JS.API.STREAM.INFO.E", {});
    expect(state).toMatchObject({ messages: count, last_seq: count });
    expect((cluster?.replicas ?? []).filter(({ current, lag }) => !current || lag > 0)).toEqual([]);
    expect((await ask("$JS.API.CONSUMER.INFO.E.C", null)).delivered.stream_seq).toBe(1);
  }, POLL);
}
