/**
 * Keeps what this node's nats-server reads in a cluster with `secure: true`: users and certificates
 * follow the cluster key, routes the cluster's network. nats-server reloads them while it runs,
 * and each reload is verified (reload-check.ts).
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
  readBusLogins,
  readNetwork,
  isSecureBus,
  networkOfConfig,
  writeBusFiles,
} from "@quorate/runtime";
import type { BusServer } from "./bus-server.ts";
import { createBusTakeover } from "./bus-takeover.ts";
import { createMoreSettings } from "./more-settings.ts";
import { ReloadCheck, type ReloadCheckOptions } from "./reload-check.ts";

/** How far the local nats-server has followed the cluster key. */
export interface BusKeyStatus {
  /** It was seen to accept the current key. */
  readonly isLoaded: boolean;
  /** It accepts a former key, or was not yet seen to refuse it. */
  readonly acceptsFormer: boolean;
  /** Why waiting will not help; null if it may. */
  readonly fault: string | null;
}

export interface BusKeeper {
  /** Looks now. Never rejects. */
  look(): Promise<void>;
  keyStatus(): BusKeyStatus;
  /** What an administrator has to fix, as sentences about this node. */
  problems(): readonly string[];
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
  /** Null: the services use a nats-server of the administrator's own, which is not checked. */
  readonly probe: ReloadCheckOptions["probe"] | null;
  readonly clock: Clock;
  readonly log: Logger;
}

const LOOK_MS = 500;
/** Certificates are renewed at half their time: there is no hurry. */
const RENEW_MS = 3_600_000;
const RETRY_MS = 10_000;
/** A larger step of the wall clock may have expired the certificate. */
const CLOCK_STEP_MS = 60_000;
/** Other nodes learn within seconds that a former key has ended, and use it until then. */
const RETIRED_MS = 30_000;
const MORE_FILE = "nats-server-more.conf";
const FORMER_FILE = "nats-server.conf";

export function createBusKeeper(options: BusKeeperOptions): BusKeeper {
  const { config, configFile, ring, server, probe, clock, log } = options;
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
  const check = probe === null ? null : new ReloadCheck({ server, probe, clock, log });
  /** The cluster key in the files. */
  let writtenKey: string | null = null;
  let hasWrittenFormer = false;
  /** The wall clock minus the monotonic one, when the certificate was last examined. */
  let clockOffsetMs = 0;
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
    const offsetMs = clock.wallMs() - clock.nowMs();
    const hasStepped = Math.abs(offsetMs - clockOffsetMs) > CLOCK_STEP_MS;
    if (text === seen && clock.nowMs() < againAtMs && !hasStepped) return;
    clockOffsetMs = offsetMs;
    againAtMs = clock.nowMs() + RETRY_MS;
    seen = text;
    const { paths, cluster, node } = config;
    const now = new Date(clock.wallMs());
    const before = await readBusLogins(paths);
    const change = await writeBusFiles({ paths, cluster, node, now, ...state });
    const after = await readBusLogins(paths);
    if (stage !== "former") check?.onWritten(change, { before, after });
    writtenKey = keys.key;
    hasWrittenFormer = keys.former !== null || state.retired !== null;
    if (untold !== "restart" && change !== "none") untold = change;
    if (stage === "leaving") untold = "restart";
    if (untold !== "none" && stage !== "former") await server.take(untold);
    if (stage === "leaving") await takeover.end();
    untold = "none";
    againAtMs = clock.nowMs() + RENEW_MS;
  }

  async function verify(): Promise<void> {
    if (check === null || check.isVerified) return;
    await check.poll();
    if (check.isVerified) more.confirm();
    else if (check.isDown) more.withdraw();
  }

  async function look(): Promise<void> {
    looking ??= write()
      .then(verify)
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
    keyStatus() {
      if (check === null) return { isLoaded: true, acceptsFormer: false, fault: null };
      return {
        isLoaded: check.isVerified && writtenKey === ring.ring.key,
        acceptsFormer: hasWrittenFormer || check.isRevoking,
        fault: check.isDown ? "its nats-server does not answer" : check.staleText,
      };
    },
    problems: () => [check?.staleText ?? null, more.problem].filter((text) => text !== null),
    async close() {
      stop();
      await looking;
    },
  };
}
