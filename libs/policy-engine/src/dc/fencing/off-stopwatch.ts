/**
 * Measures how long a fencing takes to switch off a machine that has power. Only the first level
 * that switches is timed, because later levels may find the machine off already.
 */
import type { MonotonicMs } from "@quorate/core";
import {
  type FenceLevel,
  type FenceReply,
  canConfirm,
  isSwitch,
  switchingLevels,
} from "@quorate/fencing-gateway";
import type { OffTime } from "@quorate/replica";
import { devicesDigest } from "../../fence-state/off-times.ts";

export class OffStopwatch {
  readonly #level: FenceLevel | undefined;
  #elapsedMs = 0;
  #sentAtMs: MonotonicMs = 0;

  constructor(plan: readonly FenceLevel[]) {
    this.#level = plan.find((level) => level.flat().some(isSwitch));
  }

  onRequest(nowMs: MonotonicMs): void {
    this.#sentAtMs = nowMs;
  }

  onReply(level: FenceLevel, { elapsedMs }: FenceReply, nowMs: MonotonicMs): void {
    // The gateway's time is the longer one if the request joined a command in progress
    if (level === this.#level) this.#elapsedMs += Math.max(nowMs - this.#sentAtMs, elapsedMs);
  }

  /** Returns the time if `level` is the timed one, and succeeded through its preferred devices. */
  read(level: FenceLevel, succeeded: readonly string[]): OffTime | null {
    if (level !== this.#level) return null;
    const devices = switchingLevels([level])[0]!.map((alternatives) => alternatives[0]!);
    // Without a confirmation, an agent may return before the power is off
    if (!devices.every((device) => succeeded.includes(device.id) && canConfirm(device)))
      return null;
    return { devicesDigest: devicesDigest(devices), elapsedMs: Math.ceil(this.#elapsedMs) };
  }
}
