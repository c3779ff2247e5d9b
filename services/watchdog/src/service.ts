/**
 * Keeps the watchdog of this node from resetting it, for as long as the cluster has the node for a
 * member. A process of its own: whatever hangs or is busy elsewhere on the machine, what is done
 * here takes microseconds. The loop is in
 * @quorate/fencing-gateway, watchdog-loop.ts.
 */
import { randomUUID } from "node:crypto";
import { uptime } from "node:os";
import { reasonOf } from "@quorate/core";
import { WatchdogLoop, type WatchdogVerdict, type WatchdogNoticeRequest } from "@quorate/watchdog";
import { type Logger, systemTimers } from "@quorate/runtime";
import type { WatchdogDevice } from "./device.ts";

export interface WatchdogServiceOptions {
  readonly leaseMs: number;
  readonly timeoutMs: number;
  readonly device: WatchdogDevice;
  /** Asks the policy-engine of this node. Rejects when there is no answer in time. */
  readonly ask: (session: string, noticeRequest: WatchdogNoticeRequest) => Promise<WatchdogVerdict>;
  readonly log: Logger;
  /** Default: time since the boot, in which the time that a machine was suspended counts. */
  readonly nowMs?: () => number;
}

export interface WatchdogService {
  start(): void;
  /**
   * Disarms it if the node has left the cluster. Else the machine is reset, unless this service is
   * back before the device has waited long enough.
   */
  close(): Promise<void>;
}

/** A node that has left disarms its watchdog after three answers, and reports it with a fourth. */
const DISARM_MS = 8_000;
const POLL_MS = 100;

export function createWatchdogService(options: WatchdogServiceOptions): WatchdogService {
  const { leaseMs, timeoutMs, device, ask, log } = options;
  const nowMs = options.nowMs ?? ((): number => uptime() * 1_000);
  const session = randomUUID();
  const loop = new WatchdogLoop(
    { leaseMs, timeoutMs },
    {
      timers: systemTimers({ nowMs, wallMs: () => Date.now() }),
      log,
      device: {
        pet: () => device.pet(),
        disarm: () => device.disarm(),
        arm: (wantedMs, onArmed) =>
          void device.arm(wantedMs).then(
            (actualMs) => onArmed(null, actualMs),
            (error: unknown) => onArmed(error, 0),
          ),
      },
      ask: (noticeRequest, onVerdict) =>
        void ask(session, noticeRequest).then(onVerdict, (error: unknown) =>
          log.debug({ why: reasonOf(error) }, "no answer whether this node may live on"),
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
      // The next question tells the cluster that the device is closed
      const endMs = nowMs();
      await waitWhile(() => wasArmed && !loop.isArmed && !loop.hasAnswerSince(endMs));
      loop.stop();
      if (!loop.isArmed) return;
      const message =
        "the watchdog goes on, because this node has not left the cluster: the machine is reset " +
        "unless this service is back in time";
      log.warn({ timeoutMs }, message);
    },
  };
}
