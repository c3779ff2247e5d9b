/**
 * Fencing-gateway: drives fence devices for the DC. Wires the core of @quorate/fencing-gateway to
 * NATS, gRPC, the ledger's store and the device adapters; decides nothing itself.
 */
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { busSubjects } from "@quorate/core";
import { HOST_KEY_FILES, createFencingCore } from "@quorate/fencing-gateway";
import {
  type Bus,
  type Logger,
  type QuorateConfig,
  type ReadinessState,
  type RpcServer,
  type ServiceLock,
  type ServiceOptions,
  type Store,
  connectServiceBus,
  createReadiness,
  lockService,
  openStore,
  rpcHandler,
  serveRpc,
  serviceAddress,
} from "@quorate/runtime";
import {
  FencingGatewayServiceService,
  type FencingGatewayServiceServer,
  decodeFenceRequest,
  encodeFenceReply,
  fenceReplyToProto,
  fenceRequestFromProto,
} from "@quorate/wire";
import { createAdapters } from "./adapters.ts";
import { withLastGoodMetadata } from "./agents/last-good-metadata.ts";
import { type Gateway, createGateway } from "./gateway.ts";
import { loadFencing } from "./ledger-store.ts";
import { createHostKeyStore } from "./ssh/host-key-store.ts";

export interface FencingGateway {
  start(): Promise<void>;
  /** Switches to the NATS servers of the new configuration. */
  useNetwork(config: QuorateConfig): Promise<void>;
  /** Starts refusing new requests. */
  stopIntake(): Promise<void>;
  /**
   * Waits a bounded time for fencing attempts in progress. Attempts that do not finish are reported
   * as `unknown` after the gateway restarts.
   */
  settle(): Promise<void>;
  close(): Promise<void>;
  ready(): ReadinessState;
}

const SETTLE_MS = 10_000;
/** Disk space reserved so that the ledger can still be written when the disk is full. */
const RESERVE_BYTES = 1_048_576;
const CLOSE_DEADLINE_MS = 2_000;

export function createFencingGateway({
  config,
  log,
  clock,
  locked,
}: ServiceOptions): FencingGateway {
  const readiness = createReadiness(["rpc", "store"], { others: ["bus"] });
  const { fenceAgents: agentDirectories, agentEnvironment: environment } = config.paths;
  const sbd = {
    node: config.node,
    paths: config.watchdog.sbdDevices,
    bootIdFile: config.paths.bootId,
  };
  const hostKeys = createHostKeyStore({
    seenFile: join(config.paths.data, HOST_KEY_FILES.seen),
    clusterFile: join(config.paths.data, HOST_KEY_FILES.cluster),
    warn: (message) => log.warn({}, message),
  });
  const { data } = config.paths;
  const drivers = createAdapters({ agentDirectories, environment, sbd, hostKeys, data });
  const adapters = withLastGoodMetadata(drivers, {
    file: join(config.paths.data, "fence-agents.json"),
    log,
  });
  let lock: ServiceLock | null = null;
  let parts: { store: Store; gateway: Gateway; bus: Bus; rpc: RpcServer } | null = null;
  return {
    async start() {
      // Lock first, so that a second gateway exits before it accepts any power command.
      if (locked !== true) lock = await lockService({ service: "fencing-gateway", config, log });
      const store = openStore(join(config.paths.data, "fencing"), {
        reserveBytes: RESERVE_BYTES,
        lockDirectory: join(config.paths.run, "fencing.store"),
      });
      const core = createFencingCore({ node: config.node, stored: loadFencing(store) });
      readiness.set("store", true, "");
      const gateway = createGateway({ core, store, adapters, log, clock });
      const bus = await connectServiceBus({ service: "fencing-gateway", config, log });
      bus.onStatus(({ connected }) => readiness.set("bus", connected, "no nats-server answers"));
      if (bus.connected()) readiness.set("bus", true, "");
      bus.subscribe(busSubjects(config.cluster).fencing(config.node), (payload, { reply }) => {
        const request = decodeFenceRequest(payload);
        void gateway.ask(request).then((answer) => reply?.(encodeFenceReply(answer)));
      });
      const rpc = await serve(config, gateway, log);
      readiness.set("rpc", true, "");
      parts = { store, gateway, bus, rpc };
    },
    useNetwork: async ({ nats }) => parts?.bus.useServers(nats.servers),
    async stopIntake() {
      readiness.stopping();
      parts?.gateway.refuseNew();
    },
    settle: async () => parts?.gateway.settle(SETTLE_MS),
    async close() {
      await parts?.gateway.stop();
      await adapters.close();
      if (parts === null) return;
      await parts.rpc.close(CLOSE_DEADLINE_MS);
      await parts.bus.close();
      await parts.store.close();
      lock?.release();
    },
    ready: () => readiness.ready(),
  };
}

async function serve(config: QuorateConfig, gateway: Gateway, log: Logger): Promise<RpcServer> {
  await mkdir(config.paths.run, { recursive: true });
  const implementation: FencingGatewayServiceServer = {
    fence: rpcHandler(
      async (request) => fenceReplyToProto(await gateway.ask(fenceRequestFromProto(request))),
      log,
    ),
  };
  return serveRpc({
    addresses: [serviceAddress(config.paths.run, "fencing-gateway")],
    services: [{ definition: FencingGatewayServiceService, implementation }],
    log,
  });
}
