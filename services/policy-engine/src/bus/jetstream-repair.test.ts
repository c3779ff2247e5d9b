/**
 * Repairs a real nats-server that sends no Raft messages. The race that causes this cannot be
 * forced, so a route permission drops the messages until the server's next start.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "@quorate/fixtures/free-ports";
import {
  type NatsServerHandle,
  findNatsServer,
  runNatsServer,
} from "@quorate/fixtures/nats-server";
import {
  askJetStreamServers,
  busConfigOf,
  probeJetStream,
  silentLogger,
  writeBusFiles,
} from "@quorate/runtime";
import { jetStreamMembership } from "@quorate/setup";
import { expect, onTestFinished, test } from "vitest";
import { watchJetStream } from "./jetstream-watch.ts";

const KEY = "the key of this cluster";
const MUTED = 'cluster {\n  permissions { export { deny: ["$NRG.>"] } }';
const POLL = { timeout: 120_000, interval: 100 };

test.each([2, 3])("restarts the silent one of %i servers", { timeout: 400_000 }, async (count) => {
  const dir = mkdtempSync(join(tmpdir(), "quorate-jetstream-repair-"));
  const servers = new Map<string, NatsServerHandle>();
  onTestFinished(async () => {
    for (const server of servers.values()) await server.kill();
    rmSync(dir, { recursive: true, force: true });
  });
  const binary = await findNatsServer(join(import.meta.dirname, "../../../../.cache"));
  const [nats, routes, control] = (await freePorts(3)) as [number, number, number];
  const nodes = [1, 2, 3]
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
  for (const { name } of nodes) await start(name, name === "n1");

  const own = { server: `tls://127.0.0.1:${nats}`, paths: pathsOf("n1") };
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
