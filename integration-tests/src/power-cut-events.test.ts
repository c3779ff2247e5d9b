/** Tests that committed events are delivered, even after all nodes lose power. */
import { cpSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { jetstreamManager } from "@nats-io/jetstream";
import { connect } from "@nats-io/transport-node";
import { compareEvents, eventId, eventStreamName } from "@quorate/core";
import { natsLogin, tlsFilesOf } from "@quorate/runtime";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { type WebhookSink, startWebhookSink } from "@quorate/fixtures/webhook-sink";
import { NATS_PORT } from "./testbed/cluster-addresses-and-paths.ts";
import { STEP_TIMEOUT_MS, type TestCluster, startTestCluster } from "./testbed/test-cluster.ts";

const SECRET = "webhook-secret-of-the-tests";

let cluster: TestCluster;
let webhook: WebhookSink;
beforeAll(async () => {
  cluster = await startTestCluster({
    nodes: 3,
    groups: 1,
    sinks: async ({ hostAddress, dir }) => {
      webhook = await startWebhookSink({ address: hostAddress, secret: SECRET });
      const secretFile = join(dir, "webhook.secret");
      writeFileSync(secretFile, SECRET, { mode: 0o600 });
      return [{ name: "hook", kind: "webhook", match: ["*"], url: webhook.url, secretFile }];
    },
  });
});
afterAll(async () => {
  await cluster?.close();
  await webhook?.close();
});

const everyNode = (): string[] => [...cluster.machines.keys()];

/** Raises an alarm for each message, and resolves when all are committed. */
async function raise(...messages: readonly string[]): Promise<void> {
  const client = cluster.client("node2");
  for (const message of messages) {
    await client.raiseAlarm({ type: "resource.alarm", severity: "critical", message, data: {} });
  }
}

const delivered = (): readonly string[] => [
  ...new Set(webhook.events().map(({ event }) => String(event?.["id"]))),
];
const happened = (): readonly string[] =>
  cluster.events.find({}).toSorted(compareEvents).map(eventId);

/** Returns the event ids in the JetStream stream, in order. */
async function copied(): Promise<readonly string[]> {
  const servers = cluster.layout.nodes.map(({ address }) => `tls://${address}:${NATS_PORT}`);
  const { dir } = cluster.machine("node1").place;
  const key = readFileSync(join(dir, "cluster.key"), "utf8");
  const { user, password: pass } = natsLogin(key, "notifier");
  const tls = { caFile: tlsFilesOf({ data: join(dir, "data") }).caFile };
  const connection = await connect({ servers, user, pass, tls, inboxPrefix: "_INBOX.notifier" });
  try {
    const { streams } = await jetstreamManager(connection, { checkAPI: false });
    const name = eventStreamName(cluster.layout.cluster);
    const { first_seq: first, last_seq: last } = (await streams.info(name)).state;
    const ids: string[] = [];
    for (let seq = first; seq <= last; seq += 1) {
      ids.push((await streams.getMessage(name, { seq }))?.json<{ id: string }>().id ?? "none");
    }
    return ids;
  } finally {
    await connection.close();
  }
}

/**
 * Waits until the JetStream stream has all events, and the cluster has recorded all of them as
 * delivered to the stream.
 */
async function untilCopied(): Promise<void> {
  const isCopied = async (): Promise<boolean> => {
    // Ignore errors, because JetStream elects its leaders later than Quorate's own Raft group does
    const ids = await copied().catch(() => []);
    if (ids.length < happened().length) return false;
    const recipients = await cluster.client("node1").listRecipients();
    return recipients.some(({ kind, waiting }) => kind === "jetstream" && waiting === 0);
  };
  await cluster.until("the stream to have all events", isCopied, STEP_TIMEOUT_MS);
}

test("events that are pending when all nodes lose power are delivered later, in order", async () => {
  await cluster.until(
    "the start to be told",
    async () => delivered().length >= happened().length,
    STEP_TIMEOUT_MS,
  );
  webhook.setFault({ kind: "status", status: 503 });
  const before = delivered().length;
  await raise("one", "two", "three");
  await cluster.crash(...everyNode());
  expect(delivered()).toHaveLength(before);
  webhook.setFault({ kind: "none" });
  await cluster.powerOn(...everyNode());
  await cluster.settled();
  const alarms = cluster.events.find({ type: "resource.alarm" });
  expect(alarms.map(({ message }) => message)).toEqual(["one", "two", "three"]);
  // After a power cut, the test may receive an event later than the webhook does
  await vi.waitFor(() => expect(delivered()).toEqual(happened()), { timeout: STEP_TIMEOUT_MS });
});

test("events that the stream lost on all disks are copied again, each exactly once", async () => {
  await untilCopied();
  const stores = cluster.layout.nodes.map(({ dir }) => join(dir, "quorate-nats"));
  await cluster.crash(...everyNode());
  for (const store of stores) cpSync(store, `${store}-synced`, { recursive: true });
  await cluster.powerOn(...everyNode());
  await cluster.settled();
  await raise("four", "five", "six");
  await untilCopied();
  await cluster.crash(...everyNode());
  for (const store of stores) {
    rmSync(store, { recursive: true });
    renameSync(`${store}-synced`, store);
  }
  await cluster.powerOn(...everyNode());
  await cluster.settled();
  const repeated = { type: "notifier.events-repeated" };
  const isReported = async (): Promise<boolean> => cluster.events.find(repeated).length > 0;
  await cluster.until("the cluster to notice it", isReported, STEP_TIMEOUT_MS);
  await untilCopied();
  expect(await copied()).toEqual(happened());
});
