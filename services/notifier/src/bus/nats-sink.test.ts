/** Tests against a separate nats-server with its own accounts. */
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ClusterEvent } from "@quorate/core";
import type { DeliveryOutcome, EventSink } from "@quorate/notifier";
import { type Bus, connectBus, silentLogger } from "@quorate/runtime";
import type { NatsSinkConfig } from "@quorate/setup";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import {
  type NatsServerHandle,
  findNatsServer,
  runNatsServer,
} from "@quorate/fixtures/nats-server";
import { createNatsSink } from "./nats-sink.ts";

const EVENT: ClusterEvent = {
  index: 7,
  ordinal: 0,
  type: "node.lost",
  severity: "error",
  atMs: 0,
  node: "node2",
  resource: null,
  message: "node2 is lost",
  data: {},
};

let directory: string;
let binary: string;
let listen: string;
let server: NatsServerHandle;
let reader: Bus;
let received: string[];
let sink: EventSink | null = null;

beforeAll(async () => {
  binary = await findNatsServer(join(import.meta.dirname, "../../../../.cache"));
  directory = await mkdtemp(join(tmpdir(), "quorate-nats-sink-"));
  const [port = 0] = await freePorts(1);
  listen = `127.0.0.1:${port}`;
  const users = [
    `{ user: alerts, password: s3cret, permissions: { publish: ["ops.>", "kept.>"] } }`,
    `{ user: reader, password: read }`,
  ];
  const accounts = `accounts { OPS { jetstream: enabled, users: [ ${users.join(", ")} ] } }`;
  const lines = [`listen: "${listen}"`, `jetstream { store_dir: "${directory}/store" }`, accounts];
  await writeFile(join(directory, "server.conf"), `${lines.join("\n")}\n`);
  await writeFile(join(directory, "password"), "s3cret\n");
  await start();
});
beforeEach(async () => {
  received = [];
  const login = { user: "reader", password: "read", inbox: "" };
  reader = await connectBus({ servers: [server.url], name: "reader", log: silentLogger, ...login });
  reader.subscribe("ops.>", (payload, { subject }) => {
    received.push(
      `${subject} ${(JSON.parse(new TextDecoder().decode(payload)) as { id: string }).id}`,
    );
  });
  await expect.poll(() => reader.connected()).toBe(true);
  await reader.flush();
});
afterEach(async () => {
  await sink?.close?.();
  await reader.close();
});
afterAll(async () => {
  await server.kill();
  await rm(directory, { recursive: true, force: true });
});

async function start(): Promise<void> {
  const file = join(directory, "server.conf");
  server = await runNatsServer({ binary, file, dir: directory, name: "other", listen });
}

function createSink(given: Partial<NatsSinkConfig> = {}): EventSink {
  const login = { user: "alerts", passwordFile: join(directory, "password"), credsFile: null };
  const common = { name: "ops", kind: "nats", match: ["*"], servers: [server.url] } as const;
  const config = {
    ...common,
    ...login,
    subject: "ops.{{cluster}}.{{type}}",
    stream: false,
    ...given,
  };
  sink = createNatsSink({ config, cluster: "web", timeoutMs: 60_000 });
  return sink;
}

const deliverTo = (to: EventSink): Promise<DeliveryOutcome> =>
  to.deliver({ event: EVENT, id: "7.0" });

test("publishes to the configured subject in another account", async () => {
  expect(await deliverTo(createSink())).toEqual({ kind: "delivered" });
  await expect.poll(() => received).toEqual(["ops.web.node.lost 7.0"]);
});

test("reports a forbidden subject as a misconfiguration", async () => {
  const outcome = await deliverTo(createSink({ subject: "else.{{severity}}" }));
  expect(outcome).toMatchObject({
    kind: "misconfigured",
    reason: expect.stringMatching(/else\.error/),
  });
});

test("reports a wrong password without revealing it", async () => {
  await writeFile(join(directory, "wrong"), "letmein\n");
  const outcome = await deliverTo(createSink({ passwordFile: join(directory, "wrong") }));
  expect(outcome).toMatchObject({
    kind: "failed",
    reason: expect.stringMatching(/authori[sz]ation/i),
  });
  expect(JSON.stringify(outcome)).not.toContain("letmein");
});

test("with a stream, succeeds only if the event is stored, and stores it once", async () => {
  const own = createSink({ stream: true, subject: "kept.{{type}}" });
  const missing = { kind: "misconfigured", reason: "no stream listens to kept.node.lost" };
  expect(await deliverTo(own)).toEqual(missing);
  const limits = { max_consumers: -1, max_msgs: -1, max_bytes: -1, max_age: 0, num_replicas: 1 };
  const kept = { retention: "limits", storage: "file", discard: "old", ...limits };
  await ask("$JS.API.STREAM.CREATE.OPS", { name: "OPS", subjects: ["kept.>"], ...kept });
  expect([await deliverTo(own), await deliverTo(own)]).toEqual([
    { kind: "delivered" },
    { kind: "delivered" },
  ]);
  expect(await ask("$JS.API.STREAM.INFO.OPS", {})).toMatchObject({ state: { messages: 1 } });
});

test("resumes delivery after the server restarts", async () => {
  const own = createSink();
  await deliverTo(own);
  await server.kill();
  expect(await deliverTo(own)).toMatchObject({ kind: "failed" });
  await start();
  expect(await deliverTo(own)).toEqual({ kind: "delivered" });
});

async function ask(subject: string, question: object): Promise<unknown> {
  const payload = new TextEncoder().encode(JSON.stringify(question));
  return JSON.parse(new TextDecoder().decode(await reader.request(subject, payload, 60_000)));
}
