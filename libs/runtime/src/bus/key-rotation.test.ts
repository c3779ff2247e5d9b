/** Rotating the cluster key changes the services' logins while they are exchanging messages. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type ClusterNetwork, DEFAULT_PORTS } from "@quorate/core";
import { afterAll, expect, test } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import {
  type NatsServerHandle,
  findNatsServer,
  runNatsServer,
} from "@quorate/fixtures/nats-server";
import { parseConfig } from "../config/config.ts";
import { type KeyRing, keepCommonKey, readKeyRing, replaceKey } from "../keys/key-ring.ts";
import { silentLogger } from "../logger.ts";
import { busConfigOf, writeBusFiles } from "./write-nats-server-config.ts";
import { connectServiceBus } from "./service-bus.ts";

const dir = mkdtempSync(join(tmpdir(), "quorate-new-key-"));
let server: NatsServerHandle | undefined;
afterAll(async () => {
  await server?.stop();
  rmSync(dir, { recursive: true, force: true });
});

const [OLD, NEW] = ["the old key, long enough", "the new key, long enough"];

test("services switch logins when the cluster key changes, and no request is lost", async () => {
  const [nats = 0] = await freePorts(1);
  const data = join(dir, "data");
  mkdirSync(data);
  writeFileSync(join(dir, "cluster.key"), `${OLD}\n`);
  const node = { name: "n1", address: "127.0.0.1" };
  const network: ClusterNetwork = {
    nodes: [{ ...node, witness: false }],
    links: [],
    ports: { ...DEFAULT_PORTS, nats },
  };
  const config = parseConfig({
    file: "quorate.yaml",
    text: JSON.stringify({
      cluster: "web",
      node: "n1",
      secure: true,
      nodes: [node],
      nats: { servers: [`tls://127.0.0.1:${nats}`] },
      paths: { data, keyFile: join(dir, "cluster.key") },
    }),
    env: {},
  });
  const { paths } = config;
  await keepCommonKey(paths, OLD);
  const write = async (retired: string | null = null): Promise<KeyRing> => {
    const ring = await readKeyRing(paths);
    await writeBusFiles({
      paths,
      cluster: "web",
      node: "n1",
      network,
      ring,
      retired,
      now: new Date(),
    });
    return ring;
  };
  await write();
  const binary = await findNatsServer(join(import.meta.dirname, "../../../../.cache"));
  const start = { binary, file: busConfigOf(paths), dir, cwd: data, name: "n1", listen: "n1" };
  server = await runNatsServer(start);
  const connections: string[] = [];
  const note = (fields: { server?: string }): void => {
    if (fields.server !== undefined) connections.push(fields.server);
  };
  const log = { ...silentLogger, info: note as typeof silentLogger.info };
  const executor = await connectServiceBus({ service: "executor", config, log });
  const asking = await connectServiceBus({ service: "policy-engine", config, log });
  executor.subscribe("quorate.web.executor.n1", (payload, { reply }) => {
    setTimeout(() => reply?.(payload), 30);
  });
  await expect.poll(() => asking.connected() && executor.connected()).toBe(true);
  await executor.flush(); // the server has the subscription

  const outcomes: Promise<string>[] = [];
  const asker = setInterval(() => {
    const answer = asking.request("quorate.web.executor.n1", Buffer.from("x"), 60_000);
    outcomes.push(
      answer.then(
        (bytes) => Buffer.from(bytes).toString(),
        (error: Error) => error.message,
      ),
    );
  }, 10);
  await replaceKey(paths, NEW);
  expect(await write()).toEqual({ key: NEW, former: OLD });
  process.kill(server.pid, "SIGHUP");
  await sleep(1_000);
  await keepCommonKey(paths, NEW);
  expect(await write(OLD)).toEqual({ key: NEW, former: null });
  process.kill(server.pid, "SIGHUP");
  await expect.poll(() => connections.length, { timeout: 60_000 }).toBe(4);
  await sleep(1_000);
  await write();
  process.kill(server.pid, "SIGHUP");
  await sleep(1_000);
  await expect.poll(() => outcomes.length).toBeGreaterThan(200);
  clearInterval(asker);
  const answers = await Promise.all(outcomes);
  expect(answers.filter((answer) => answer !== "x")).toEqual([]);
  expect(connections).toHaveLength(4);
  await Promise.all([executor.close(), asking.close()]);
});
