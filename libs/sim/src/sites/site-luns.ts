/**
 * The storage of a site. A device leads to the LUN of the same name until the administrator changes
 * a link. `lun1-copy` has the UUID of `lun1`. A LUN whose name begins with `vd` has no WWID.
 * `lun1-alias` is another name of `lun1`. Every node sees every LUN.
 */
import type { NodeName } from "@quorate/core";

export const COPY = "-copy";

export interface Lun {
  readonly name: string;
  uuid: string;
  /** The number that the agent has last written. */
  number: number;
  /** Grows whenever a resource has used it. The agent cannot read it. */
  version: number;
}

export class SiteLuns {
  readonly #luns = new Map<string, Lun>();
  /** The LUN of each device whose data has moved. */
  readonly #homes = new Map<string, string>();
  /** The wrong LUNs behind devices, by device or by `device node`. */
  readonly #links = new Map<string, string>();

  constructor(devices: Iterable<string>) {
    for (const device of devices) this.homeOf(device);
  }

  get hasWrongLinks(): boolean {
    return this.#links.size > 0;
  }

  has(uuid: string): boolean {
    return this.#luns.values().some((lun) => lun.uuid === uuid);
  }

  behind(device: string, node: NodeName): Lun {
    const name = this.#links.get(`${device} ${node}`) ?? this.#links.get(device);
    return name === undefined ? this.homeOf(device) : this.#named(name);
  }

  /** Returns the LUN that the device is meant to lead to. */
  homeOf(device: string): Lun {
    const name = device.replace(/-alias$/, "");
    return this.#named(this.#homes.get(name) ?? name);
  }

  swapLinks(a: string, b: string): void {
    const [first, second] = [a, b].map((device) => this.behind(device, "").name);
    this.#links.set(a, second!).set(b, first!);
  }

  link(device: string, node: NodeName, lun: string): void {
    // Nothing keeps a declared copy off a disk without a WWID
    if (device.endsWith(COPY) && wwidOf(this.#named(lun)) === null) return;
    this.#links.set(`${device} ${node}`, this.#named(lun).name);
  }

  /** Copies the device's LUN to a new one, which only this node finds under that name. */
  copy(device: string, node: NodeName): void {
    const original = this.behind(device, node);
    const name = `${device}-larger${this.#luns.size}`;
    this.#luns.set(name, { ...original, name });
    this.link(device, node, name);
  }

  /** Lets each device lead to the newest copy of its LUN, on all nodes. */
  restoreLinks(): void {
    this.#links.clear();
    for (const lun of this.#luns.values()) {
      const device = /^(.+)-larger\d+$/.exec(lun.name)?.[1];
      if (device === undefined) continue;
      const home = this.homeOf(device);
      if (lun.uuid === home.uuid && (lun.version - home.version || lun.number - home.number) > 0)
        this.#homes.set(device, lun.name);
    }
  }

  #named(name: string): Lun {
    const uuid = name.replace(COPY, "");
    return this.#luns.getOrInsert(name, { name, uuid, number: 0, version: 0 });
  }
}

export function wwidOf({ name }: Lun): string | null {
  return name.startsWith("vd") ? null : name;
}
