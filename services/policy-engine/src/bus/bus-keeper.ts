/**
 * Keeps what this node's nats-server reads in a cluster with `secure: true`: users and certificates
 * follow the cluster key, routes the cluster's network. nats-server takes it while it runs.
 */
import { dirname, join } from "node:path";
import { DEFAULT_PORTS, reasonOf } from "@quorate/core";
import {
  type BusChange,
  type Clock,
  type KeyRing,
  type LiveRing,
  type Logger,
  type QuorateConfig,
  every,
  readNetwork,
  isSecureBus,
  networkOfConfig,
  writeBusFiles,
} from "@quorate/runtime";
import type { BusServer } from "./bus-server.ts";
import { createBusTakeover } from "./bus-takeover.ts";
import { createMoreSettings } from "./more-settings.ts";

export interface BusKeeper {
  /** Looks now. Never rejects. */
  look(): Promise<void>;
  close(): Promise<void>;
}

export interface BusKeeperOptions {
  readonly config: Pick<
    QuorateConfig,
    "cluster" | "node" | "nodes" | "nats" | "membership" | "initialNetwork" | "paths"
  >;
  /** Of quorate.yaml: the administrator's settings for nats-server are beside it. */
  readonly configFile: string;
  readonly ring: Pick<LiveRing, "ring">;
  readonly server: BusServer;
  readonly clock: Clock;
  readonly log: Logger;
}

const LOOK_MS = 500;
/** Certificates are renewed at half their time: there is no hurry. */
const RENEW_MS = 3_600_000;
const RETRY_MS = 10_000;
/** Other nodes learn within seconds that a former key has ended, and use it until then. */
const RETIRED_MS = 30_000;
const MORE_FILE = "nats-server-more.conf";
const FORMER_FILE = "nats-server.conf";

export function createBusKeeper(options: BusKeeperOptions): BusKeeper {
  const { config, configFile, ring, server, clock, log } = options;
  const more = createMoreSettings({
    file: join(dirname(configFile), MORE_FILE),
    paths: config.paths,
    log,
  });
  const takeover = createBusTakeover({
    paths: config.paths,
    configFile: join(dirname(configFile), FORMER_FILE),
    haveOthersLeft: () =>
      isSecureBus({ ...config, servers: config.nats.servers.slice(1), ring: ring.ring }),
    clock,
    log,
  });
  let former: string | null = null;
  let retired: { readonly key: string; readonly untilMs: number } | null = null;
  /** What the files were last written from. */
  let seen = "";
  let againAtMs = 0;
  /** What nats-server has not taken yet. */
  let untold: BusChange = "none";
  let looking: Promise<void> | null = null;

  /** The key that has ended, as long as others may use it. */
  function retiredKey(now: KeyRing): string | null {
    if (former !== null && now.former === null && former !== now.key) {
      retired = { key: former, untilMs: clock.nowMs() + RETIRED_MS };
    }
    former = now.former;
    if (retired !== null && clock.nowMs() >= retired.untilMs) retired = null;
    return retired?.key ?? null;
  }

  async function write(): Promise<void> {
    const keys = ring.ring;
    const stage = await takeover.stage();
    const state = {
      ring: keys,
      retired: retiredKey(keys),
      network:
        (await readNetwork(config.paths)).network ??
        config.initialNetwork ??
        networkOfConfig(config, DEFAULT_PORTS),
      more: await more.read(),
    };
    const text = JSON.stringify({ ...state, stage });
    if (text === seen && clock.nowMs() < againAtMs) return;
    againAtMs = clock.nowMs() + RETRY_MS;
    seen = text;
    const { paths, cluster, node } = config;
    const now = new Date(clock.wallMs());
    const change = await writeBusFiles({ paths, cluster, node, now, ...state });
    if (untold !== "restart" && change !== "none") untold = change;
    if (stage === "leaving") untold = "restart";
    if (untold !== "none" && stage !== "former") await server.take(untold);
    if (stage === "leaving") await takeover.end();
    untold = "none";
    againAtMs = clock.nowMs() + RENEW_MS;
  }

  async function look(): Promise<void> {
    looking ??= write()
      .catch((error: unknown) => {
        log.error(
          { why: reasonOf(error) },
          "nats-server's configuration cannot be renewed; retrying",
        );
      })
      .finally(() => {
        looking = null;
      });
    await looking;
  }

  const stop = every(LOOK_MS, () => void look());
  return {
    look,
    async close() {
      stop();
      await looking;
    },
  };
}
