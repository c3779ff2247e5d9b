/** Runs Debian 13's nats-server through bin/quorate-bus-server while Quorate is rolled back. */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { freePorts } from "@quorate/fixtures/free-ports";
import { natsServerConfig } from "@quorate/setup";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { debianServer, enableLoopback } from "./packages.ts";

const LAUNCHER = join(import.meta.dirname, "../../../bin/quorate-bus-server");
const POLL = { timeout: 60_000, interval: 200 };
/** The launcher decides after two checks, 5 s apart. */
const DECIDED_MS = 13_000;

beforeAll(enableLoopback);

async function startServer() {
  const dir = mkdtempSync(join(tmpdir(), "quorate-nats-rollback-"));
  const [program, file] = [join(dir, "nats-server"), join(dir, "nats-server.conf")];
  symlinkSync(join(await debianServer("nats-server", "trixie"), "usr/sbin/nats-server"), program);
  const [listen, route] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const places = { listen, clusterListen: route, routes: [route], storeDir: join(dir, "store") };
  const settings = natsServerConfig({ name: "n1", cluster: "c", ...places });
  const current = `# Written by Quorate\n${settings}`;
  writeFileSync(file, current);
  const child = spawn(LAUNCHER, [program, file, places.storeDir], { cwd: dir, detached: true });
  const seen = { log: "", isRunning: true };
  child.stderr.on("data", (text) => (seen.log += text));
  child.once("exit", () => (seen.isRunning = false));
  onTestFinished(() => {
    if (seen.isRunning) process.kill(-child.pid!, "SIGKILL");
    rmSync(dir, { recursive: true, force: true });
  });
  await expect.poll(() => seen.log, POLL).toContain("Server is ready");
  const reload = (without: RegExp): void => {
    const older = current.replace('ping_interval: "60s"', 'ping_interval: "1s"');
    writeFileSync(file, older.replace(without, ""));
    child.kill("SIGHUP");
  };
  return { seen, reload, removeProgram: () => rmSync(program) };
}

const NEWER_THAN_070 = /^ {2}.*ping_interval.*\n/gm;
const NEWER_THAN_060 = /^ {2}.*(?:ping_interval|pool_size).*\n/gm;

test("the file of 0.7.0 is reloaded", async () => {
  const { seen, reload } = await startServer();
  reload(NEWER_THAN_070);
  await expect.poll(() => seen.log, POLL).toContain("Reloaded server configuration");
  await sleep(DECIDED_MS);
  expect(seen.isRunning).toBe(true);
});

test("the file of 0.6.0 stops the server, for systemd to start it again", async () => {
  const { seen, reload } = await startServer();
  reload(NEWER_THAN_060);
  await expect.poll(() => seen.log, POLL).toContain("pool_size cannot be reloaded");
  await expect.poll(() => seen.isRunning, POLL).toBe(false);
});

test("a server whose program an older package has removed keeps running", async () => {
  const { seen, reload, removeProgram } = await startServer();
  removeProgram();
  reload(NEWER_THAN_060);
  await sleep(DECIDED_MS);
  expect(seen.isRunning).toBe(true);
});
