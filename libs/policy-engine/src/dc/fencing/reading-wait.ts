/**
 * Waits until some node has read the metadata of the unlisted fence agents, as after a start of the
 * whole cluster. Only the metadata shows whether a device isolates, and whether it needs unfencing.
 */
import type { MonotonicMs } from "@quorate/core";
import { type FenceDevice, needsReading } from "@quorate/fencing-gateway";

/** Reading the metadata takes at most 10 s. */
const READING_WAIT_MS = 15_000;

export class ReadingWait {
  /** When the wait began, or null if no reading is missing. */
  #sinceMs: MonotonicMs | null = null;

  /** Returns how much longer to wait for the devices' readings, or 0 if there is no wait. */
  leftMs(devices: readonly FenceDevice[], nowMs: MonotonicMs): number {
    const isMissing = devices.some(isUnread);
    this.#sinceMs = isMissing ? (this.#sinceMs ?? nowMs) : null;
    return this.#sinceMs === null ? 0 : Math.max(0, this.#sinceMs + READING_WAIT_MS - nowMs);
  }
}

export function isUnread(device: FenceDevice): boolean {
  return needsReading(device) && device.context?.reading === undefined;
}
