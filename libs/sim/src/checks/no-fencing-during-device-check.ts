/**
 * Invariant 10: a fencing-gateway does not send a power-off to a device while one of the gateway's
 * power status checks still uses that device. On a device that allows one login at a time, the
 * overlap would delay the fencing.
 */
import type { DeviceRun, FenceRequest } from "@quorate/fencing-gateway";
import { Violation } from "./violation.ts";

export class CheckRuns {
  /** The requests that the gateway has not answered yet. */
  readonly #open = new Set<FenceRequest>();
  readonly #checks = new Set<DeviceRun>();

  received(request: FenceRequest): void {
    this.#open.add(request);
  }

  answered(request: FenceRequest): void {
    this.#open.delete(request);
  }

  began(run: DeviceRun): void {
    const { action, device, target } = run;
    if (action === "off" && [...this.#checks].some((check) => check.device.id === device.id))
      throw new Violation(`invariant 10: off of ${target} while a power check uses ${device.id}`);
    const requests = [...this.#open].filter((request) => request.target === target);
    const isCheck = requests.length > 0 && requests.every(({ isAdvisory }) => isAdvisory === true);
    if (isCheck && action === "status") this.#checks.add(run);
  }

  /** Records that a device command has ended and released its login on the fence device. */
  ended(run: DeviceRun): void {
    this.#checks.delete(run);
  }
}
