/**
 * Waits until some node has read the metadata of the unlisted fence agents, as after a start of the
 * whole cluster. Only the metadata shows whether a device isolates, and whether it needs unfencing.
 */
import { DEVICE_DESCRIPTION_LEVEL, type MonotonicMs } from "@quorate/core";
import { type FenceDevice, needsReading } from "@quorate/fencing-gateway";
import type { Replica } from "@quorate/replica";

/** Reading the metadata takes at most 10 s. */
const READING_WAIT_MS = 15_000;

export class ReadingWait {
  /** When the wait began, or null if no reading is missing. */
  #sinceMs: MonotonicMs | null = null;

  /** Returns how much longer to wait for the devices' readings, or 0 if there is no wait. */
  leftMs(replica: Replica, devices: readonly FenceDevice[], nowMs: MonotonicMs): number {
    const isMissing = devices.some((device) => isUnread(replica, device));
    this.#sinceMs = isMissing ? (this.#sinceMs ?? nowMs) : null;
    return this.#sinceMs === null ? 0 : Math.max(0, this.#sinceMs + READING_WAIT_MS - nowMs);
  }
}

export function isUnread({ featureLevel }: Replica, device: FenceDevice): boolean {
  const isMissing = needsReading(device) && device.context?.reading === undefined;
  return isMissing && featureLevel >= DEVICE_DESCRIPTION_LEVEL;
}
