/**
 * Feeds this node's watchdog for as long as the cluster confirms that the node is a member. The
 * service is a separate, small process, so that load or hangs in other services do not delay the
 * feeding. The loop is in libs/watchdog/src/watchdog-loop.ts.
 */
import { randomUUID } from "node:crypto";
import { uptime } from "node:os";
import { reasonOf } from "@quorate/core";
import {
  WatchdogLoop,
  type WatchdogPorts,
  type WatchdogVerdict,
  type WatchdogNoticeRequest,
} from "@quorate/watchdog";
import { type Logger, systemTimers } from "@quorate/runtime";
import type { WatchdogDevice } from "./device.ts";

export interface WatchdogServiceOptions {
  readonly leaseMs: number;
  readonly timeoutMs: number;
  readonly device: WatchdogDevice;
  /** Resets the machine at once. Rejects if it cannot. */
  readonly reset: () => Promise<void>;
  readonly sbd?: NonNullable<WatchdogPorts["sbd"]>;
  /**
   * Queries this node's policy-engine, and reports SBD devices that cannot be used. Rejects on a
   * timeout.
   */
  readonly ask: (
    session: string,
    noticeRequest: WatchdogNoticeRequest,
    sbdProblem: string | null,
  ) => Promise<WatchdogVerdict>;
  readonly log: Logger;
  /** The clock. Default: the time since boot, including time spent suspended. */
  readonly nowMs?: () => number;
}

export interface WatchdogService {
  start(): void;
  /**
   * Stops the service. If the node has left the cluster, the device is disarmed. Otherwise the
   * device resets the machine, unless this service restarts within the device's timeout.
   */
  close(): Promise<void>;
}

/**
 * The time allowed for disarming the watchdog at shutdown. After the node has left the cluster,
 * disarming takes three answered queries, and a fourth query reports that the device is disarmed.
 */
const DISARM_MS = 8_000;
const POLL_MS = 100;

export function createWatchdogService(options: WatchdogServiceOptions): WatchdogService {
  const { leaseMs, timeoutMs, device, reset, sbd, ask, log } = options;
  const nowMs = options.nowMs ?? ((): number => uptime() * 1_000);
  const session = randomUUID();
  const loop: WatchdogLoop = new WatchdogLoop(
    { leaseMs, timeoutMs },
    {
      timers: systemTimers({ nowMs, wallMs: () => Date.now() }),
      log,
      ...(sbd === undefined ? {} : { sbd }),
      device: {
        pet: () => device.pet(),
        disarm: () => device.disarm(),
        arm: (wantedMs, onArmed) =>
          void device.arm(wantedMs).then(
            (actualMs) => onArmed(null, actualMs),
            (error: unknown) => onArmed(error, 0),
          ),
      },
      reset: () =>
        void reset().catch((error: unknown) =>
          log.error({ why: reasonOf(error) }, "cannot reset at once: waiting for the watchdog"),
        ),
      ask: (noticeRequest, onVerdict) =>
        void ask(session, noticeRequest, loop.sbdProblem).then(onVerdict, (error: unknown) =>
          log.debug({ why: reasonOf(error) }, "the lease request got no answer"),
        ),
    },
  );
  return {
    start: () => loop.start(),
    async close() {
      const startMs = nowMs();
      const waitWhile = async (holds: () => boolean): Promise<void> => {
        while (holds() && nowMs() < startMs + DISARM_MS) {
          await new Promise((resolve) => setTimeout(resolve, POLL_MS));
        }
      };
      const wasArmed = loop.isArmed;
      await waitWhile(() => loop.mayDisarm(startMs));
      // Wait for one more answered query, which reports to the cluster that the device is closed
      const endMs = nowMs();
      await waitWhile(() => wasArmed && !loop.isArmed && !loop.hasAnswerSince(endMs));
      loop.stop();
      if (!loop.isArmed) return;
      const message =
        "the watchdog stays armed because this node has not left the cluster: it will reset " +
        "the machine unless this service restarts in time";
      log.warn({ timeoutMs }, message);
    },
  };
}
