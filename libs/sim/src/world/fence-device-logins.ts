/** Sessions on fence devices that allow one login at a time. */
import type { DeviceRun } from "@quorate/fencing-gateway";

export class Logins {
  /**
   * The open session on each fence device. A device drops a session when the session's command
   * times out.
   */
  readonly #sessions = new Map<string, { readonly run: DeviceRun; readonly untilMs: number }>();

  /**
   * Logs in to the device for this command. Returns false if another command is still logged in.
   */
  open(run: DeviceRun, nowMs: number): boolean {
    const other = this.#sessions.get(run.device.id);
    if (other !== undefined && nowMs < other.untilMs) return false;
    this.#sessions.set(run.device.id, { run, untilMs: nowMs + run.timeoutMs });
    return true;
  }

  close(run: DeviceRun): void {
    if (this.#sessions.get(run.device.id)?.run === run) this.#sessions.delete(run.device.id);
  }
}
