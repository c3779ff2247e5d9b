/** Repairs JetStream on real nats-servers, with the configuration of a secure cluster. */
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { eventStreamName } from "@quorate/core";
import { freePorts } from "@quorate/fixtures/free-ports";
import {
  type NatsServerHandle,
  findNatsServer,
  runNatsServer,
} from "@quorate/fixtures/nats-server";
import {
  addMissingReplicas,
  askJetStreamServers,
  busConfigOf,
  connectBus,
  ensureEventStream,
  forgetServers,
  handOverJetStream,
  natsLogin,
  probeJetStream,
  silentLogger,
  tlsFilesOf,
  writeBusFiles,
} from "@quorate/runtime";
import { jetStreamMembership } from "@quorate/setup";
import { expect, onTestFinished, test, vi } from "vitest";
import { watchAdmission } from "./jetstream-admission.ts";
import { watchReplica } from "./jetstream-replica-watch.ts";
import { watchJetStream } from "./jetstream-watch.ts";

const KEY = "the key of this cluster";
const MUTED = 'cluster {\n  permissions { export { deny: ["$NRG.>"] } }';
const POLL = { timeout: 120_000, interval: 100 };
const LONG = { timeout: 400_000 };

async function mesh(count: number) {
  const dir = mkdtempSync(join(tmpdir(), "quorate-jetstream-repair-"));
  const servers = new Map<string, NatsServerHandle>();
  onTestFinished(async () => {
    for (const server of servers.values()) await server.kill();
    rmSync(dir, { recursive: true, force: true });
  });
  const binary = await findNatsServer(join(import.meta.dirname, "../../../../.cache"));
  const [nats, routes, control] = (await freePorts(3)) as [number, number, number];
  const nodes = [1, 2, 3, 4, 5]
    .slice(0, count)
    .map((at) => ({ name: `n${at}`, address: `127.0.0.${at}`, witness: false }));
  const network = { nodes, links: [], ports: { nats, routes, control } };
  const pathsOf = (node: string) => ({ data: join(dir, node, "data"), keyFile: join(dir, "key") });
  writeFileSync(join(dir, "key"), `${KEY}\n`, { mode: 0o600 });
  const start = async (node: string, isMuted = false): Promise<void> => {
    await servers.get(node)?.stop();
    const paths = pathsOf(node);
    const ring = { key: KEY, former: null };
    await writeBusFiles({ paths, cluster: "web", node, network, ring, now: new Date() });
    const file = busConfigOf(paths);
    if (isMuted) writeFileSync(file, readFileSync(file, "utf8").replace("cluster {", MUTED));
    const place = { file, dir: paths.data, cwd: paths.data };
    servers.set(node, await runNatsServer({ binary, ...place, name: node, listen: node }));
  };
  const accessOf = (node: string) => ({
    server: `tls://127.0.0.${node.slice(1)}:${nats}`,
    paths: pathsOf(node),
  });
  const stop = (node: string) => servers.get(node)!.stop();
  const storeOf = (node: string): string => join(dir, node, "quorate-nats");
  return { nodes, start, stop, accessOf, storeOf };
}

/** Starts the servers, and returns the means to fill their event stream and to inspect it. */
async function meshWithStream(count: number) {
  const servers = await mesh(count);
  const { nodes, start, accessOf } = servers;
  for (const { name } of nodes) await start(name);
  const tls = { caFile: tlsFilesOf(accessOf("n1").paths).caFile };
  const login = { ...natsLogin(KEY, "notifier"), inbox: "notifier", tls };
  const urls = nodes.map(({ name }) => accessOf(name).server);
  const bus = await connectBus({ servers: urls, name: "test", log: silentLogger, ...login });
  onTestFinished(() => bus.close());
  const stream = { bus, cluster: "web", servers: count };
  const publish = (id: string, nodeCount = count) =>
    vi.waitFor(async () => {
      const events = await ensureEventStream({ ...stream, servers: nodeCount });
      await events.publishEvent("quorate.web.events.node.lost", id, Buffer.from(`event ${id}`));
    }, POLL);
  /** The number of events in each replica. */
  const counts = async (): Promise<string> => {
    await addMissingReplicas(stream).catch(() => {});
    const reports = await askJetStreamServers(accessOf("n1"));
    const found = reports.map(({ server, replicas }) => `${server}:${replicas[0]?.messages}`);
    return found.toSorted().join(" ");
  };
  return { ...servers, publish, counts };
}

