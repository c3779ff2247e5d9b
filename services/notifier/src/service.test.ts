/**
 * Tests the whole notifier with real gRPC, SMTP, HTTP, NATS and JetStream, and a fake
 * policy-engine.
 */
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { cp, mkdtemp, rename, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { jetstreamManager } from "@nats-io/jetstream";
import { connect } from "@nats-io/transport-node";
import { type ClusterEvent, QuorateError, eventId, eventStreamName } from "@quorate/core";
import {
  type QuorateConfig,
  type RpcStream,
  connectBus,
  createRpcClient,
  ensureEventStream,
  parseConfig,
  rpcHandler,
  rpcStreamHandler,
  serveRpc,
  silentLogger,
  systemClock,
  unaryCall,
} from "@quorate/runtime";
import {
  type ClusterStatus,
  type CommitCursorRequestProto,
  EventServiceService,
  type FollowRequestProto,
  type FollowResponseProto,
  NotifierServiceClient,
  type NotifierStatusResponseProto,
  PolicyServiceService,
  type RaiseAlarmRequestProto,
  clusterEventToProto,
  clusterStatusToProto,
} from "@quorate/wire";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { fakeClusterStatus } from "@quorate/fixtures/cluster-status";
import { freePorts } from "@quorate/fixtures/free-ports";
import {
  type NatsServerHandle,
  findNatsServer,
  startNatsServer,
} from "@quorate/fixtures/nats-server";
import { type MailSink, startMailSink } from "@quorate/fixtures/mail-sink";
import { type WebhookSink, startWebhookSink } from "@quorate/fixtures/webhook-sink";
import { type Notifier, createNotifier } from "./service.ts";

/** A fake policy-engine that serves the outbox, the cursors and the name of the DC. */
class OutboxPeer {
  dc: string | null = "node1";
  readonly events: ClusterEvent[] = [];
  readonly cursors = new Map<string, { recipient: string; index: number; ordinal: number }>();
  readonly alarms: string[] = [];
  /** Number of status calls. */
  asked = 0;
  /** The start position of each `follow` call, in order. */
  readonly followed: string[] = [];
  commitFails = false;
  readonly #readers = new Set<RpcStream<FollowResponseProto>>();
  #stop: () => Promise<void> = () => Promise.resolve();

  async serve(run: string): Promise<void> {
    const eventService = {
      follow: rpcStreamHandler<FollowRequestProto, FollowResponseProto>((request, stream) => {
        this.followed.push(`${request.fromIndex}.${request.fromOrdinal}`);
        for (const event of this.events)
          if (
            event.index > request.fromIndex ||
            (event.index === request.fromIndex && event.ordinal > request.fromOrdinal)
          )
            stream.send({ event: clusterEventToProto(event) });
        this.#readers.add(stream);
        stream.onClose(() => this.#readers.delete(stream));
      }),
      commitCursor: rpcHandler((request: CommitCursorRequestProto) => {
        if (this.commitFails) throw new QuorateError("QUORATE_NO_QUORUM", "no quorum");
        if (request.cursor !== null) this.cursors.set(request.cursor.recipient, request.cursor);
        return {};
      }),
      cursors: rpcHandler(() => ({ cursors: [...this.cursors.values()] })),
    };
    const unused = rpcHandler(() => ({}));
    const policyService = {
      status: rpcHandler(() => {
        this.asked += 1;
        return { status: clusterStatusToProto(statusWith(this.dc)) };
      }),
      raiseAlarm: rpcHandler((request: RaiseAlarmRequestProto) => {
        this.alarms.push(`${request.type} ${request.data.get("sink") ?? ""}`);
        return {};
      }),
      why: unused,
      fenceNode: unused,
      confirmFence: unused,
      confirmStopped: unused,
      acceptDisk: unused,
      fenceHistory: unused,
      cleanup: unused,
      setAttribute: unused,
    };
    const services = [
      { definition: EventServiceService, implementation: eventService },
      { definition: PolicyServiceService, implementation: policyService },
    ];
    const rpc = await serveRpc({
      addresses: [`unix:${join(run, "policy-engine.sock")}`],
      services,
      log: silentLogger,
    });
    this.#stop = () => rpc.close(0);
  }

  publish(event: ClusterEvent): void {
    this.events.push(event);
    for (const stream of this.#readers) stream.send({ event: clusterEventToProto(event) });
  }

  async close(): Promise<void> {
    await this.#stop();
  }
}

function statusWith(dc: string | null): ClusterStatus {
  return fakeClusterStatus({
    cluster: "test",
    dc,
    haveQuorum: dc !== null,
    votes: { present: 1, expected: 1, needed: 1 },
    cibVersion: { adminEpoch: 0, epoch: 1, numUpdates: 0 },
  });
}

let directory: string;
let listen: string;
let nats: NatsServerHandle;
let mail: MailSink;
let hook: WebhookSink;
let peer: OutboxPeer;
let config: QuorateConfig;
let notifier: Notifier;

const storeDir = (): string => join(directory, "js");

async function startBus(jetStream = true): Promise<NatsServerHandle> {
  const binary = await findNatsServer(join(import.meta.dirname, "../../../.cache"));
  const own = { name: "n1", cluster: "test", clusterListen: null, routes: [], jetStream };
  const place = { dir: join(directory, "nats"), storeDir: storeDir(), listen };
  return startNatsServer({ binary, ...own, ...place });
}

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "quorate-notifier-"));
  const [port = 0] = await freePorts(1);
  listen = `127.0.0.1:${port}`;
  nats = await startBus();
});
afterAll(async () => {
  await nats.stop();
  await rm(directory, { recursive: true, force: true });
});
beforeEach(async () => {
  mail = await startMailSink();
  hook = await startWebhookSink({ secret: "s3cret" });
  const home = await mkdtemp(join(directory, "node-"));
  await writeFile(join(home, "secret"), "s3cret");
  const sinks = `[{ name: ops, kind: email, match: ["node.*", "fencing.*", "group.*"], smtp: { host: 127.0.0.1, port: ${mail.port} }, from: quorate@example.org, to: [ops@example.org] }, { name: hook, kind: webhook, url: "${hook.url}", secretFile: ${home}/secret }]`;
  const text = `{ cluster: ${home.slice(-6).replaceAll(/[^A-Za-z0-9]/g, "x")}, node: node1, nodes: [{ name: node1, address: 127.0.0.1 }], nats: { servers: ["${nats.url}"] }, paths: { data: ${home}, run: ${home} }, notifier: { sinks: ${sinks}, retryMs: { first: 100, max: 200 }, timeoutMs: 10000 } }`;
  config = parseConfig({ file: "test.yaml", text, env: {} });
  peer = new OutboxPeer();
  await peer.serve(home);
  notifier = createNotifier({ config, log: silentLogger, clock: systemClock });
  await notifier.start();
});
afterEach(async () => {
  await notifier.stopIntake();
  await notifier.settle();
  await notifier.close();
  await peer.close();
  await mail.close();
  await hook.close();
  await removeStream();
});

