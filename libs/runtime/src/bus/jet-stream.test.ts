import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { jetstreamManager } from "@nats-io/jetstream";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { type Bus, connectBus, connectionOf } from "./bus.ts";
import { freePorts } from "@quorate/fixtures/free-ports";
import { type QuorateError, eventStreamName } from "@quorate/core";
import { ensureEventStream } from "./jet-stream.ts";
import { silentLogger } from "../logger.ts";
import {
  type NatsServerHandle,
  findNatsServer,
  startNatsServer,
} from "@quorate/fixtures/nats-server";

const dir = mkdtempSync(join(tmpdir(), "quorate-js-"));
const servers: NatsServerHandle[] = [];
const buses: Bus[] = [];
let binary = "";
/**
 * This timeout is longer than the test's own, so a call that returns at all cannot have waited for
 * it to expire.
 */
const timeoutMs = 3_600_000;
const RETRIES = { timeout: 120_000, interval: 250 };

async function start(
  name: string,
  more: { port: number; clusterListen?: string; routes?: readonly string[]; jetStream?: boolean },
): Promise<Bus> {
  const server = await startNatsServer({
    binary,
    dir: join(dir, name),
    name,
    cluster: "t",
    listen: `127.0.0.1:${more.port}`,
    clusterListen: more.clusterListen ?? null,
    routes: more.routes ?? [],
    storeDir: join(dir, name),
    jetStream: more.jetStream ?? true,
  });
  servers.push(server);
  const bus = await connectBus({ servers: [server.url], name, log: silentLogger });
  buses.push(bus);
  await new Promise<void>((resolve) => bus.onStatus((status) => status.connected && resolve()));
  return bus;
}

beforeAll(async () => {
  binary = await findNatsServer(join(import.meta.dirname, "../../../../.cache"));
});
afterAll(async () => {
  for (const bus of buses) await bus.close();
  for (const server of servers) await server.kill();
  rmSync(dir, { recursive: true, force: true });
});

test("an event published twice is stored once, and the stream's limits can be changed", async () => {
  const [port = 0] = await freePorts(1);
  const bus = await start("single", { port });
  const stream = await ensureEventStream({ bus, cluster: "pvfs2-ha", servers: 1, timeoutMs });
  expect(await stream.lastEventId()).toBeNull();
  const seen: string[] = [];
  bus.subscribe("quorate.pvfs2-ha.events.>", (_, { subject }) => void seen.push(subject));
  await stream.publishEvent("quorate.pvfs2-ha.events.node.lost", "17.0", Buffer.from("{}"));
  await stream.publishEvent("quorate.pvfs2-ha.events.fencing.started", "18.0", Buffer.from("{}"));
  await stream.publishEvent("quorate.pvfs2-ha.events.node.lost", "17.0", Buffer.from("{}"));
  expect(await stream.lastEventId()).toBe("18.0");
  const again = await ensureEventStream({
    bus,
    cluster: "pvfs2-ha",
    servers: 1,
    maxBytes: 1_000_000,
    timeoutMs,
  });
  await again.publishEvent("quorate.pvfs2-ha.events.fencing.succeeded", "19.0", Buffer.from("{}"));
  expect(await stream.lastEventId()).toBe("19.0");
  expect(seen.length).toBe(4); // core subscribers also see the duplicate
});

test("a late repetition is rejected by its sequence number", async () => {
  const [port = 0] = await freePorts(1);
  const bus = await start("late", { port });
  const stream = await ensureEventStream({ bus, cluster: "t", servers: 1, timeoutMs });
  // An id that the server has forgotten acts like a new one
  const publish = (id, last) =>
    stream.publishEvent("quorate.t.events.a", id, Buffer.from("{}"), last);
  for (const last of [0, 1]) {
    expect(await publish(`${last}.0`, last)).toBe(last + 1);
    await expect(publish(`forgotten-${last}`, last)).rejects.toThrow(/wrong last sequence/);
  }
});

