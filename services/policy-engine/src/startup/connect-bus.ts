/** Startup, step 2: loads the cluster key, configures the local nats-server and connects to it. */
import { eventStreamName } from "@quorate/core";
import type { BusState, JetStreamFacts, WeakKey } from "@quorate/health";
import {
  type Bus,
  type BusConnector,
  askJetStreamServers,
  configFileOf,
  openBusConnector,
  openKeyRing,
  probeBusServer,
  handOverJetStream,
  probeJetStream,
} from "@quorate/runtime";
import { type BusConfigSync, createBusConfigSync } from "../bus/bus-config-sync.ts";
import { watchAdmission } from "../bus/jetstream-admission.ts";
import { watchReplica } from "../bus/jetstream-replica-watch.ts";
import { watchJetStream } from "../bus/jetstream-watch.ts";
import { askSystemd, createBusServer } from "../bus/reload-nats-server.ts";
import { watchWeakKey } from "../bus/weak-key-watch.ts";
import type { StartOptions } from "./start-options.ts";
import type { Readiness } from "@quorate/runtime";

export interface BusConnection {
  readonly bus: Bus;
  readonly connector: BusConnector;
  readonly ring: Awaited<ReturnType<typeof openKeyRing>>;
  /** Null unless the cluster is configured with `secure: true`. */
  readonly busConfig: BusConfigSync | null;
  readonly busState: () => BusState;
  readonly weakKey: () => WeakKey | null;
  /** Also starts the checks of JetStream that are due. */
  readonly jetStream: () => JetStreamFacts;
  readonly askServers: () => ReturnType<typeof askJetStreamServers>;
}

export async function connectBus(
  options: StartOptions,
  readiness: Readiness,
): Promise<BusConnection> {
  const { config, live, clock, log, shutdown } = options;
  const ring = await openKeyRing({ paths: config.paths, log });
  shutdown.on("key ring", () => ring.close());
  const ownServer = (): string => live.present.nats.servers[0] ?? "";
  const { paths } = config;
  let busConfig: BusConfigSync | null = null;
  if (config.secure) {
    const configSync = createBusConfigSync({
      config,
      configFile: configFileOf(process.env),
      ring,
      server: createBusServer({ paths, log }),
      probe:
        config.nats.user === ""
          ? (revoked) => probeBusServer({ server: ownServer(), paths, revoked })
          : null,
      clock,
      log,
    });
    shutdown.on("bus configuration", () => configSync.close());
    await configSync.poll();
    busConfig = configSync;
  }
  const weakKey = await watchWeakKey({ config, ring, busConfig });
  const connector = await openBusConnector({ service: "policy-engine", config, log });
  shutdown.on("bus logins", () => connector.close());
  const bus = await connector.connect({ servers: config.nats.servers });
  shutdown.on("bus connection", () => bus.close());
  let usesOwn = true;
  let ownVersion: string | null = null;
  bus.onStatus(({ connected, server, isOwn, version }) => {
    readiness.set("bus", connected, server === null ? "no nats-server answers" : "");
    usesOwn = isOwn;
    if (isOwn) ownVersion = version;
  });
  const busState = (): BusState => ({
    connected: bus.connected(),
    usesOwn,
    ownServer: ownServer(),
    version: ownVersion,
  });
  // An administrator's own nats-server may run without JetStream on purpose.
  const isManaged = config.secure && config.nats.user === "";
  const askServers: BusConnection["askServers"] = () =>
    askJetStreamServers({ server: ownServer(), paths });
  // A server that was started by hand could only be reloaded, which repairs nothing
  const parts = { node: config.node, askServers, server: { take: askSystemd }, clock, log };
  const probe = () => probeJetStream({ server: ownServer(), paths });
  const fault = watchJetStream({ ...parts, probe });
  const handOver = () => handOverJetStream({ server: ownServer(), paths });
  const admit = watchAdmission({ ...parts, handOver, nodes: () => live.present.nodes });
  const difference = watchReplica({ ...parts, stream: eventStreamName(config.cluster) });
  const jetStream = (): JetStreamFacts => {
    if (!isManaged) return {};
    admit();
    return { jetStreamFault: fault(), replicaDifference: difference() };
  };
  return { bus, connector, ring, busConfig, busState, weakKey, jetStream, askServers };
}
