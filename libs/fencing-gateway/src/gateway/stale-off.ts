/**
 * A device's status may lag behind the power. After an `on`, it then still says "off" while the
 * machine runs, and an agent that reads the status first does not even send its `off`. So "off"
 * proves nothing until the device has shown "on", or `statusLagMs` has passed.
 *
 * A gateway remembers its own commands. A request names the lag after any other power-on.
 * Source: docs/adr/0045-slow-devices.md.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import { describeDevice } from "../devices/device-description.ts";
import type { FenceDevice, FenceRequest } from "../types.ts";
import { deviceTimes } from "./device-action-timeouts.ts";
import type { DeviceResult, DeviceRun } from "./device-adapter-interface.ts";
import { canConfirm, mayRestorePower } from "./power-command.ts";

/** BMCs are known to lag by up to 60 s. */
const STATUS_LAG_MS = 70_000;

/** True if the device's status shows the machine's power, and confirms a fencing. */
export function showsPower(device: FenceDevice): boolean {
  return canConfirm(device) && describeDevice(device).effect === "ends-boot";
}

/** Returns the longest lag to allow for. A long timeout for `off` shows a slower device. */
export function statusLagMs(device: FenceDevice, deviceTimeoutMs: number): number {
  const { commandMs } = deviceTimes(device, { action: "reboot", target: null, deviceTimeoutMs });
  return Math.max(STATUS_LAG_MS, commandMs);
}

export class UnconfirmedOns {
  /** By target and device: the time until which an "off" may be stale. */
  readonly #untilMs = new Map<string, MonotonicMs>();

  /** Call when a run ends. `result` is null if the run was aborted or is overdue. */
  onRunEnded(
    { run, request }: { readonly run: DeviceRun; readonly request: FenceRequest },
    result: DeviceResult | null,
    nowMs: MonotonicMs,
  ): void {
    const { action, device, target } = run;
    const key = keyOf(target, device);
    if (action === "status" && result?.kind === "done" && result.powered === true)
      this.#untilMs.delete(key);
    if (action !== "on" || result?.kind === "failed") return;
    if (!canConfirm(device) || !mayRestorePower(device)) return;
    for (const [other, untilMs] of this.#untilMs) if (untilMs <= nowMs) this.#untilMs.delete(other);
    this.#untilMs.set(key, nowMs + statusLagMs(device, request.deviceTimeoutMs ?? 0));
  }

  /** Returns the request with this gateway's own commands added to `staleOffMs`. */
  addTo(request: FenceRequest, receivedMs: MonotonicMs): FenceRequest {
    const staleOffMs = new Map(Object.entries(request.staleOffMs ?? {}));
    for (const device of request.devices) {
      const leftMs = (this.#untilMs.get(keyOf(request.target, device)) ?? receivedMs) - receivedMs;
      if (leftMs > (staleOffMs.get(device.id) ?? 0)) staleOffMs.set(device.id, leftMs);
    }
    return { ...request, staleOffMs: Object.fromEntries(staleOffMs) };
  }
}

function keyOf(target: NodeName | null, { id }: FenceDevice): string {
  return `${target} ${id}`;
}