// The race cannot be forced, so a route permission drops the messages until the next start
test.each([2, 3])("restarts the silent one of %i servers", LONG, async (count) => {
  const { nodes, start, accessOf } = await mesh(count);
  for (const { name } of nodes) await start(name, name === "n1");

  const own = accessOf("n1");
  const kinds = async (): Promise<readonly string[]> => {
    const reports = await askJetStreamServers(own);
    return nodes.map(({ name }) => {
      return jetStreamMembership({ server: name, runningMs: 5_000 }, reports).kind;
    });
  };
  // Two servers elect no leader
  const before = count === 2 ? ["left-out", "left-out"] : ["left-out", "member", "member"];
  await expect.poll(kinds, POLL).toEqual(before);

  let nowMs = 0;
  const changes: string[] = [];
  const watch = watchJetStream({
    node: "n1",
    probe: () => probeJetStream(own),
    askServers: () => askJetStreamServers(own),
    server: { take: (change) => start("n1").then(() => void changes.push(change)) },
    clock: { nowMs: () => nowMs },
    log: silentLogger,
  });
  const tick = (): readonly string[] => {
    nowMs += 5_000;
    watch();
    return changes;
  };
  await expect.poll(tick, POLL).toEqual(["restart"]);
  await expect.poll(kinds, POLL).toEqual(nodes.map(() => "member"));
});

test.each([3, 5])("a removed one of %i servers becomes a member again", LONG, async (count) => {
  const { nodes, start, stop, accessOf, storeOf, publish, counts } = await meshWithStream(count);
  const names = nodes.map(({ name }) => name);
  const everywhere = (events: number): string => names.map((one) => `${one}:${events}`).join(" ");
  await publish("1.0");
  await expect.poll(counts, POLL).toBe(everywhere(1));
  await stop("n2");
  rmSync(storeOf("n2"), { recursive: true });
  const { server: url, paths } = accessOf("n1");
  const removal = { servers: [url], paths, nodes: names.toSpliced(1, 1), silentMsMin: 0 };
  await vi.waitFor(() => forgetServers(removal), POLL);
  await publish("2.0", count - 1);
  await start("n2");

  // The clock runs five times as fast
  const clock = { nowMs: () => 5 * performance.now() };
  const restarted: string[] = [];
  let asks = 0;
  const watches = names.map((node) =>
    watchAdmission({
      node,
      nodes: () => nodes,
      handOver: () => handOverJetStream(accessOf(node)),
      askServers: () => askJetStreamServers(accessOf(node)).finally(() => (asks += 1)),
      server: { take: () => start(node).then(() => void restarted.push(node)) },
      clock,
      log: silentLogger,
    }),
  );
  const timer = setInterval(() => watches.forEach((watch) => watch()), 100);
  onTestFinished(() => clearInterval(timer));
  const members = async (): Promise<number | undefined> => {
    const reports = await askJetStreamServers(accessOf("n2"));
    return reports.find(({ server, leader }) => server === leader)?.groupSize;
  };
  await expect.poll(members, POLL).toBe(count);
  await expect.poll(counts, POLL).toBe(everywhere(2));
  expect(restarted).toEqual([...new Set(restarted)]);
  const asksInOnePoll = async (): Promise<number> => {
    const before = asks;
    await sleep(8_000);
    return asks - before;
  };
  await expect.poll(asksInOnePoll, POLL).toBe(0);

  await stop("n3");
  await publish("3.0");
});

test("a replica that has lost an event is reported, until its store is deleted", LONG, async () => {
  const { nodes, start, stop, accessOf, storeOf, publish, counts } = await meshWithStream(3);
  for (const id of ["1.0", "2.0", "3.0"]) await publish(id);
  await expect.poll(counts, POLL).toBe("n1:3 n2:3 n3:3");
  let nowMs = 0;
  const watches = nodes.map(({ name: node }) =>
    watchReplica({
      node,
      stream: eventStreamName("web"),
      askServers: () => askJetStreamServers(accessOf(node)),
      clock: { nowMs: () => nowMs },
      log: silentLogger,
    }),
  );
  const differences = () => {
    nowMs += 600_000;
    return watches.map((watch) => watch());
  };

  await stop("n2");
  const files = (pattern: string) => globSync(`${storeOf("n2")}/**/streams/*/msgs/${pattern}`);
  const [block] = files("*.blk");
  // nats-server would restore a damaged end by itself, so cut out the second of the equal records
  const data = readFileSync(block!);
  const size = data.length / 3;
  writeFileSync(block!, Buffer.concat([data.subarray(0, size), data.subarray(2 * size)]));
  for (const index of files("index.db")) rmSync(index);
  await start("n2");
  const lacking = { peer: "n1", cause: "fewer events" };
  await expect.poll(differences, POLL).toEqual([null, lacking, null]);

  await stop("n2");
  rmSync(storeOf("n2"), { recursive: true });
  await start("n2");
  await expect.poll(differences, POLL).toEqual([null, null, null]);
  await expect.poll(counts, POLL).toBe("n1:3 n2:3 n3:3");
});
