/** Tests the JetStream event archive against a real nats-server. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { jetstreamManager } from "@nats-io/jetstream";
import { connect } from "@nats-io/transport-node";
import { type ClusterEvent, eventId, eventStreamName } from "@quorate/core";
import type { DeliveryOutcome, EventSink, Position } from "@quorate/notifier";
import {
  type Bus,
  connectBus,
  ensureEventStream,
  publishLiveEvent,
  silentLogger,
} from "@quorate/runtime";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import {
  type NatsServerHandle,
  findNatsServer,
  startNatsServer,
} from "@quorate/fixtures/nats-server";
import { createJetStreamSink, eventMessage } from "./jetstream-sink.ts";

const dir = mkdtempSync(join(tmpdir(), "quorate-jetstream-sink-"));
/**
 * After deleting its last stream, nats-server removes the empty directories in the background,
 * which can make the creation of the next stream fail. This stream keeps them from becoming empty.
 */
const PERMANENT_STREAM = "PERMANENT";
let server: NatsServerHandle;
let bus: Bus;

beforeAll(async () => {
  const binary = await findNatsServer(join(import.meta.dirname, "../../../../.cache"));
  const [port = 0] = await freePorts(1);
  const own = { name: "one", cluster: "web", clusterListen: null, routes: [], jetStream: true };
  const place = { dir: join(dir, "one"), storeDir: dir, listen: `127.0.0.1:${port}` };
  server = await startNatsServer({ binary, ...own, ...place });
  bus = await connectBus({ servers: [server.url], name: "test", log: silentLogger });
  await new Promise<void>((resolve) => bus.onStatus(({ connected }) => connected && resolve()));
  const connection = await connect({ servers: server.url });
  const { streams } = await jetstreamManager(connection);
  await streams.add({ name: PERMANENT_STREAM, storage: "file" });
  await connection.close();
});
// Each stream reserves storage, and the server has room for only a few
afterEach(async () => {
  const connection = await connect({ servers: server.url });
  const { streams } = await jetstreamManager(connection);
  for (const name of await streams.names().next()) {
    if (name !== PERMANENT_STREAM) await streams.delete(name);
  }
  await connection.close();
});
afterAll(async () => {
  await bus?.close();
  await server?.kill();
  rmSync(dir, { recursive: true, force: true });
});

const lost = (founding?: string): ClusterEvent => ({
  index: 812,
  ordinal: 1,
  type: "node.lost",
  severity: "critical",
  atMs: 0,
  node: "n2",
  resource: null,
  message: "n2 is lost",
  data: {},
  ...(founding === undefined ? {} : { founding }),
});

test("keeps the events of a recreated cluster distinct from those of its predecessor", async () => {
  const sink = createJetStreamSink({ bus, cluster: "web", servers: () => 1 });
  const stream = await ensureEventStream({ bus, cluster: "web", servers: 1 });
  const ids: (string | null)[] = [];
  for (const event of [lost("mjf3k2a9"), lost("mjf3k2a9"), lost("mk00aaaa"), lost()]) {
    await sink.deliver({ event, id: eventId(event) });
    ids.push(await stream.lastEventId());
  }
  expect(ids).toEqual(["812.1-mjf3k2a9", "812.1-mjf3k2a9", "812.1-mk00aaaa", "812.1"]);
});

test("stores a redelivered old event without triggering a resend", async () => {
  const open = (): EventSink => createJetStreamSink({ bus, cluster: "old", servers: () => 1 });
  const place = (index: number): Position => ({ index, ordinal: Math.min(index, 1) });
  const deliver = (sink: EventSink, index: number, after: number): Promise<DeliveryOutcome> => {
    const event = { ...lost(), index };
    return sink.deliver({ event, id: eventId(event), after: place(after) });
  };
  const sink = open();
  const first = [await deliver(sink, 1, 0), await deliver(sink, 7, 1), await deliver(sink, 3, 7)];
  expect(first).toEqual(first.map(() => ({ kind: "delivered" })));
  const stream = await ensureEventStream({ bus, cluster: "old", servers: 1 });
  expect(await stream.end()).toEqual({ sequence: 3, eventId: "again-3.1" });
  expect(await deliver(open(), 8, 7)).toEqual({ kind: "delivered" });
  expect(await stream.end()).toEqual({ sequence: 4, eventId: "8.1" });
  expect(await deliver(open(), 10, 9), "it lacks one").toEqual({ kind: "behind", after: place(8) });
});

