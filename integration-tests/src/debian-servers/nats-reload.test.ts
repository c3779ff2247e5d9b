/**
 * Tests reloads and restarts of the nats-server of each Debian release. The test plays the role of
 * systemd, and advances the policy-engine's clock by one second per poll.
 */
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "@nats-io/transport-node";
import { DEFAULT_PORTS } from "@quorate/core";
import {
  type BusChange,
  type KeyRing,
  busConfigOf,
  natsLogin,
  probeBusServer,
  silentLogger,
  tlsFilesOf,
  writeNetwork,
} from "@quorate/runtime";
import { afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import {
  type BusConfigSync,
  createBusConfigSync,
} from "../../../services/policy-engine/src/bus/bus-config-sync.ts";
import { freePorts } from "@quorate/fixtures/free-ports";
import { type NatsServerHandle, runNatsServer } from "@quorate/fixtures/nats-server";
import { SUITES, debianServer, enableLoopback } from "./packages.ts";

const [OLD, NEW] = ["the old key, long enough", "the new key, long enough"];
const DAY_MS = 86_400_000;
const LIMIT_MS = 60_000;

let dir: string;
let paths: { readonly data: string };
let binary: string;
let ports: { readonly nats: number; readonly http: number };
let configSync: BusConfigSync;
let server: NatsServerHandle | null;
let nowMs: number;
let clockStepMs: number;
let changes: BusChange[];
/**
 * If false, the test simulates a nats-server that was started by hand, for which a restart request
 * only causes a reload.
 */
let isSupervised: boolean;
let oldAuthority: string;
const keys: { ring: KeyRing } = { ring: { key: OLD, former: null } };

async function restart(): Promise<void> {
  await server?.stop();
  const start = { binary, file: busConfigOf(paths), dir, cwd: paths.data, name: "n1", listen: "" };
  server = await runNatsServer(start).catch(() => null);
}

/** Resolves when the server has applied or rejected the reload. */
async function reload(): Promise<void> {
  if (server === null) return;
  const log = (): string => readFileSync(join(dir, "nats-server.log"), "utf8");
  const count = (): number => log().split(/(?:Reloaded|Failed to reload) server config/).length;
  const before = count();
  process.kill(server.pid, "SIGHUP");
  await expect.poll(count, { timeout: LIMIT_MS }).toBeGreaterThan(before);
}

async function pass(seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second += 1) {
    await configSync.poll(); // this call may only wait for a poll that a timer already started
    nowMs += 1_000;
    await configSync.poll();
  }
}

async function rotate(): Promise<void> {
  keys.ring = { key: NEW, former: OLD };
  await pass(10);
  keys.ring = { key: NEW, former: null };
  await pass(45);
}

/** Returns the keys that an independent client can log in with. */
async function acceptedKeys(): Promise<readonly string[]> {
  const ca = oldAuthority + readFileSync(tlsFilesOf(paths).caFile, "utf8");
  const tls = { ca, host: "127.0.0.1" };
  const common = { servers: `tls://127.0.0.1:${ports.nats}`, tls, reconnect: false };
  const accepted: string[] = [];
  for (const key of [OLD, NEW]) {
    const { user, password: pass } = natsLogin(key, "observer");
    try {
      await (await connect({ ...common, user, pass })).close();
      accepted.push(key);
    } catch (error) {
      expect(error).toMatchObject({ name: "AuthorizationError" });
    }
  }
  return accepted;
}

function setMore(text: string): void {
  writeFileSync(join(dir, "nats-server-more.conf"), text);
}

const http = (port = ports.http): string => `http: "127.0.0.1:${port}"`;

beforeAll(enableLoopback);

