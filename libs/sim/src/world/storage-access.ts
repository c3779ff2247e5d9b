/**
 * The true state of a device that isolates. Its `off` takes a machine's storage away, and the
 * machine keeps running. Its `on` gives the storage back.
 */
import type { BootId, NodeName } from "@quorate/core";
import { type DeviceResult, declaredActionsOf } from "@quorate/fencing-gateway";
import type { Isolation } from "./isolation-kinds.ts";
import type { PowerSwitch } from "./outlets.ts";

export class StorageAccess {
  /** True for a reservation, which admits only machines that have registered a key with `on`. */
  readonly needsUnfencing: boolean;
  /** Called when `on` gives a boot its access back. */
  onRestored: (node: NodeName, bootId: BootId) => void = () => {};
  readonly #machines: PowerSwitch;
  /** The state of each machine's key or port. Both outlast a reboot. */
  readonly #isOn = new Map<NodeName, boolean>();
  /** Until the first key is registered there is no reservation, so `off` blocks nothing. */
  #isEnforced: boolean;
  readonly #isolatedBoots = new Set<BootId>();

  constructor(isolation: Isolation, machines: PowerSwitch) {
    this.needsUnfencing = isolation !== "unlisted-port";
    this.#isEnforced = !this.needsUnfencing;
    this.#machines = machines;
  }

  /** True if the machine's writes do not reach the storage. */
  isBlocked(node: NodeName): boolean {
    return this.#isEnforced && !this.isOn("", node);
  }

  /** Returns the answer to `status`. */
  isOn(_device: string, node: NodeName): boolean {
    return this.#isOn.get(node) ?? !this.needsUnfencing;
  }

  set(_device: string, node: NodeName, isOn: boolean): void {
    const bootId = this.#machines.life(node);
    this.#isOn.set(node, isOn);
    this.#isEnforced ||= isOn;
    if (bootId === null) return;
    if (!isOn) this.#isolatedBoots.add(bootId);
    else if (this.#isolatedBoots.delete(bootId)) this.onRestored(node, bootId);
  }

  /** An operator who switches a machine on also opens its port. A key is left to the cluster. */
  plugIn(node: NodeName): void {
    if (!this.needsUnfencing) this.#isOn.set(node, true);
  }

  /** Returns the answer of an unlisted agent to `metadata`. */
  metadata(): DeviceResult {
    const on = { name: "on", ...(this.needsUnfencing ? ({ isAutomatic: true } as const) : {}) };
    const others = ["off", "status", "monitor"].map((name) => ({ name }));
    const declared = declaredActionsOf([on, ...others])!;
    return { kind: "done", powered: null, targets: [], declared, detail: "" };
  }
}
