/** Changes three nats-servers from the stored settings of release 0.6.0 to single routes. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "@nats-io/transport-node";
import { busSubjects } from "@quorate/core";
import { freePorts } from "@quorate/fixtures/free-ports";
import { type NatsServerHandle, runNatsServer } from "@quorate/fixtures/nats-server";
import {
  askJetStreamServers,
  busConfigOf,
  natsLogin,
  tlsFilesOf,
  writeBusFiles,
} from "@quorate/runtime";
import { jetStreamMembership } from "@quorate/setup";
import { afterEach, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { debianServer, enableLoopback } from "./packages.ts";

const KEY = "the key of this cluster";
const POLL = { timeout: 60_000, interval: 200 };
const NODES = [1, 2, 3].map((at) => ({ name: `n${at}`, address: `127.0.0.${at}`, witness: false }));
const NAMES = NODES.map(({ name }) => name);

const servers = new Map<number, NatsServerHandle>();
let dir: string;
let ports: { readonly nats: number; readonly routes: number; readonly control: number };
let httpPort: number;

const pathsOf = (at: number) => ({ data: join(dir, `${at}/data`), keyFile: join(dir, "key") });
const urlOf = (at: number): string => `tls://${NODES[at]!.address}:${ports.nats}`;

beforeAll(enableLoopback);
beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), "quorate-nats-routes-"));
  writeFileSync(join(dir, "key"), `${KEY}\n`, { mode: 0o600 });
  const [nats = 0, routes = 0, control = 0, http = 0] = await freePorts(4);
  [ports, httpPort] = [{ nats, routes, control }, http];
});
afterEach(async () => {
  for (const server of servers.values()) await server.kill();
  servers.clear();
  rmSync(dir, { recursive: true, force: true });
});

test("each upgraded server has one route for each peer, whatever the peer's settings", async () => {
  for (const at of NODES.keys()) await startWithPools(at);
  await expectMesh([8, 8, 8]);
  for (const at of NODES.keys()) {
    expect(await write(at)).toBe("restart");
    await restart(at);
    await expectMesh(at === 0 ? [2, 5, 5] : [2, 2, 2]);
  }
});

test("nats-server 2.9 starts and reloads with the same file", async () => {
  for (const at of NODES.keys()) await write(at);
  await restart(0, "bookworm");
  await restart(1);
  await restart(2);
  await expectMesh([2, 2, 2]);
  for (const [at, { pid }] of servers) {
    process.kill(pid, "SIGHUP");
    const log = (): string => readFileSync(join(pathsOf(at).data, "nats-server.log"), "utf8");
    await expect.poll(log, POLL).toContain("Reloaded server configuration");
  }
});

function write(at: number): ReturnType<typeof writeBusFiles> {
  return writeBusFiles({
    paths: pathsOf(at),
    cluster: "web",
    node: NAMES[at]!,
    network: { nodes: NODES, links: [], ports },
    ring: { key: KEY, former: null },
    now: new Date(),
    more: `http: "${NODES[at]!.address}:${httpPort}"\n`,
  });
}

async function startWithPools(at: number): Promise<void> {
  await write(at);
  const file = busConfigOf(pathsOf(at));
  const added = /^.*(?:pool_size|max_outstanding_catchup).*\n/gm;
  writeFileSync(file, readFileSync(file, "utf8").replaceAll(added, ""));
  await restart(at);
}

async function restart(at: number, suite = "trixie"): Promise<void> {
  await servers.get(at)?.stop();
  const binary = join(await debianServer("nats-server", suite), "usr/sbin/nats-server");
  const { data } = pathsOf(at);
  const place = { file: busConfigOf({ data }), dir: data, cwd: data };
  servers.set(at, await runNatsServer({ binary, ...place, name: NAMES[at]!, listen: "" }));
}

/** Waits until the servers have these numbers of routes, and carry JetStream and heartbeats. */
async function expectMesh(routes: readonly number[]): Promise<void> {
  await expect.poll(() => Promise.all(NODES.map(countRoutes)), POLL).toEqual(routes);
  await vi.waitFor(async () => {
    const reports = await askJetStreamServers({ server: urlOf(0), paths: pathsOf(0) });
    for (const server of NAMES)
      expect(jetStreamMembership({ server, runningMs: 2_000 }, reports).kind).toBe("member");
  }, POLL);
  await expectHeartbeats();
}

async function countRoutes({ address }: { readonly address: string }): Promise<number> {
  const signal = AbortSignal.timeout(POLL.timeout);
  const answer = await fetch(`http://${address}:${httpPort}/routez`, { signal });
  return ((await answer.json()) as { num_routes: number }).num_routes;
}

async function expectHeartbeats(): Promise<void> {
  const { beat } = busSubjects("web");
  const { user, password: pass } = natsLogin(KEY, "membership");
  const { caFile } = tlsFilesOf(pathsOf(0));
  const clients = await Promise.all(
    NODES.map(({ address: host }, at) => {
      const tls = { caFile, host };
      return connect({ servers: urlOf(at), user, pass, tls, reconnect: false });
    }),
  );
  const pairs = new Set<string>();
  for (const [at, client] of clients.entries())
    client.subscribe(beat, { callback: (_, sent) => void pairs.add(`${sent.string()} ${at}`) });
  await vi.waitFor(() => {
    for (const [at, client] of clients.entries()) client.publish(beat, `${at}`);
    expect(pairs.size).toBe(NODES.length ** 2);
  }, POLL);
  for (const client of clients) await client.close();
}
