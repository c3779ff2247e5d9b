/**
 * Replaces the nats-server of Debian 12 with that of Debian 13, through bin/quorate-bus-server. The
 * test plays the role of systemd.
 */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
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
const [OLD, NEW] = ["bookworm", "trixie"];
/** Makes the copy that releases 0.6.0 to 0.8.0 made of a store of version 2.9. */
const COPY_STORE = `mkdir store0/upgraded; cp -R store0/jetstream store0/upgraded
cd store0/jetstream
find . -type f -printf '%p %s\\n' -name '*.idx' -exec cksum {} + |
  LC_ALL=C sort | cksum >../upgraded/source`;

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
  rmSync(dir, { recursive: true, force: true });
});

test("a store that an earlier release has copied lives on in the copy", async () => {
  await begin(1);
  await stop(0);
  run(COPY_STORE);
  const files = "find store0/jetstream -type f -exec cksum {} + | sort";
  const before = run(files);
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

test("a copy is dropped if a server has used the original since", async () => {
  await begin(1);
  await stop(0);
  run(COPY_STORE);
  await restart(0, OLD);
  await publish(4);
  await restart(0, NEW);
  await expectArchive(4);
  expect(existsSync(join(dir, "store0/upgraded"))).toBe(false);
});

test("an interrupted copy is never used", async () => {
  await begin(1);
  run("mkdir -p store0/upgraded/jetstream");
  await restart(0, NEW);
  await expectArchive(3);
});

test("three servers are upgraded one at a time, and keep events and consumers", async () => {
  await begin(3);
  for (const at of [0, 1, 2]) {
    await restart(at, NEW);
    await publish(4 + at);
    await expectArchive(4 + at);
  }
});

/** Starts the servers, with three events and a consumer that has received the first. */
async function begin(count: number): Promise<void> {
  addresses = (await freePorts(2 * count)).map((port) => `127.0.0.1:${port}`);
  const routes = addresses.slice(count);
  mkdirSync(join(dir, "credentials"));
  for (const [at, route] of routes.entries()) {
    const network = { listen: addresses[at]!, clusterListen: count > 1 ? route : null, routes };
    const own = { name: `n${at}`, cluster: "c", storeDir: join(dir, `store${at}`) };
    writeFileSync(join(dir, `${at}.conf`), natsServerConfig({ ...own, ...network }));
    writeFileSync(join(dir, `credentials/${at}.conf`), `include ../${at}.conf`);
    await restart(at, OLD);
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
