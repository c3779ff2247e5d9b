/** Limits the number of concurrent actions on each device (`pcmk_action_limit`). */
import { readDeviceOptions } from "../devices/device-options.ts";
import type { FenceDevice } from "../types.ts";

/**
 * The priority of a device run: `power` for power commands and the status queries that verify them,
 * `question` for read-only requests.
 */
export type Urgency = "power" | "question";

export class DeviceSlots {
  readonly #runs = new Map<number, { readonly device: string; readonly urgency: Urgency }>();

  /**
   * Reserves a slot for a run, or returns false if the device has none free. For a power command,
   * only other power commands count against the limit, so a hanging monitor or list never delays a
   * fencing. For a query, all runs count.
   */
  take({
    runId,
    device,
    urgency,
  }: {
    readonly runId: number;
    readonly device: FenceDevice;
    readonly urgency: Urgency;
  }): boolean {
    const limit = readDeviceOptions(device).actionLimit;
    const rivals = [...this.#runs.values()].filter(
      (other) =>
        other.device === device.id && (urgency === "question" || other.urgency === "power"),
    );
    if (limit > 0 && rivals.length >= limit) return false;
    this.#runs.set(runId, { device: device.id, urgency });
    return true;
  }

  /**
   * Makes power commands wait until an aborted run has ended and released its login session on the
   * device.
   */
  markAborted(runId: number): void {
    const run = this.#runs.get(runId);
    if (run !== undefined) this.#runs.set(runId, { ...run, urgency: "power" });
  }

  release(runId: number): void {
    this.#runs.delete(runId);
  }
}
