import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { jetstreamManager } from "@nats-io/jetstream";
import { connect } from "@nats-io/transport-node";
import { eventStreamName } from "@quorate/core";
import { freePorts } from "@quorate/fixtures/free-ports";
import { installation } from "@quorate/fixtures/installation";
import { findNatsServer, startNatsServer } from "@quorate/fixtures/nats-server";
import { connectBus, ensureEventStream, silentLogger as log } from "@quorate/runtime";
import { expect, onTestFinished, test, vi } from "vitest";
import { reconcileJetStream } from "./reconcile-jetstream.ts";

const RETRIES = { timeout: 60_000, interval: 100 };

test.each([2, 5])("a stream opened for %i servers grows without a further event", async (known) => {
  const dir = mkdtempSync(join(tmpdir(), "quorate-replicas-"));
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  const binary = await findNatsServer(installation.cacheDir);
  const addresses = (await freePorts(10)).map((port) => `127.0.0.1:${port}`);
  const routes = addresses.slice(5);
  const start = async (at: number): Promise<string> => {
    const name = `n${at}`;
    const files = { binary, dir: join(dir, name), storeDir: join(dir, name) };
    const network = { listen: addresses[at]!, clusterListen: routes[at]!, routes };
    const server = await startNatsServer({ name, cluster: "web", ...files, ...network });
    onTestFinished(() => server.kill());
    return server.url;
  };
  const servers = await Promise.all([0, 1, 2, 3].map(start));
  const bus = await connectBus({ servers, name: "test", log });
  onTestFinished(() => bus.close());
  await vi.waitFor(() => ensureEventStream({ bus, cluster: "web", servers: known }), RETRIES);
  const connection = await connect({ servers });
  onTestFinished(() => connection.close());
  const { streams } = await jetstreamManager(connection, { checkAPI: false });
  const replicas = async (): Promise<number> =>
    1 + (await streams.info(eventStreamName("web"))).cluster!.replicas!.length;

  const cluster = () => ({ cluster: "web", secure: false, nodes: routes });
  const reconciler = reconcileJetStream({ bus, cluster, isActive: () => true, log, pollMs: 100 });
  onTestFinished(() => reconciler.close());
  await expect.poll(replicas, RETRIES).toBe(3);
  await start(4);
  await expect.poll(replicas, RETRIES).toBe(5);
});
