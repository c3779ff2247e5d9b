/**
 * The last step of `quorate init --adopt`: once all nodes are ready, each node switches its
 * nats-server to the generated configuration. Servers with the old and the new configuration cannot
 * talk to each other, so all nodes switch at the same time.
 */
import { rename } from "node:fs/promises";
import {
  type Clock,
  type Logger,
  type QuorateConfig,
  readNetwork,
  readPreviousBus,
  writePreviousBus,
} from "@quorate/runtime";

/**
 * - `former`: nats-server keeps its old configuration.
 * - `leaving`: the caller must restart nats-server, then call `end`.
 * - `own`: nats-server uses the generated configuration.
 */
export type BusStage = "former" | "leaving" | "own";

export interface BusAdoption {
  stage(): Promise<BusStage>;
  end(): Promise<void>;
}

export interface BusAdoptionOptions {
  readonly paths: Pick<QuorateConfig["paths"], "data">;
  /**
   * The path of the administrator's nats-server.conf. If this file exists, the systemd unit uses it
   * instead of the generated configuration.
   */
  readonly configFile: string;
  /**
   * Returns true if another node has already switched to the generated nats-server configuration.
   * Without this check, a node that was down during the switch would wait on the old bus forever.
   */
  readonly haveOthersLeft: () => Promise<boolean>;
  readonly clock: Pick<Clock, "nowMs">;
  readonly log: Logger;
}

/** The delay before the switch, so that every node can learn that all nodes are ready. */
const SETTLE_MS = 2_000;
const ASK_MS = 2_000;

export function createBusAdoption(options: BusAdoptionOptions): BusAdoption {
  const { paths, configFile, haveOthersLeft, clock, log } = options;
  let isOwn = false;
  let askedAtMs = clock.nowMs();
  let readySinceMs: number | null = null;

  async function isReady(): Promise<boolean> {
    const { network } = await readNetwork(paths);
    if (network === null || network.former !== undefined) return false;
    readySinceMs ??= clock.nowMs();
    return clock.nowMs() >= readySinceMs + SETTLE_MS;
  }

  async function haveOthersSwitched(): Promise<boolean> {
    if (clock.nowMs() < askedAtMs + ASK_MS) return false;
    askedAtMs = clock.nowMs();
    return haveOthersLeft();
  }

  return {
    async stage() {
      isOwn ||= (await readPreviousBus(paths)) === null;
      if (isOwn) return "own";
      if (!(await isReady()) && !(await haveOthersSwitched())) return "former";
      await rename(configFile, `${configFile}.before-adopt`).catch((error: unknown) => {
        if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
      });
      return "leaving";
    },
    async end() {
      await writePreviousBus(paths, null);
      log.info({}, "all nodes are ready for the encrypted bus; restarting nats-server");
    },
  };
}
