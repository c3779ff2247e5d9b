/**
 * The end of `quorate init --adopt`: once all nodes are ready, each gives its nats-server the
 * configuration that the cluster makes. Servers with the old one and with the new one do not talk
 * to each other, so all change at one time.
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

/** `former`: it goes on as it is. `leaving`: it is to restart, and then `end` is called. */
export type BusStage = "former" | "leaving" | "own";

export interface BusTakeover {
  stage(): Promise<BusStage>;
  end(): Promise<void>;
}

export interface BusTakeoverOptions {
  readonly paths: Pick<QuorateConfig["paths"], "data">;
  /** The administrator's nats-server.conf, which the unit prefers. */
  readonly configFile: string;
  /**
   * Whether another node has left the former bus: a node that was off meanwhile hears nobody there.
   */
  readonly haveOthersLeft: () => Promise<boolean>;
  readonly clock: Pick<Clock, "nowMs">;
  readonly log: Logger;
}

/** By then all nodes know that all are ready. */
const SETTLE_MS = 2_000;
const ASK_MS = 2_000;

export function createBusTakeover(options: BusTakeoverOptions): BusTakeover {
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

  async function isAlone(): Promise<boolean> {
    if (clock.nowMs() < askedAtMs + ASK_MS) return false;
    askedAtMs = clock.nowMs();
    return haveOthersLeft();
  }

  return {
    async stage() {
      isOwn ||= (await readPreviousBus(paths)) === null;
      if (isOwn) return "own";
      if (!(await isReady()) && !(await isAlone())) return "former";
      await rename(configFile, `${configFile}.before-adopt`).catch((error: unknown) => {
        if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
      });
      return "leaving";
    },
    async end() {
      await writePreviousBus(paths, null);
      log.info({}, "all nodes are ready for the cluster's own bus: nats-server restarts");
    },
  };
}
