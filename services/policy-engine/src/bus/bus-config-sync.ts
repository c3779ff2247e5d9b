/**
 * Maintains the configuration files of the local nats-server in a cluster with `secure: true`.
 * Users and certificates derive from the cluster key, and routes from the cluster's network.
 * nats-server reloads the files while it runs, and verify-nats-config-reloaded.ts verifies each reload.
 */
import { dirname, join } from "node:path";
import { DEFAULT_PORTS, reasonOf } from "@quorate/core";
import {
  type BusChange,
  type Clock,
  FileWatch,
  type KeyRing,
  type LiveRing,
  type Logger,
  type QuorateConfig,
  every,
  isSecureBus,
  networkFileOf,
  networkOfConfig,
  readBusLogins,
  readNetwork,
  writeBusFiles,
} from "@quorate/runtime";
import type { BusServer } from "./reload-nats-server.ts";
import { createBusAdoption } from "./adopt-nats-server.ts";
import { createExtraSettings } from "./extra-nats-settings.ts";
import { ReloadCheck, type ReloadCheckOptions } from "./verify-nats-config-reloaded.ts";

/** Which cluster keys the local nats-server accepts. */
export interface BusKeyStatus {
  /** True if a probe has confirmed that the server accepts the current key. */
  readonly isLoaded: boolean;
  /**
   * True if nats-server may still accept a previous cluster key: either the key is still
   * configured, or no probe has confirmed yet that the server refuses the key.
   */
  readonly acceptsFormer: boolean;
  /** A fault that needs an administrator, or null if waiting may be enough. */
  readonly fault: string | null;
}

export interface BusConfigSync {
  /** Updates the nats-server configuration files now if they are out of date. Never rejects. */
  poll(): Promise<void>;
  keyStatus(): BusKeyStatus;
  /** Problems on this node that an administrator has to fix. */
  problems(): readonly string[];
  close(): Promise<void>;
}

export interface BusConfigSyncOptions {
  readonly config: Pick<
    QuorateConfig,
    "cluster" | "node" | "nodes" | "nats" | "membership" | "initialNetwork" | "paths"
  >;
  /** The path of quorate.yaml. Extra nats-server settings are in the same directory. */
  readonly configFile: string;
  readonly ring: Pick<LiveRing, "ring">;
  readonly server: BusServer;
  /**
   * Checks which configuration nats-server has loaded. Null if the administrator runs a separate
   * nats-server, which is not checked.
   */
  readonly probe: ReloadCheckOptions["probe"] | null;
  readonly clock: Clock;
  readonly log: Logger;
}

const POLL_MS = 500;
/** Certificates are renewed at half their lifetime, so an hourly check is enough. */
const RENEW_MS = 3_600_000;
const RETRY_MS = 10_000;
/**
 * If the wall clock jumps by more than this, the certificate is checked again, because the
 * certificate may no longer be valid.
 */
const CLOCK_STEP_MS = 60_000;
/**
 * How long the previous cluster key stays valid after a rotation. Other nodes keep using the
 * previous key for a few seconds, until they learn that the rotation has ended.
 */
const RETIRED_MS = 30_000;
const MORE_FILE = "nats-server-more.conf";
const FORMER_FILE = "nats-server.conf";

export function createBusConfigSync(options: BusConfigSyncOptions): BusConfigSync {
  const { config, configFile, ring, server, probe, clock, log } = options;
  const moreFile = join(dirname(configFile), MORE_FILE);
  const more = createExtraSettings({ file: moreFile, paths: config.paths, log });
  const adoption = createBusAdoption({
    paths: config.paths,
    configFile: join(dirname(configFile), FORMER_FILE),
    haveOthersLeft: () =>
      isSecureBus({ ...config, servers: config.nats.servers.slice(1), ring: ring.ring }),
    clock,
    log,
  });
  const check = probe === null ? null : new ReloadCheck({ server, probe, clock, log });
  /** The cluster key from which the current files were generated. */
  let writtenKey: string | null = null;
  let hasWrittenFormer = false;
  /**
   * The wall clock minus the monotonic clock at the last certificate check, used to detect clock
   * jumps.
   */
  let clockOffsetMs = 0;
  let former: string | null = null;
  let retired: { readonly key: string; readonly untilMs: number } | null = null;
  /** The serialized state from which the files were last written. */
  let seen = "";
  let againAtMs = 0;
  /** The reload or restart that still has to be requested. */
  let pendingChange: BusChange = "none";
  /** The keys of the last poll, if that poll left nothing to wait for. */
  let settledKeys: KeyRing | null = null;
  let polling: Promise<void> | null = null;

  /** Returns the previous key during its grace period after a rotation, otherwise null. */
  function retiredKey(now: KeyRing): string | null {
    if (former !== null && now.former === null && former !== now.key) {
      retired = { key: former, untilMs: clock.nowMs() + RETIRED_MS };
    }
    former = now.former;
    if (retired !== null && clock.nowMs() >= retired.untilMs) retired = null;
    return retired?.key ?? null;
  }

  /** True if the files must be written even if their sources are unchanged. */
  function isWriteDue(): boolean {
    if (clock.nowMs() >= againAtMs) return true;
    return Math.abs(clock.wallMs() - clock.nowMs() - clockOffsetMs) > CLOCK_STEP_MS;
  }

  async function write(): Promise<void> {
    const keys = ring.ring;
    settledKeys = null;
    const stage = await adoption.stage();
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
    if (text === seen && !isWriteDue()) {
      const isWaiting = stage === "former" || retired !== null || check?.isVerified === false;
      if (!isWaiting && pendingChange === "none") settledKeys = keys;
      return;
    }
    clockOffsetMs = clock.wallMs() - clock.nowMs();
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
    if (pendingChange !== "restart" && change !== "none") pendingChange = change;
    if (stage === "leaving") pendingChange = "restart";
    if (pendingChange !== "none" && stage !== "former") await server.take(pendingChange);
    if (stage === "leaving") await adoption.end();
    pendingChange = "none";
    againAtMs = clock.nowMs() + RENEW_MS;
  }

  async function verify(): Promise<void> {
    if (check === null || check.isVerified) return;
    await check.poll();
    if (check.isVerified) more.confirm();
    else if (check.isDown) more.withdraw();
  }

  async function poll(): Promise<void> {
    polling ??= write()
      .then(verify)
      .catch((error: unknown) => {
        log.error(
          { why: reasonOf(error) },
          "cannot update the nats-server configuration; retrying",
        );
      })
      .finally(() => {
        polling = null;
      });
    await polling;
  }

  const watch = new FileWatch([networkFileOf(config.paths), moreFile], poll);
  const stop = every(POLL_MS, () => {
    const isSettled = settledKeys === ring.ring && !isWriteDue();
    void (isSettled ? watch.poll() : poll());
  });
  return {
    poll,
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
      watch.close();
      await polling;
    },
  };
}
