/** Sends messages above the NATS size limit through a server with a cluster's permissions. */
import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import {
  type NatsServerHandle,
  findNatsServer,
  startNatsServer,
} from "@quorate/fixtures/nats-server";
import { silentLogger } from "../logger.ts";
import { CHUNK_BYTES, ChunkAssembler, splitIntoChunks, decodeChunk } from "./message-chunks.ts";
import { type Bus, connectBus } from "./bus.ts";

const dir = mkdtempSync(join(tmpdir(), "quorate-pieces-"));
const MIB = 1_048_576;
let server: NatsServerHandle;
let dc: Bus;
let executor: Bus;

beforeAll(async () => {
  const binary = await findNatsServer(join(import.meta.dirname, "../../../../.cache"));
  const [port] = await freePorts(1);
  const users = [
    { name: "dc", password: "a", role: "policy-engine" },
    { name: "ex", password: "b", role: "executor" },
  ] as const;
  server = await startNatsServer({
    binary,
    dir,
    name: "s",
    cluster: "t",
    listen: `127.0.0.1:${port}`,
    clusterListen: null,
    routes: [],
    storeDir: dir,
    jetStream: false,
    users,
  });
  const connect = async (user: string, password: string): Promise<Bus> => {
    const bus = await connectBus({
      servers: [server.url],
      name: user,
      user,
      password,
      log: silentLogger,
    });
    while (!bus.connected()) await sleep(20);
    return bus;
  };
  dc = await connect("dc", "a");
  executor = await connect("ex", "b");
});

afterAll(async () => {
  await Promise.all([dc?.close(), executor?.close()]);
  await server?.kill();
  rmSync(dir, { recursive: true, force: true });
});

test.each([1, MIB, MIB + 1, 7.5 * MIB])("a reply of %i bytes arrives intact", async (length) => {
  const answer = randomBytes(length);
  const ear = executor.subscribe("quorate.t.executor.n1", (_, { reply }) => reply?.(answer));
  await executor.flush();
  const [one, other] = await Promise.all(
    [1, 2].map(() => dc.request("quorate.t.executor.n1", Buffer.from("?"), 60_000)),
  );
  ear.unsubscribe();
  expect([answer.equals(one!), answer.equals(other!)]).toEqual([true, true]);
});

test("large and small published messages arrive intact and in order", async () => {
  const sent = [10, 3 * MIB, 20, MIB + 5].map((length) => randomBytes(length));
  const received: Uint8Array[] = [];
  dc.subscribe("quorate.t.raft.n1", (payload) => void received.push(new Uint8Array(payload)));
  await dc.flush();
  for (const payload of sent) dc.publish("quorate.t.raft.n1", payload);
  await expect.poll(() => received.length).toBe(sent.length);
  expect(sent.map((payload, index) => payload.equals(received[index]!))).toEqual([
    true,
    true,
    true,
    true,
  ]);
});

test("a message with a missing chunk is dropped without affecting others", () => {
  const assembler = new ChunkAssembler();
  const chunks = (): NonNullable<ReturnType<typeof decodeChunk>>[] =>
    splitIntoChunks(randomBytes(3 * CHUNK_BYTES)).map((chunk) => decodeChunk(chunk)!);
  const [first, , third] = chunks();
  const whole = chunks();
  const order = [first!, whole[0]!, third!, whole[1]!, whole[2]!, third!];
  expect(order.map((chunk) => assembler.add(chunk)?.byteLength ?? null)).toEqual([
    null,
    null,
    null,
    null,
    3 * CHUNK_BYTES,
    null,
  ]);
});
