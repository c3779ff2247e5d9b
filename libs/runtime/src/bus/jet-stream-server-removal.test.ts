/** Tests JetStream when a cluster with `secure: true` permanently loses some nats-servers. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type StreamInfo, jetstreamManager } from "@nats-io/jetstream";
import { type ClusterNetwork, eventStreamName } from "@quorate/core";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import {
  type NatsServerHandle,
  findNatsServer,
  runNatsServer,
} from "@quorate/fixtures/nats-server";
import { writeDurable } from "../files/files.ts";
import { natsLogin } from "../keys/derived-keys.ts";
import { tlsFilesOf } from "../keys/tls-files.ts";
import { silentLogger } from "../logger.ts";
import { busConfigOf, writeBusFiles } from "./write-nats-server-config.ts";
import { type Bus, connectBus, connectionOf } from "./bus.ts";
import { type ForgottenServers, forgetServers } from "./jet-stream-server-removal.ts";
import { type EventStream, ensureEventStream } from "./jet-stream.ts";

const KEY = "the key of this cluster";
const CLUSTER = "web";
const dir = mkdtempSync(join(tmpdir(), "quorate-js-servers-"));
const pathsOf = (node: string) => ({ data: join(dir, node), keyFile: join(dir, "key") });
const servers = new Map<string, NatsServerHandle>();
let bus: Bus;

async function start(node: string, network: ClusterNetwork): Promise<void> {
  const { data } = pathsOf(node);
  const ring = { key: KEY, former: null };
  const more = `jetstream { store_dir: "${join(dir, "js", node)}" }\n`;
  const files = { paths: { data }, cluster: CLUSTER, node, network, ring, more };
  await writeBusFiles({ ...files, now: new Date() });
  const binary = await findNatsServer(join(import.meta.dirname, "../../../../.cache"));
  const place = { file: busConfigOf({ data }), dir: data, cwd: data };
  servers.set(node, await runNatsServer({ binary, ...place, name: node, listen: node }));
}

afterAll(async () => {
  await bus?.close();
  await Promise.all([...servers.values()].map((server) => server.kill()));
  rmSync(dir, { recursive: true, force: true });
});

const names = ["n1", "n2", "n3", "n4", "n5"];
const RETRIES = { timeout: 120_000, interval: 250 };
const LONG = { timeout: 600_000 };
let network: ClusterNetwork;
let urls: readonly string[];

beforeAll(async () => {
  const [nats, routes, control] = (await freePorts(3)) as [number, number, number];
  const nodes = names.map((name, at) => ({ name, address: `127.0.0.${at + 1}`, witness: false }));
  network = { nodes, links: [], ports: { nats, routes, control } };
  urls = nodes.map(({ address }) => `tls://${address}:${nats}`);
  await writeDurable(pathsOf("n1").keyFile, `${KEY}\n`, 0o600);
  await Promise.all(names.map((name) => start(name, network)));
  const { user, password } = natsLogin(KEY, "notifier");
  const tls = { caFile: tlsFilesOf(pathsOf("n1")).caFile };
  const login = { user, password, inbox: "notifier", tls };
  bus = await connectBus({ servers: urls, name: "test", log: silentLogger, ...login });
  await vi.waitFor(() => expect(bus.connected()).toBe(true), RETRIES);
});

/**
 * Opens the stream with three replicas, as in a cluster that began with three nodes and then grew.
 */
const open = (): Promise<EventStream> =>
  ensureEventStream({ bus, cluster: CLUSTER, servers: 3, timeoutMs: 5_000 });
const publish = async (id: string): Promise<number> =>
  (await open()).publishEvent(`quorate.${CLUSTER}.events.node.lost`, id, Buffer.from("{}"));
const forget = (nodes: readonly string[], silentMsMin?: number): Promise<ForgottenServers> => {
  const options = { servers: urls, paths: pathsOf("n1"), nodes };
  return forgetServers({ ...options, ...(silentMsMin === undefined ? {} : { silentMsMin }) });
};

async function streamInfo(): Promise<StreamInfo> {
  const manager = await jetstreamManager(connectionOf(bus)!, { checkAPI: false });
  return manager.streams.info(eventStreamName(CLUSTER));
}

test(
  "a stream that permanently lost most of its servers moves to others and keeps its events",
  LONG,
  async () => {
    await vi.waitFor(() => publish("1.0"), RETRIES);
    // A majority acknowledges the event, and might consist of the two servers that are killed below
    const { cluster } = await vi.waitFor(async () => {
      const info = await streamInfo();
      const upToDate = info.cluster?.replicas?.filter(({ current, lag }) => current && !lag);
      expect(upToDate).toHaveLength(2);
      return info;
    }, RETRIES);
    const replicas = (cluster?.replicas ?? []).map(({ name }) => name);
    const holders = [cluster?.leader ?? "", ...replicas];
    const lost = holders.filter((name) => name !== "n1").slice(0, 2);
    for (const name of lost) await servers.get(name)?.kill();
    await expect(publish("2.0")).rejects.toThrow();

    const left = names.filter((name) => !lost.includes(name));
    const early = await vi.waitFor(() => forget(left), RETRIES);
    expect([early.forgotten, early.others.toSorted()], "they may join").toEqual([
      [],
      lost.toSorted(),
    ]);
    const forgotten: string[] = [];
    // If replication is slow, each call removes only one server.
    while (forgotten.length < lost.length) forgotten.push(...(await forget(left, 0)).forgotten);
    expect(forgotten.toSorted()).toEqual(lost.toSorted());
    await vi.waitFor(() => publish("2.0"), RETRIES);
    expect((await vi.waitFor(streamInfo, RETRIES)).state.messages).toBe(2);
    expect(await vi.waitFor(() => forget(left), RETRIES)).toEqual({ forgotten: [], others: [] });

    // Remove a third server while all servers restart, so that no restarted server has ever seen
    // the removed server. Do not remove the server with the original replica, which may hold the
    // only copy of the oldest event.
    const survivor = holders.find((name) => !lost.includes(name));
    const gone = left.findLast((name) => name !== "n1" && name !== survivor)!;
    const rest = left.filter((name) => name !== gone);
    for (const name of left) await servers.get(name)?.kill();
    await Promise.all(rest.map((name) => start(name, network)));
    expect(await vi.waitFor(() => forget(left), RETRIES), "it may come back").toMatchObject({
      others: [],
    });
    expect((await forget(rest)).forgotten).toHaveLength(1);
    await vi.waitFor(() => publish("3.0"), RETRIES);
    // nats-server may lose an old event if one server exits while another server is still copying
    // that event.
    expect((await vi.waitFor(streamInfo, RETRIES)).state.messages).toBeGreaterThan(1);
  },
);