describe.each(SUITES)("nats-server of %s", (suite) => {
  beforeEach(async () => {
    const root = await debianServer("nats-server", suite);
    binary = join(root, "usr", "sbin", "nats-server");
    dir = mkdtempSync(join(tmpdir(), "quorate-nats-reload-"));
    paths = { data: join(dir, "data") };
    mkdirSync(paths.data);
    const [nats = 0, monitoring = 0] = await freePorts(2);
    ports = { nats, http: monitoring };
    [server, nowMs, clockStepMs, isSupervised, changes] = [null, 0, 0, true, []];
    keys.ring = { key: OLD, former: null };
    const node = { name: "n1", address: "127.0.0.1", witness: false };
    await writeNetwork(paths, { nodes: [node], links: [], ports: { ...DEFAULT_PORTS, nats } });
    const url = `tls://127.0.0.1:${nats}`;
    configSync = createBusConfigSync({
      config: { cluster: "web", node: "n1", nats: { servers: [url] }, paths } as never,
      configFile: join(dir, "quorate.yaml"),
      ring: keys,
      server: {
        async take(change) {
          changes.push(change);
          await (change === "restart" && isSupervised ? restart() : reload());
        },
      },
      probe: (revoked) => probeBusServer({ server: url, paths, revoked, timeoutMs: LIMIT_MS }),
      clock: { nowMs: () => nowMs, wallMs: () => Date.now() + clockStepMs },
      log: silentLogger,
    });
    await pass(2);
    oldAuthority = readFileSync(tlsFilesOf(paths).caFile, "utf8");
    changes = [];
  });
  afterEach(async () => {
    await configSync.close();
    await server?.stop();
    rmSync(dir, { recursive: true, force: true });
  });

  test("adding `http` needs one restart, and a later key rotation revokes the old key", async () => {
    setMore(http());
    await pass(2);
    await rotate();
    expect(await acceptedKeys()).toEqual([NEW]);
    expect(changes).toEqual(["restart", "reload", "reload", "reload"]);
    expect((await fetch(`http://127.0.0.1:${ports.http}/varz`)).status).toBe(200);
    expect(configSync.keyStatus()).toEqual({ isLoaded: true, acceptsFormer: false, fault: null });
    expect(configSync.problems()).toEqual([]);
  });

  test("every setting that we treat as reloadable can be reloaded", async () => {
    const settings = [
      "debug: true",
      "trace: true",
      "trace_verbose: true",
      "logtime: false",
      "max_connections: 500",
      "max_control_line: 8192",
      "max_payload: 2MB",
      'ping_interval: "2s"',
      "ping_max: 5",
      'write_deadline: "5s"',
    ];
    setMore(settings.join("\n"));
    await pass(2);
    await rotate();
    expect(await acceptedKeys()).toEqual([NEW]);
    expect(changes).not.toContain("restart");
  });

  test("a server that rejects reloads for an unforeseen reason is restarted", async () => {
    const included = join(paths.data, "own.conf");
    writeFileSync(included, "");
    setMore("include own.conf");
    await pass(2);
    changes = [];
    writeFileSync(included, http());
    await rotate();
    expect(await acceptedKeys()).toEqual([NEW]);
    expect(changes.filter((change) => change === "restart")).toHaveLength(1);
    expect(configSync.problems()).toEqual([]);
  });

  test("a server that cannot be restarted is reported until it has the new key", async () => {
    isSupervised = false;
    setMore(http());
    await pass(2);
    await rotate();
    expect(await acceptedKeys()).toEqual([OLD]);
    const fault = expect.stringContaining("has not loaded its configuration");
    expect(configSync.keyStatus()).toEqual({ isLoaded: false, acceptsFormer: true, fault });
    expect(configSync.problems()).toEqual([fault]);
    await restart();
    await pass(11);
    expect(await acceptedKeys()).toEqual([NEW]);
    expect([configSync.keyStatus().fault, configSync.problems()]).toEqual([null, []]);
  });

  test("detects when only the final reload, which revokes the old key, is rejected", async () => {
    isSupervised = false;
    keys.ring = { key: NEW, former: OLD };
    await pass(2);
    keys.ring = { key: NEW, former: null };
    await pass(2);
    setMore(http());
    await pass(60);
    expect(await acceptedKeys()).toEqual([OLD, NEW]);
    expect(configSync.problems()).toEqual([expect.stringContaining("still accepts")]);
  });

  test("detects a renewed certificate that the server has not loaded", async () => {
    isSupervised = false;
    setMore(http());
    await pass(2);
    clockStepMs = 200 * DAY_MS;
    await pass(30);
    const { validToDate } = new X509Certificate(readFileSync(tlsFilesOf(paths).certFile));
    expect(validToDate.getTime()).toBeGreaterThan(Date.now() + 500 * DAY_MS);
    expect(configSync.problems()).toEqual([expect.stringContaining("a different certificate")]);
  });

  test("rolls back settings that prevent the server from starting", async () => {
    const occupier = createServer().listen(0, "127.0.0.1");
    await once(occupier, "listening");
    try {
      setMore(http((occupier.address() as AddressInfo).port));
      await pass(30);
      expect(changes).toEqual(["restart", "restart"]);
      expect(await acceptedKeys()).toEqual([OLD]);
      expect(configSync.problems()).toEqual([expect.stringContaining("did not start")]);
      setMore(http());
      await pass(2);
      expect(configSync.problems()).toEqual([]);
    } finally {
      occupier.close();
    }
  });
});
