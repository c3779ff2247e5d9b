/** The habits of slow BMCs. Such a device works, if it is given its time. */
import type { DeviceResult, DeviceRun } from "@quorate/fencing-gateway";
import type { Outlets } from "./outlets.ts";

/**
 * - `refuses-on`: refuses `on` for a while after an `off`.
 * - `lags`: its status is that much out of date. Like most agents, it skips an `off` if the status
 *   says "off".
 * - `refuses-second-off`: lags, and refuses an `off` until the status shows the previous one.
 * - `busy`: from an `off` on, answers everything with "retry later" for a while.
 * - `drops-status`: leaves the first status request after an `off` unanswered.
 */
export const BMC_HABITS = [
  "refuses-on",
  "lags",
  "refuses-second-off",
  "busy",
  "drops-status",
] as const;
export type BmcHabit = (typeof BMC_HABITS)[number];

const REFUSED: DeviceResult = { kind: "failed", detail: "HTTP 409" };

export class SlowBmc {
  readonly #habit: BmcHabit;
  readonly #lastsMs: number;
  /** By device and target: when the `off` arrived that the habit applies to. */
  readonly #offAtMs = new Map<string, number>();

  constructor(habit: BmcHabit, lastsMs: number) {
    this.#habit = habit;
    this.#lastsMs = lastsMs;
  }

  /** Returns the answer, or null for none. `act` carries out the request. */
  serve(
    { action, device, target }: DeviceRun,
    { outlets, nowMs, act }: { outlets: Outlets; nowMs: number; act: () => DeviceResult },
  ): DeviceResult | null {
    if (target === null) return act();
    const key = `${device.id}/${target}`;
    const leftMs = (): number => (this.#offAtMs.get(key) ?? -Infinity) + this.#lastsMs - nowMs;
    switch (this.#habit) {
      case "refuses-on":
        if (action === "off") this.#offAtMs.set(key, nowMs);
        return action === "on" && leftMs() > 0 ? REFUSED : act();
      case "lags":
      case "refuses-second-off": {
        const powered = outlets.isOn(device.id, target, this.#lastsMs);
        if (action === "status" || (action === "off" && !powered))
          return { kind: "done", powered, targets: [], detail: powered ? "on" : "off" };
        const isSecond = action === "off" && !outlets.isOn(device.id, target);
        return isSecond && this.#habit === "refuses-second-off" ? REFUSED : act();
      }
      case "busy":
        if (action === "off" && !this.#offAtMs.has(key)) this.#offAtMs.set(key, nowMs);
        if (leftMs() > 0) return { kind: "unknown", detail: "HTTP 503", retryAfterMs: leftMs() };
        if (action === "off") this.#offAtMs.delete(key);
        return act();
      case "drops-status":
        if (action === "off") this.#offAtMs.set(key, nowMs);
        return action === "status" && this.#offAtMs.delete(key) ? null : act();
    }
  }
}