test("an event that can never be stored is rejected as invalid", async () => {
  const [port = 0] = await freePorts(1);
  const bus = await start("strict", { port });
  const stream = await ensureEventStream({ bus, cluster: "t", servers: 1, timeoutMs });
  const small = Buffer.from("{}");
  const wrong = [
    ["a b", small],
    ["a..b", small],
    ["x".repeat(700_000), small],
    ["a", Buffer.alloc(1_048_576)],
  ] as const;
  for (const [type, payload] of wrong) {
    await expect(
      stream.publishEvent(`quorate.t.events.${type}`, "1.0", payload),
    ).rejects.toMatchObject({ code: "QUORATE_WIRE_INVALID" });
  }
  await stream.publishEvent("quorate.t.events.a", "2.0", Buffer.alloc(1_000_000));
  expect([bus.connected(), await stream.lastEventId()]).toEqual([true, "2.0"]);
});

test("fails immediately if JetStream is off or there is no server", async () => {
  const [port = 0] = await freePorts(1);
  const bus = await start("core", { port, jetStream: false });
  await expect(
    ensureEventStream({ bus, cluster: "t", servers: 1, timeoutMs }),
  ).rejects.toMatchObject({ code: "QUORATE_NOT_FOUND" });
  await servers.at(-1)?.kill();
  await expect.poll(() => bus.connected()).toBe(false);
  await expect(
    ensureEventStream({ bus, cluster: "t", servers: 1, timeoutMs }),
  ).rejects.toMatchObject({ code: "QUORATE_DISCONNECTED" });
});

test("fails within the timeout if only one of three servers is up", async () => {
  const ports = await freePorts(4);
  const bus = await start("lonely", {
    port: ports[0] ?? 0,
    clusterListen: `127.0.0.1:${ports[1]}`,
    routes: ports.slice(1).map((port) => `127.0.0.1:${port}`),
  });
  const outcome = await ensureEventStream({ bus, cluster: "t", servers: 3, timeoutMs: 400 }).catch(
    ({ code, message }: QuorateError) => `${code}: ${message}`,
  );
  // The NATS client's own timeout fires later and has a different message.
  expect(outcome).toMatch(/^QUORATE_DISCONNECTED|^QUORATE_TIMEOUT: .* no answer within 400 ms$/);
});

test("still stores events after losing two of five servers", { timeout: 600_000 }, async () => {
  const ports = await freePorts(10);
  const routes = ports.slice(5).map((port) => `127.0.0.1:${port}`);
  const mesh: Bus[] = [];
  for (const at of [0, 1, 2, 3])
    mesh.push(await start(`five-${at}`, { port: ports[at]!, clusterListen: routes[at]!, routes }));
  const [bus] = mesh as [Bus];
  const open = (): ReturnType<typeof ensureEventStream> =>
    ensureEventStream({ bus, cluster: "five", servers: 5, timeoutMs: 5_000 });
  // The fifth server is not running yet
  const early = await vi.waitFor(open, RETRIES);
  const publish = (id: string): Promise<number> =>
    early.publishEvent("quorate.five.events.node.lost", id, Buffer.from("{}"));
  await vi.waitFor(() => publish("1.0"), RETRIES);
  await start("five-4", { port: ports[4]!, clusterListen: routes[4]!, routes });
  const copies = async (): Promise<number> =>
    (await (await jetstreamManager(connectionOf(bus)!)).streams.info(eventStreamName("five")))
      .config.num_replicas;
  await vi.waitFor(async () => {
    await open();
    expect(await copies()).toBe(5);
  }, RETRIES);
  for (const server of servers.slice(-2)) await server.kill();
  await vi.waitFor(() => publish("2.0"), RETRIES);
  expect(await vi.waitFor(() => early.lastEventId(), RETRIES)).toBe("2.0");
});

test("a single server shared by all nodes keeps one replica", async () => {
  const [port = 0] = await freePorts(1);
  const bus = await start("shared", { port });
  const stream = await ensureEventStream({ bus, cluster: "t", servers: 3, timeoutMs });
  await stream.publishEvent("quorate.t.events.a", "1.0", Buffer.from("{}"));
  await ensureEventStream({ bus, cluster: "t", servers: 5, timeoutMs });
  expect(await stream.lastEventId()).toBe("1.0");
});

test("stream names contain no characters that NATS forbids", () => {
  expect(eventStreamName("pvfs2-ha")).toBe("QUORATE_EVENTS_pvfs2-ha");
  expect(eventStreamName("a.b *")).toBe("QUORATE_EVENTS_a_b__");
});