/** Frees the stream's storage, because the server has room for only four streams. */
async function removeStream(): Promise<void> {
  const connection = await connect({ servers: nats.url });
  const { streams } = await jetstreamManager(connection);
  // A short test can end before the notifier has created the stream
  for (const name of await streams.names().next()) {
    if (name === eventStreamName(config.cluster)) await streams.delete(name);
  }
  await connection.close();
}

function event(index: number, type = "node.lost"): ClusterEvent {
  return {
    index,
    ordinal: 0,
    type,
    severity: "critical",
    atMs: 1_000,
    node: "node2",
    resource: null,
    message: `event ${index}`,
    data: {},
  };
}

async function until(fact: () => boolean | Promise<boolean>, what: string): Promise<void> {
  const deadline = performance.now() + 60_000;
  while (!(await fact())) {
    if (performance.now() > deadline) throw new Error(`not within 60 s: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
}

const mailed = (): readonly (string | undefined)[] =>
  mail.mails().map(({ headers }) => headers["x-quorate-id"]);
const hooked = (): readonly unknown[] => hook.events().map((got) => got.event?.["id"]);

test("delivers events in order to mail, webhook and JetStream, and commits the cursors", async () => {
  peer.publish(event(1));
  peer.publish(event(2, "cib.changed"));
  peer.publish(event(3));
  await until(
    () => ["ops", "hook", "jetstream"].every((name) => peer.cursors.get(name)?.index === 3),
    "all cursors at 3",
  );
  expect(mailed()).toEqual(["1.0", "3.0"]);
  expect(hooked()).toEqual(["1.0", "2.0", "3.0"]);
  expect(hook.events().every(({ verified }) => verified)).toBe(true);
  const bus = await connectBus({ servers: [nats.url], name: "test", log: silentLogger });
  await until(() => bus.connected(), "bus connected");
  expect(
    await (await ensureEventStream({ bus, cluster: config.cluster, servers: 1 })).lastEventId(),
  ).toBe(eventId(event(3)));
  await bus.close();
});

test("a mail lists a burst and omits a repeated failure, while a webhook gets every event", async () => {
  const failure = { node: "node3", data: { action: "off" } };
  for (let index = 1; index <= 10; index += 1)
    peer.publish({ ...event(index, "fencing.failed"), ...failure });
  for (let index = 11; index <= 30; index += 1)
    peer.publish({ ...event(index, "group.failover-completed"), resource: `target${index}` });
  await until(
    () => ["ops", "hook"].every((name) => peer.cursors.get(name)?.index === 30),
    "both cursors at 30",
  );
  expect(hooked()).toHaveLength(30);
  expect(mailed()).toEqual([
    "1.0",
    "11.0",
    "12.0",
    "13.0",
    expect.stringMatching(/^14\.0-list17x/),
  ]);
  expect(mail.mails().at(-1)?.text).toContain("target30");
});

/** Ids of the events in the stream, in its order. */
async function stored(): Promise<readonly string[]> {
  const connection = await connect({ servers: nats.url });
  try {
    const { streams } = await jetstreamManager(connection);
    const name = eventStreamName(config.cluster);
    const { first_seq: first, last_seq: last } = (await streams.info(name)).state;
    const ids: string[] = [];
    for (let seq = first; seq <= last; seq += 1) {
      ids.push((await streams.getMessage(name, { seq }))?.header.get("Nats-Msg-Id") ?? "none");
    }
    return ids;
  } finally {
    await connection.close();
  }
}

const copied = (index: number) => (): boolean => peer.cursors.get("jetstream")?.index === index;

test("resends events that JetStream lost in a power cut, once each and in order", async () => {
  for (const index of [1, 2]) peer.publish(event(index));
  await until(copied(2), "two are copied");
  await nats.stop();
  const synced = join(directory, "synced");
  await cp(storeDir(), synced, { recursive: true });
  nats = await startBus();
  for (const index of [3, 4, 5]) peer.publish(event(index));
  await until(copied(5), "five are copied");
  expect(await stored()).toEqual(["1.0", "2.0", "3.0", "4.0", "5.0"]);
  await nats.kill();
  await rm(storeDir(), { recursive: true });
  await rename(synced, storeDir());
  nats = await startBus();
  expect(await stored(), "the other events never reached the disk").toEqual(["1.0", "2.0"]);
  peer.publish(event(6));
  await until(copied(6), "six are copied");
  expect(await stored()).toEqual(["1.0", "2.0", "3.0", "4.0", "5.0", "6.0"]);
  expect(hooked(), "nobody else gets anything twice").toEqual(await stored());
  expect(peer.alarms).toEqual(["notifier.events-repeated jetstream"]);
});

test("recreates a stream that accepts events but cannot read them back", async () => {
  for (const index of [1, 2, 3, 4]) peer.publish(event(index));
  await until(copied(4), "four are copied");
  await nats.kill();
  const blocks = globSync(join(storeDir(), "**", eventStreamName(config.cluster), "msgs/*.blk"));
  for (const block of blocks) {
    const bytes = readFileSync(block);
    writeFileSync(block, bytes.fill(0, bytes.length / 2)); // lost pages read back as zeros
  }
  nats = await startBus();
  peer.publish(event(5));
  await until(copied(5), "five are copied");
  expect(await stored()).toEqual(["1.0", "2.0", "3.0", "4.0", "5.0"]);
});

test("delivers to other sinks without an alarm while JetStream is disabled, then catches up", async () => {
  await nats.stop();
  nats = await startBus(false);
  for (const index of [1, 2, 3]) peer.publish(event(index));
  await until(copied(3), "the events pass");
  expect([hooked(), peer.alarms]).toEqual([["1.0", "2.0", "3.0"], []]);
  await nats.stop();
  nats = await startBus();
  peer.publish(event(4));
  await until(copied(4), "the fourth is copied");
  expect(await stored()).toEqual(["1.0", "2.0", "3.0", "4.0"]);
  expect(peer.alarms).toEqual(["notifier.events-repeated jetstream"]);
});

test("dead-letters events that can never be published to the bus", async () => {
  peer.publish(event(1, "a b"));
  peer.publish(event(2, "x".repeat(700_000)));
  peer.publish(event(3));
  await until(() => peer.cursors.get("jetstream")?.index === 3, "the stream has the third");
  // The notifier publishes a dead-letter event again if the confirmation comes too late, so there
  // may be duplicates.
  await until(() => peer.alarms.length >= 2, "both dead letters are reported");
  expect(new Set(peer.alarms)).toEqual(new Set(["notifier.dead-letter jetstream"]));
  const stream = (await status()).sinks.find(({ name }) => name === "jetstream");
  expect(stream).toMatchObject({ deadLetters: 2, waiting: 0 });
});

test("delivers only on the DC's node, starting at the committed cursor", async () => {
  peer.dc = "node3";
  const { asked } = peer;
  await until(
    async () => peer.asked > asked + 1 && !(await status()).active,
    "seen that the DC is elsewhere",
  );
  peer.publish(event(1));
  peer.publish(event(2));
  for (const recipient of ["hook", "jetstream"])
    peer.cursors.set(recipient, { recipient, index: 0, ordinal: 0 });
  peer.cursors.set("ops", { recipient: "ops", index: 1, ordinal: 0 });
  await new Promise((resolve) => setTimeout(resolve, 300));
  expect([...mailed(), ...hooked()]).toEqual([]);
  peer.dc = "node1";
  await until(() => peer.cursors.get("ops")?.index === 2, "mail cursor at 2");
  expect(mailed()).toEqual(["2.0"]);
  // The list includes the subscription that watches for new recipients.
  expect(peer.followed.slice(-4).toSorted()).toEqual(["0.0", "0.0", "1.0", "1.0"]);
  expect(await status()).toMatchObject({
    active: true,
    sinks: [
      { name: "ops", kind: "email", cursorIndex: 2, waiting: 0 },
      { name: "hook" },
      { name: "jetstream" },
    ],
  });
});

test("sends only new events to a recipient that was added later", async () => {
  await notifier.stopIntake();
  await notifier.close();
  peer.events.push(event(1), event(2));
  peer.cursors.clear();
  for (const recipient of ["hook", "jetstream"])
    peer.cursors.set(recipient, { recipient, index: 2, ordinal: 0 });
  notifier = createNotifier({ config, log: silentLogger, clock: systemClock });
  await notifier.start();
  await until(
    () => peer.cursors.get("ops")?.index === 2,
    "the cursor is committed before the first delivery",
  );
  peer.publish(event(3));
  await until(() => peer.cursors.get("ops")?.index === 3, "third mail");
  expect(mailed()).toEqual(["3.0"]);
});

test("does not retry a refused event, and delivers all others", async () => {
  mail.setFault({ kind: "filter", text: "event 1" });
  hook.setFault({ kind: "status", status: 422, text: "event 1" });
  for (const index of [1, 2, 3]) peer.publish(event(index));
  await until(() => mailed().length === 2 && hooked().length === 2, "both have the others");
  expect([mailed(), hooked()]).toEqual([
    ["2.0", "3.0"],
    ["2.0", "3.0"],
  ]);
  expect([mail.refused().length, hook.requests()]).toEqual([1, 3]);
  await until(() => peer.alarms.length === 2, "both refusals are reported");
  expect(peer.alarms.toSorted()).toEqual(["notifier.dead-letter hook", "notifier.dead-letter ops"]);
  await until(() => peer.cursors.get("ops")?.index === 3, "the cursor passes the refused event");
});

test("honours a webhook's Retry-After and raises an alarm", async () => {
  hook.setFault({ kind: "status", status: 503, retryAfter: "3600" });
  peer.publish(event(1));
  await until(() => peer.alarms.length === 1, "alarm");
  expect(peer.alarms).toEqual(["notifier.delivery-failing hook"]);
  hook.setFault({ kind: "none" });
  for (const index of [2, 3, 4]) {
    peer.publish(event(index));
    await until(() => peer.cursors.get("ops")?.index === index, "mail goes on");
  }
  expect(hook.requests()).toBe(1);
});

test("stops delivering to a webhook that returns 410, and keeps its cursor moving", async () => {
  hook.setFault({ kind: "status", status: 410 });
  peer.publish(event(1));
  await until(() => peer.alarms.length === 1, "alarm");
  expect(peer.alarms).toEqual(["notifier.recipient-ended hook"]);
  hook.setFault({ kind: "none" });
  peer.publish(event(2));
  await until(() => peer.cursors.get("hook")?.index === 2, "the cursor goes along");
  expect(hook.requests()).toBe(1);
  expect((await status()).sinks[1]).toMatchObject({
    name: "hook",
    waiting: 0,
    lastError: "answered with 410",
  });
});

test("does not let a full mailbox delay other addresses, and delivers its backlog in order later", async () => {
  peer.publish(event(1));
  await until(() => peer.cursors.get("ops")?.index === 1, "the only address has the first");
  await notifier.stopIntake();
  await notifier.close();
  const to = ["ada@example.org", "bob@example.org"];
  const sinks = config.notifier.sinks.map((sink) =>
    sink.kind === "email" ? { ...sink, to } : sink,
  );
  notifier = createNotifier({
    config: { ...config, notifier: { ...config.notifier, sinks } },
    log: silentLogger,
    clock: systemClock,
  });
  await notifier.start();
  mail.setFault({ kind: "reject", recipients: ["bob@example.org"], code: 452 });
  for (const index of [2, 3, 4]) peer.publish(event(index));
  const got = (who: string): readonly (string | undefined)[] =>
    mail
      .mails()
      .flatMap(({ to: those, headers }) => (those.includes(who) ? [headers["x-quorate-id"]] : []));
  await until(() => got("ada@example.org").length === 3, "Ada has three");
  await until(() => peer.cursors.get("ops/ada@example.org")?.index === 4, "her cursor says so");
  expect(peer.cursors.get("ops")?.index, "the sink follows its slowest address").toBe(1);
  expect((await status()).sinks[0]).toMatchObject({
    name: "ops",
    waiting: 3,
    lastError: expect.stringContaining("452"),
  });
  mail.setFault({ kind: "none" });
  await until(() => got("bob@example.org").length === 3, "Bob has three");
  expect([got("ada@example.org"), got("bob@example.org")]).toEqual([
    ["2.0", "3.0", "4.0"],
    ["2.0", "3.0", "4.0"],
  ]);
  await until(() => peer.cursors.get("ops")?.index === 4, "both are at the end");
});

test("retries a failing recipient in order and raises an alarm, without delaying the others", async () => {
  mail.setFault({ kind: "reject" });
  peer.publish(event(1));
  peer.publish(event(2));
  await until(() => hooked().length === 2, "webhook has both");
  await until(() => peer.alarms.length === 1, "alarm");
  expect(peer.alarms).toEqual(["notifier.delivery-failing ops"]);
  expect(peer.cursors.get("ops")?.index).toBe(0);
  expect((await status()).sinks[0]?.lastError).toContain("550");
  mail.setFault({ kind: "none" });
  await until(() => mailed().length === 2, "mail has both");
  expect(mailed()).toEqual(["1.0", "2.0"]);
  await until(() => peer.alarms.length === 2, "recovery");
  expect(peer.alarms[1]).toBe("notifier.delivery-recovered ops");
});

test("loses no event when the policy-engine restarts", async () => {
  peer.publish(event(1));
  await until(() => mailed().length === 1, "first mail");
  await peer.close();
  peer.publish(event(2));
  await peer.serve(config.paths.run);
  await until(() => peer.cursors.get("ops")?.index === 2, "second mail");
  expect([...new Set(mailed())]).toEqual(["1.0", "2.0"]);
});

test("redelivers an event after a restart if its cursor was not committed", async () => {
  peer.commitFails = true;
  peer.publish(event(1));
  await until(() => mailed().length === 1, "first mail");
  await notifier.stopIntake();
  await notifier.close();
  peer.commitFails = false;
  notifier = createNotifier({ config, log: silentLogger, clock: systemClock });
  await notifier.start();
  await until(() => peer.cursors.get("ops")?.index === 1, "cursor at 1");
  expect(mailed()).toEqual(["1.0", "1.0"]);
});

async function status(): Promise<NotifierStatusResponseProto> {
  const client = createRpcClient(
    NotifierServiceClient,
    `unix:${join(config.paths.run, "notifier.sock")}`,
  );
  try {
    return await unaryCall(client, "status", {}, 20_000);
  } finally {
    client.close();
  }
}

test("delivers a test ahead of queued events and reports its outcome", async () => {
  await until(() => peer.cursors.size >= 3, "delivering");
  hook.setFault({ kind: "status", status: 503, text: "node.lost" });
  peer.publish(event(1));
  await until(() => hook.requests() > 0, "the first try");
  const about = { ...event(2, "notifier.test"), atMs: Date.now() };
  peer.publish({ ...about, data: { recipient: "hook", by: "root" } });
  await until(() => peer.alarms.includes("notifier.test-ended hook"), "the outcome");
  expect(hook.events().map(({ event: told }) => told?.["type"])).toEqual([
    "org.quorate.notifier.test",
  ]);
  peer.publish({ ...about, index: 4, data: { recipient: "jetstream", by: "root" } });
  await until(
    () => peer.alarms.includes("notifier.test-ended jetstream"),
    "the outcome for the archive",
  );
  peer.publish({ ...about, index: 5, data: { recipient: "nobody", by: "root" } });
  await until(
    () => peer.alarms.includes("notifier.test-ended nobody"),
    "the outcome for an unknown recipient",
  );
  const mails = mail.mails().map(({ headers }) => headers["x-quorate-event"]);
  expect(mails).not.toContain("notifier.test");
});