test("stores the event on a retry after the server could not create the stream", async () => {
  const sink = createJetStreamSink({ bus, cluster: "retry", servers: () => 1 });
  const delivery = { event: lost(), id: "812.1" };
  const obstacle = join(dir, "jetstream", "$G", "streams", eventStreamName("retry"));
  writeFileSync(obstacle, "");
  expect(await sink.deliver(delivery)).toEqual({
    kind: "failed",
    reason: "create event stream: error creating store for stream",
  });
  rmSync(obstacle);
  expect(await sink.deliver(delivery)).toEqual({ kind: "delivered" });
  const stream = await ensureEventStream({ bus, cluster: "retry", servers: 1 });
  expect(await stream.end()).toEqual({ sequence: 1, eventId: "812.1" });
});

test("stores a batch in order, up to the first invalid event", async () => {
  const sink = createJetStreamSink({ bus, cluster: "many", servers: () => 1 });
  const events = Array.from({ length: 40 }, (_, at) => ({ ...lost(), index: at + 1 }));
  const [event, ...next] = events;
  const deliver = (
    first: ClusterEvent,
    others: readonly ClusterEvent[],
  ): Promise<DeliveryOutcome> => sink.deliver({ event: first, id: eventId(first), next: others });
  expect(await deliver(event!, next)).toEqual({ kind: "delivered", more: 39 });
  const stream = await ensureEventStream({ bus, cluster: "many", servers: 1 });
  expect(await stream.end()).toEqual({ sequence: 40, eventId: "40.1" });
  const [one, two, bad, four] = [41, 42, 43, 44].map((index) => ({ ...lost(), index }));
  const unfit = { ...bad!, type: "no subject" };
  expect(await deliver(one!, [two!, unfit, four!])).toEqual({ kind: "delivered", more: 1 });
  expect(await stream.end(), "nothing behind a gap").toEqual({ sequence: 42, eventId: "42.1" });
});

test("continues after the last message has been deleted", async () => {
  const sink = createJetStreamSink({ bus, cluster: "gap", servers: () => 1 });
  const deliver = (to: EventSink, index: number): Promise<DeliveryOutcome> => {
    const event = { ...lost(), index };
    return to.deliver({ event, id: eventId(event) });
  };
  for (const index of [1, 2]) await deliver(sink, index);
  const connection = await connect({ servers: server.url });
  const { streams } = await jetstreamManager(connection);
  await streams.deleteMessage(eventStreamName("gap"), 2);
  await connection.close();
  const next = createJetStreamSink({ bus, cluster: "gap", servers: () => 1 });
  expect(await deliver(next, 3)).toEqual({ kind: "delivered" });
});

test("expects to lose the stream when the second server joins, but not later", async () => {
  let servers = 1;
  const sink = createJetStreamSink({ bus, cluster: "grow", servers: () => servers });
  const deliver = (index: number): Promise<DeliveryOutcome> => {
    const event = { ...lost(), index };
    return sink.deliver({ event, id: eventId(event), after: { index: index - 1, ordinal: 1 } });
  };
  const removeStream = async (): Promise<void> =>
    (await ensureEventStream({ bus, cluster: "grow", servers: 1 })).remove();
  const first = { ...lost(), index: 1 };
  await sink.deliver({ event: first, id: eventId(first) });
  await removeStream();
  servers = 2;
  const behind = { kind: "behind", after: { index: 0, ordinal: 0 } };
  expect(await deliver(2)).toEqual({ ...behind, isExpected: true });
  await removeStream();
  expect(await deliver(2)).toMatchObject({ kind: "failed" });
  expect(await deliver(2)).toEqual(behind);
});

test("a live event reaches subscribers, and is stored only when the archive sends it", async () => {
  const stream = await ensureEventStream({ bus, cluster: "live", servers: 1 });
  const subscriber = await connect({ servers: server.url });
  const messages = subscriber.subscribe("quorate.live.events.>", { max: 1 });
  await subscriber.flush();
  expect(publishLiveEvent(bus, ...eventMessage(lost(), "live"))).toBe(true);
  expect(await Array.fromAsync(messages, (one) => one.json())).toMatchObject([{ id: "812.1" }]);
  await subscriber.close();
  const sink = createJetStreamSink({ bus, cluster: "live", servers: () => 1 });
  await sink.deliver({ event: lost(), id: "812.1" });
  expect(await stream.end()).toEqual({ sequence: 1, eventId: "812.1" });
});
