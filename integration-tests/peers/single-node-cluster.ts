/**
 * A single-node cluster for tests: one policy-engine that has elected itself leader, with no other
 * service and no bus.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type QuorateClient, connectClient } from "@quorate/client";
import {
  type Logger,
  parseConfig,
  readKeyRing,
  rpcHandler,
  rpcStreamHandler,
  serveRpc,
  silentLogger,
  systemClock,
  writeTlsFiles,
} from "@quorate/runtime";
import {
  MembershipServiceService,
  type WatchResponseProto,
  membershipReportToProto,
} from "@quorate/wire";
import { createPolicyEngine } from "../../services/policy-engine/src/service.ts";
import { freePorts } from "./free-ports.ts";

export interface SingleNodeCluster {
  /** The directory with the node's sockets, quorate.yaml, key (`key`) and data (`data`). */
  readonly folder: string;
  /** `127.0.0.1:PORT`. */
  readonly controlPort: string;
  /** A client with full access. */
  readonly client: QuorateClient;
  stop(): Promise<void>;
}

const NODE = "n1";
const START_MS = 60_000;
const REPORT_MS = 200;

/** Starts a single-node cluster with `secure: true`. `cib` is its initial CIB. */
export async function startSingleNodeCluster(options: {
  readonly cluster: string;
  readonly cib: string;
  readonly log?: Logger;
  /** The directory that contains the OCF provider directories. */
  readonly agents?: string;
}): Promise<SingleNodeCluster> {
  const { cluster, cib, log = silentLogger, agents } = options;
  const folder = mkdtempSync(join(tmpdir(), "quorate-lone-"));
  const [port] = await freePorts(1);
  const controlPort = `127.0.0.1:${port}`;
  const paths = { data: join(folder, "data"), run: folder, keyFile: join(folder, "key") };
  writeFileSync(paths.keyFile, `the key of ${cluster}, for a test only`, { mode: 0o600 });
  writeFileSync(join(folder, "cib.xml"), cib);
  const text = JSON.stringify({
    cluster,
    node: NODE,
    secure: true,
    nodes: [{ name: NODE, address: "127.0.0.1" }],
    paths: agents === undefined ? paths : { ...paths, ocfAgents: [agents] },
    nats: { servers: ["nats://127.0.0.1:1"] },
    rpc: { listen: controlPort },
    policyEngine: { tickMs: 10, initialCib: join(folder, "cib.xml") },
  });
  writeFileSync(join(folder, "quorate.yaml"), text);
  const config = parseConfig({ file: "quorate.yaml", text, env: {} });
  const ring = await readKeyRing(paths);
  await writeTlsFiles({ paths, ring, cluster, node: NODE, addresses: [], now: new Date() });
  const membership = await serveMembership(folder);
  const engine = createPolicyEngine({ config, log, clock: systemClock });
  await engine.start();
  const client = connectClient({
    address: `unix:${join(folder, "policy-engine.sock")}`,
    limitsMs: { read: START_MS, change: START_MS },
  });
  await waitForBootstrap(client);
  return {
    folder,
    controlPort,
    client,
    async stop() {
      client.close();
      await engine.stopIntake();
      await engine.close();
      await membership.close(0);
      rmSync(folder, { recursive: true });
    },
  };
}

/** Serves a fake membership service that reports quorum and no peers. */
function serveMembership(folder: string): ReturnType<typeof serveRpc> {
  const report = { node: NODE, bootId: "b", session: "s", connectedQuorum: true };
  const watch = rpcStreamHandler<unknown, WatchResponseProto>(
    (_request, stream) => {
      let sequence = 0;
      const send = (): void => {
        sequence += 1;
        stream.send({ report: membershipReportToProto({ ...report, sequence, peers: [] }) });
      };
      send();
      // Send the membership report repeatedly, because after a stall of its own process the DC
      // ignores reports from before the stall
      const timer = setInterval(send, REPORT_MS);
      stream.onClose(() => clearInterval(timer));
    },
    { log: silentLogger, backlogMax: 1_000 },
  );
  const taken = rpcHandler(() => ({}), silentLogger);
  const implementation = { watch, reportProgress: taken, seed: taken, leave: taken };
  return serveRpc({
    addresses: [`unix:${join(folder, "membership.sock")}`],
    services: [{ definition: MembershipServiceService, implementation }],
    log: silentLogger,
  });
}

async function waitForBootstrap(client: QuorateClient): Promise<void> {
  const untilMs = performance.now() + START_MS;
  while (performance.now() < untilMs) {
    const { lastChange, view } = await client.status();
    if (lastChange !== null && view !== null) return;
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  throw new Error(`the cluster did not bootstrap within ${START_MS} ms`);
}
