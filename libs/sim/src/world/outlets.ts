/** The true state of all power outlets, and its effect on the machines. */
import type { BootId, NodeName } from "@quorate/core";
import type { DevicePlan } from "./fence-device-wiring.ts";

/** Controls the simulated machines. */
export interface PowerSwitch {
  /** Returns the node's boot id, or null if it is off or does not exist. */
  life(node: NodeName): BootId | null;
  off(node: NodeName): void;
  on(node: NodeName): void;
  /** Unfences the node. */
  unfence(node: NodeName): void;
}

export interface CableSwap {
  readonly nodes: readonly [NodeName, NodeName];
  readonly devices: readonly string[];
}

export interface OutletFlaw {
  /** The machine gets this supply from a socket that no device controls. */
  readonly isUnused: boolean;
  /** The outlet ignores commands. */
  readonly isLocked: boolean;
}

interface Change {
  readonly atMs: number;
  readonly isOn: boolean;
}

/**
 * The maximum number of state changes remembered per outlet. A few are enough, because a stale
 * status is only seconds old.
 */
const CHANGES_MAX = 16;

export class Outlets {
  /** The machines that are plugged into outlets other than the configured ones. */
  readonly miswired: Set<NodeName> = new Set();
  /** Two machines whose cables are exchanged on these devices, or null. */
  swap: CableSwap | null = null;
  readonly #plan: DevicePlan;
  readonly #now: () => number;
  readonly #machines: PowerSwitch;
  /**
   * The state changes of each outlet, oldest first, keyed by `device/node`. An outlet is initially
   * on.
   */
  readonly #changes = new Map<string, readonly Change[]>();
  readonly #flaws = new Map<string, OutletFlaw>();

  constructor(options: { plan: DevicePlan; now: () => number; machines: PowerSwitch }) {
    this.#plan = options.plan;
    this.#now = options.now;
    this.#machines = options.machines;
  }

  /** Returns the state of the outlet `agoMs` ago. */
  isOn(device: string, node: NodeName, agoMs = 0): boolean {
    const changes = this.#changes.get(`${device}/${node}`) ?? [];
    const thenMs = this.#now() - agoMs;
    return changes.findLast(({ atMs }) => atMs <= thenMs)?.isOn ?? true;
  }

  get hasFlaws(): boolean {
    return this.#flaws.size > 0;
  }

  isUnused(device: string, node: NodeName): boolean {
    return this.#flaws.get(`${device}/${node}`)?.isUnused === true;
  }

  /** An unused outlet begins as off. */
  spoil(device: string, node: NodeName, flaw: OutletFlaw): void {
    this.#flaws.set(`${device}/${node}`, flaw);
    if (flaw.isUnused) this.#changes.set(`${device}/${node}`, [{ atMs: -Infinity, isOn: false }]);
  }

  /** Unlocks all outlets, and moves the cables back to the unused ones, which it switches on. */
  repair(): void {
    for (const [key, { isUnused }] of this.#flaws) if (isUnused) this.#changes.delete(key);
    this.#flaws.clear();
  }

  /**
   * Switches an outlet. A machine loses power when all of its outlets in any one circuit are off,
   * and boots when every circuit has power again.
   */
  set(device: string, plug: NodeName, isOn: boolean): void {
    if (this.#flaws.get(`${device}/${plug}`)?.isLocked === true) return;
    this.#note(device, plug, isOn);
    if (this.isUnused(device, plug)) return;
    const node = this.#otherEnd(device, plug);
    const life = this.#machines.life(node);
    const isFed = this.miswired.has(node) || this.#isFed(node);
    if (life !== null && !isFed) this.#machines.off(node);
    if (life === null && isFed && isOn) this.#machines.on(node);
  }

  /** Switches on all of the machine's outlets by hand. */
  plugIn(node: NodeName): void {
    for (const { id, feeds } of this.#plan.devices) {
      if (!feeds.includes(node) || this.isOn(id, node) || this.isUnused(id, node)) continue;
      this.#note(id, node, true);
    }
  }

  /** Switches off all of the machine's outlets. The caller powers off the machine. */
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
    const feeders = devices.filter(({ id, feeds }) => {
      const plug = this.#otherEnd(id, node);
      return feeds.includes(plug) && (this.isOn(id, plug) || this.isUnused(id, plug));
    });
    return circuits.every((circuit) => feeders.some(({ id }) => circuit.includes(id)));
  }

  /** Returns the machine on a node's plug, which is also the node on whose plug a machine is. */
  #otherEnd(device: string, node: NodeName): NodeName {
    if (this.swap?.devices.includes(device) !== true) return node;
    const [one, other] = this.swap.nodes;
    if (node === one) return other;
    return node === other ? one : node;
  }
}
