/** Tests the event archive on a replicated stream, whose leader remembers ids it never stored. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ClusterEvent, eventId } from "@quorate/core";
import { freePorts } from "@quorate/fixtures/free-ports";
import {
  type NatsServerHandle,
  findNatsServer,
  startNatsServer,
} from "@quorate/fixtures/nats-server";
import {
  type Bus,
  connectBus,
  createExternalNats,
  ensureEventStream,
  silentLogger,
} from "@quorate/runtime";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { createJetStreamSink } from "./jetstream-sink.ts";

const RETRIES = { timeout: 60_000, interval: 250 };
const dir = mkdtempSync(join(tmpdir(), "quorate-jetstream-cluster-"));
const servers: NatsServerHandle[] = [];
let bus: Bus;

beforeAll(async () => {
  const binary = await findNatsServer(join(import.meta.dirname, "../../../../.cache"));
  const addresses = (await freePorts(4)).map((port) => `127.0.0.1:${port}`);
  const routes = addresses.slice(2);
  for (const [at, clusterListen] of routes.entries()) {
    const own = { name: `n${at}`, dir: join(dir, `${at}`), storeDir: join(dir, `${at}`) };
    const network = { cluster: "web", listen: addresses[at]!, clusterListen, routes };
    servers.push(await startNatsServer({ binary, ...own, ...network }));
  }
  bus = await connectBus({ servers: [servers[0]!.url], name: "test", log: silentLogger });
});
afterAll(async () => {
  await bus?.close();
  for (const server of servers) await server.kill();
  rmSync(dir, { recursive: true, force: true });
});

const lost = (index: number): ClusterEvent => ({
  index,
  ordinal: 1,
  type: "node.lost",
  severity: "critical",
  atMs: 0,
  node: "n2",
  resource: null,
  message: "n2 is lost",
  data: {},
});

test.each([
  { name: "first", rejected: [1] },
  { name: "last", rejected: [4] },
  { name: "batched", rejected: [1, 2, 3] },
])("stores the $name event although an earlier attempt was rejected", async (given) => {
  const cluster = given.name;
  const stream = await vi.waitFor(() => ensureEventStream({ bus, cluster, servers: 2 }), RETRIES);
  await vi.waitFor(() => stream.end(), RETRIES);
  for (const index of given.rejected) {
    const subject = `quorate.${cluster}.events.node.lost`;
    const attempt = stream.publishEvent(subject, eventId(lost(index)), Buffer.from("{}"), 99);
    await expect(attempt).rejects.toThrow("wrong last sequence");
  }
  const open = () => createJetStreamSink({ bus, cluster, servers: () => 2 });
  const sink = open();
  const batch = { event: lost(1), id: "1.1", next: [lost(2), lost(3)] };
  expect(await sink.deliver(batch)).toEqual({ kind: "delivered", more: 2 });
  const last = { event: lost(4), id: "4.1", after: { index: 3, ordinal: 1 } };
  for (const sender of [sink, open()]) {
    expect(await sender.deliver(last)).toEqual({ kind: "delivered" });
    expect(await stream.end()).toEqual({ sequence: 4, eventId: "4.1" });
  }
});

test("a recipient's own stream does not confirm an event whose id it blocks", async () => {
  const options = { bus, cluster: "first", servers: 2 };
  const stream = await vi.waitFor(() => ensureEventStream(options), RETRIES);
  const [subject, payload] = ["quorate.first.events.node.lost", Buffer.from("{}")];
  await expect(stream.publishEvent(subject, "9.1", payload, 99)).rejects.toThrow("wrong last");
  const external = createExternalNats({ name: "test", servers: [servers[0]!.url], isStored: true });
  onTestFinished(() => external.close());
  const isConfirmed = await external
    .publish({ subject, msgId: "9.1", payload, timeoutMs: RETRIES.timeout })
    .then(() => true)
    .catch(() => false);
  expect(isConfirmed).toBe((await stream.lastEventId()) === "9.1");
});
