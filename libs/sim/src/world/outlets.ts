/** The truth about the power of all machines: outlets, and what hangs on them. */
import type { BootId, NodeName } from "@quorate/core";
import type { DevicePlan } from "./device-plan.ts";

/** The machines themselves. */
export interface PowerSwitch {
  /** Null: it is off, or there is no such machine. */
  life(node: NodeName): BootId | null;
  off(node: NodeName): void;
  on(node: NodeName): void;
  /** A device that can cut the node off from storage lets it in. */
  letIn(node: NodeName): void;
}

interface Change {
  readonly atMs: number;
  readonly isOn: boolean;
}

/** More are never asked for: a status is some seconds old at most. */
const CHANGES_MAX = 16;

export class Outlets {
  readonly #plan: DevicePlan;
  readonly #now: () => number;
  readonly #machines: PowerSwitch;
  /** `device/node` -> what was done to it, oldest first. At first it is on. */
  readonly #changes = new Map<string, readonly Change[]>();

  constructor(options: { plan: DevicePlan; now: () => number; machines: PowerSwitch }) {
    this.#plan = options.plan;
    this.#now = options.now;
    this.#machines = options.machines;
  }

  /** As it was so long ago. */
  isOn(device: string, node: NodeName, agoMs = 0): boolean {
    const changes = this.#changes.get(`${device}/${node}`) ?? [];
    const thenMs = this.#now() - agoMs;
    return changes.findLast(({ atMs }) => atMs <= thenMs)?.isOn ?? true;
  }

  /**
   * A machine goes off with the last outlet of a circuit, and starts when all circuits have power.
   */
  set(device: string, node: NodeName, isOn: boolean): void {
    this.#note(device, node, isOn);
    const life = this.#machines.life(node);
    const isFed = this.#isFed(node);
    if (life !== null && !isFed) this.#machines.off(node);
    if (life === null && isFed && isOn) this.#machines.on(node);
  }

  /** Somebody stands before the machine, and sees to it that it has power. */
  plugIn(node: NodeName): void {
    for (const { id, feeds } of this.#plan.devices)
      if (feeds.includes(node) && !this.isOn(id, node)) this.#note(id, node, true);
  }

  /** Somebody switches off all of the machine's outlets. The caller switches off the machine. */
  unplug(node: NodeName): void {
    for (const { id, feeds } of this.#plan.devices)
      if (feeds.includes(node) && this.isOn(id, node)) this.#note(id, node, false);
  }

  #note(device: string, node: NodeName, isOn: boolean): void {
    const key = `${device}/${node}`;
    const change = { atMs: this.#now(), isOn };
    this.#changes.set(key, [...(this.#changes.get(key) ?? []), change].slice(-CHANGES_MAX));
  }

  #isFed(node: NodeName): boolean {
    const { circuits, devices } = this.#plan;
    const feeders = devices.filter(({ feeds }) => feeds.includes(node)).map(({ id }) => id);
    return circuits.every((circuit) =>
      circuit.some((id) => feeders.includes(id) && this.isOn(id, node)),
    );
  }
}
