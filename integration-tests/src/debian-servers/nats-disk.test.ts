/**
 * Runs the nats-server of each Debian release through bin/quorate-bus-server, with the event
 * archive on a disk that fails. The test plays the role of systemd, and restarts the server.
 */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "@nats-io/transport-node";
import { natsServerConfig } from "@quorate/setup";
import { afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import { SUITES, debianServer, enableLoopback } from "./packages.ts";

const LAUNCHER = join(import.meta.dirname, "../../../bin/quorate-bus-server");
const LIMIT_MS = 60_000;
const POLL = { timeout: LIMIT_MS, interval: 200 };
const HAS_MOUNTS = process.env["QUORATE_TEST_KIND"] === "namespaces";

/** Shell commands, which run in the test's directory. */
const MOUNT = "mount -o loop,errors=remount-ro image disk";
const FULL = { begin: "cat /dev/zero >disk/filler || sync -f disk", end: "rm disk/filler" };
const FILE_SYSTEM_ERROR =
  "echo test >/sys/fs/ext4/$(basename $(findmnt -no SOURCE disk))/trigger_fs_error";

let dir: string;
let binary: string;
let port: number;
let server: ChildProcess | null;
let log: string;

const run = (script: string): unknown =>
  execFileSync("sh", ["-ec", script], { cwd: dir, stdio: "pipe", timeout: LIMIT_MS });

function start(): void {
  const args = [binary, join(dir, "nats.conf"), join(dir, "disk")];
  const child = spawn(LAUNCHER, args, { detached: true, stdio: ["ignore", "ignore", "pipe"] });
  server = child;
  child.stderr.on("data", (text) => (log += text));
  child.once("exit", () => {
    try {
      process.kill(-child.pid!, "SIGTERM");
    } catch {
      // The script's child has ended already.
    }
    if (server === child) start();
  });
}

async function stop(): Promise<void> {
  const child = server;
  server = null;
  if (child === null) return;
  child.kill("SIGKILL");
  await once(child, "close");
}

/** Sends one request over a new connection. Returns whether JetStream is on, and the reply. */
async function ask(subject: string, body: object) {
  const client = await connect({ servers: `127.0.0.1:${port}`, reconnect: false, timeout: 2_000 });
  try {
    client.subscribe("echo", { callback: (_, message) => void message.respond("{}") });
    const reply = await client.request(subject, JSON.stringify(body), { timeout: 2_000 });
    return { hasJetStream: client.info?.jetstream === true, reply: reply.json() };
  } finally {
    void client.close();
  }
}

async function busWorks(hasJetStream: boolean): Promise<void> {
  await expect.poll(() => ask("echo", {}), POLL).toMatchObject({ hasJetStream });
}

/** Stores an event, and returns its sequence number. */
async function archive(): Promise<number> {
  await busWorks(true);
  await ask("$JS.API.STREAM.CREATE.E", { name: "E", subjects: ["event"] });
  return (await ask("event", {})).reply.seq;
}

beforeAll(enableLoopback);

describe.runIf(HAS_MOUNTS).each(SUITES)("nats-server of %s", (suite) => {
  beforeEach(async () => {
    binary = join(await debianServer("nats-server", suite), "usr", "sbin", "nats-server");
    dir = mkdtempSync(join(tmpdir(), "quorate-nats-disk-"));
    [port = 0] = await freePorts(1);
    [server, log] = [null, ""];
    const options = { name: "n1", cluster: "c", clusterListen: null, routes: [] };
    const places = { listen: `127.0.0.1:${port}`, storeDir: join(dir, "disk") };
    writeFileSync(join(dir, "nats.conf"), natsServerConfig({ ...options, ...places }));
    run(`mkdir disk; truncate -s 100M image; mkfs.ext4 -q -m 0 -N 512 image; ${MOUNT}`);
  });
  afterEach(async () => {
    await stop();
    run("umount --lazy disk");
    rmSync(dir, { recursive: true, force: true });
  });

  test.each([
    { name: "full", ...FULL },
    { name: "read-only", begin: "mount -o remount,ro disk", end: "mount -o remount,rw disk" },
    {
      name: "without inodes",
      begin: "mkdir disk/many; seq -f disk/many/%g 600 | xargs touch || true",
      end: "rm -r disk/many",
    },
    { name: "stalled", begin: "fsfreeze --freeze disk", end: "fsfreeze --unfreeze disk" },
  ])("the bus starts on a disk that is $name, and the archive follows", async ({ begin, end }) => {
    run(begin);
    start();
    await busWorks(false).finally(() => run(end));
    expect(await archive()).toBe(1);
  });

  test("the bus starts although /dev/shm is full too", async () => {
    run(`${FULL.begin}; mount -t tmpfs -o size=4k full /dev/shm; fallocate -l 4k /dev/shm/filler`);
    start();
    await busWorks(false).finally(() => run("umount --lazy /dev/shm"));
  });

  test("a disk that fills up stops only the archive, which keeps its events", async () => {
    start();
    expect(await archive()).toBe(1);
    run(FULL.begin);
    // Version 2.9 never answers this request, and stores nothing more until it is restarted.
    await ask("event", { text: "x".repeat(100_000) }).catch(() => null);
    await busWorks(false);

    server!.kill("SIGHUP");
    await expect.poll(() => log, POLL).toContain("Reloaded server configuration");
    expect(await ask("echo", {})).toMatchObject({ hasJetStream: false });

    run(FULL.end);
    expect(await archive()).toBeGreaterThan(1);
  });

  test("a disk that turns read-only replaces even a server that hangs", async () => {
    start();
    expect(await archive()).toBe(1);
    server!.kill("SIGSTOP");
    run(FILE_SYSTEM_ERROR);
    await busWorks(false);
    expect(log).toContain("is not writable: restarting nats-server without JetStream");
  });
});
