/**
 * A policy-engine for tests: the only node of its cluster, with a leader, and with no other service
 * or bus.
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

export interface LoneNode {
  /** Holds its sockets, its key (`key`) and its data (`data`). */
  readonly folder: string;
  /** `127.0.0.1:PORT`. */
  readonly controlPort: string;
  /** With all rights. */
  readonly client: QuorateClient;
  stop(): Promise<void>;
}

const NODE = "n1";
const START_MS = 60_000;
const REPORT_MS = 200;

/** `cib`: its first one. The cluster is one with `secure: true`. */
export async function startLoneNode(options: {
  readonly cluster: string;
  readonly cib: string;
  readonly log?: Logger;
  /** The directory with the providers of OCF agents. */
  readonly agents?: string;
}): Promise<LoneNode> {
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
  await founded(client);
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

/** It hears nobody, as there is nobody else. */
function serveMembership(folder: string): ReturnType<typeof serveRpc> {
  const alone = { node: NODE, bootId: "b", session: "s", connectedQuorum: true };
  const watch = rpcStreamHandler<unknown, WatchResponseProto>(
    (_request, stream) => {
      let sequence = 0;
      const send = (): void => {
        sequence += 1;
        stream.send({ report: membershipReportToProto({ ...alone, sequence, peers: [] }) });
      };
      send();
      // A DC distrusts a report that is older than its own last delay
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

async function founded(client: QuorateClient): Promise<void> {
  const untilMs = performance.now() + START_MS;
  while (performance.now() < untilMs) {
    const { lastChange, view } = await client.status();
    if (lastChange !== null && view !== null) return;
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  throw new Error(`no cluster was founded within ${START_MS} ms`);
}
