/** Startup, step 2: loads the cluster key, configures the local nats-server and connects to it. */
import type { BusState } from "@quorate/health";
import {
  type Bus,
  configFileOf,
  connectServiceBus,
  openKeyRing,
  probeBusServer,
  probeJetStream,
} from "@quorate/runtime";
import { type BusConfigSync, createBusConfigSync } from "../bus/bus-config-sync.ts";
import { watchJetStream } from "../bus/jetstream-watch.ts";
import { createBusServer } from "../bus/reload-nats-server.ts";
import type { StartOptions } from "./start-options.ts";
import type { Readiness } from "@quorate/runtime";

export interface BusConnection {
  readonly bus: Bus;
  readonly ring: Awaited<ReturnType<typeof openKeyRing>>;
  /** Null unless the cluster is configured with `secure: true`. */
  readonly busConfig: BusConfigSync | null;
  readonly busState: () => BusState;
  /** True if the local nats-server should run JetStream, but does not. */
  readonly isJetStreamOff: () => boolean;
}

export async function connectBus(
  options: StartOptions,
  readiness: Readiness,
): Promise<BusConnection> {
  const { config, live, clock, log, shutdown } = options;
  const ring = await openKeyRing({ paths: config.paths, log });
  shutdown.on("key ring", () => ring.close());
  const ownServer = (): string => live.present.nats.servers[0] ?? "";
  let busConfig: BusConfigSync | null = null;
  if (config.secure) {
    const { paths } = config;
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
  const bus = await connectServiceBus({ service: "policy-engine", config, log });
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
  const probe = (): Promise<boolean | null> =>
    probeJetStream({ server: ownServer(), paths: config.paths });
  const isJetStreamOff = isManaged ? watchJetStream({ probe, clock }) : (): boolean => false;
  return { bus, ring, busConfig, busState, isJetStreamOff };
}
