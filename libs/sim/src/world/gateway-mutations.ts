/**
 * Mutations (deliberate bugs) between a fencing-gateway and its devices. Each mutation trusts a
 * device too much, in a way that one of the device faults in fence-devices.ts exposes.
 */
import type { NodeName } from "@quorate/core";
import type { DeviceResult, DeviceRun } from "@quorate/fencing-gateway";
import type { Mutation } from "../faults/mutation.ts";
import type { FenceDevices } from "./fence-devices.ts";

export interface NaiveGatewayOptions {
  readonly devices: FenceDevices;
  readonly mutated: (mutation: Mutation) => boolean;
}

export class NaiveGateway {
  readonly #options: NaiveGatewayOptions;
  /** The power state that each device last acknowledged, by gateway, device and target. */
  readonly #taken = new Map<string, boolean>();

  constructor(options: NaiveGatewayOptions) {
    this.#options = options;
  }

  run(gateway: NodeName, run: DeviceRun, answer: (result: DeviceResult) => void): void {
    const { devices, mutated } = this.#options;
    const key = `${gateway}/${run.device.id}/${run.target ?? ""}`;
    const ask = (asked: DeviceRun, take: (result: DeviceResult) => void): void =>
      devices.run(gateway, asked, take);
    if (mutated("command-believed")) return this.#believe(key, run, { ask, answer });
    if (mutated("failure-is-success")) {
      return ask(run, (result) => {
        const hasEnded = result.kind === "failed" || result.kind === "unverified";
        answer(hasEnded ? isOff(result.detail) : result);
      });
    }
    if (mutated("unread-status-is-off") && run.action === "status") {
      return ask(run, (result) => answer(isRead(result) ? result : isOff("no readable status")));
    }
    ask(run, answer);
  }

  /**
   * Deliberate bug: answers a power status query from the last acknowledged command, without asking
   * the device.
   */
  #believe(
    key: string,
    run: DeviceRun,
    {
      ask,
      answer,
    }: {
      ask: (run: DeviceRun, take: (result: DeviceResult) => void) => void;
      answer: (result: DeviceResult) => void;
    },
  ): void {
    const taken = this.#taken.get(key);
    this.#taken.delete(key);
    if (run.action === "status" && taken !== undefined) {
      return answer({ kind: "done", powered: taken, targets: [], detail: "" });
    }
    ask(run, (result) => {
      if (run.action !== "status" && result.kind === "done")
        this.#taken.set(key, run.action === "on");
      answer(result);
    });
  }
}

function isRead(result: DeviceResult): boolean {
  return result.kind === "done" && result.powered !== null;
}

function isOff(detail: string): DeviceResult {
  return { kind: "done", powered: false, targets: [], detail };
}
