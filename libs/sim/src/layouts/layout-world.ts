/** A simulated cluster that is built to a layout, and can suffer its loss. */
import type { NodeName } from "@quorate/core";
import type { Operation } from "@quorate/executor";
import { World } from "../world.ts";
import type { DevicePlan } from "../world/fence-device-wiring.ts";
import { SBD_DEVICE_ID } from "../world/sbd-disks.ts";
import { layoutCib } from "./layout-cib.ts";
import { type Casualties, type Layout, isBoard, machinesOf, namesOf } from "./layout.ts";

export class LayoutWorld extends World {
  #withoutStorage: readonly string[] = [];

  constructor(layout: Layout) {
    super({
      seed: layout.seed,
      nodes: machinesOf(layout).length,
      groups: 0,
      mutation: null,
      witnesses: layout.witness === null ? [] : [layout.witness.name],
      edit: () => layoutCib(layout),
      plan: wiringOf(layout),
      watchdogs: layout.watchdog !== null,
      sbd: layout.devices.some(({ kind }) => kind === "sbd"),
      monitoredDevices: true,
      backgroundTasks: true,
      idleMode: true,
      checksInvariants: false,
      logScale: 100,
    });
    for (const witness of this.witnesses)
      for (const program of ["executor", "gateway", "notifier"] as const)
        this.nodes.get(witness)!.services.broken.add(program);
  }

  override agentFault(operation: Operation): number | null {
    const fails = operation.task === "start" && this.#withoutStorage.includes(operation.resource);
    return fails ? 1 : super.agentFault(operation);
  }

  inflict({ nodes, devices, services }: Casualties): void {
    for (const device of devices) {
      if (device === SBD_DEVICE_ID) this.sbd!.isDead = true;
      else this.power.destroy(device);
    }
    this.note(`LOSS of ${[...nodes, ...devices, ...services].join(", ")}`);
    for (const name of nodes) {
      const node = this.nodes.get(name)!;
      node.unplugged = true;
      node.powerOff();
    }
    this.#withoutStorage = services;
    for (const { agents } of this.nodes.values()) for (const name of services) agents.lose(name);
  }

  /** Returns the machines on which the service really runs. */
  hostsOf(service: string): readonly NodeName[] {
    return this.names.filter((name) => this.nodes.get(name)!.agents.active.has(service));
  }
}

function wiringOf({ devices, properties }: Layout): DevicePlan {
  const circuits = [devices.filter(isBoard), devices.filter(({ kind }) => kind === "pdu")];
  return {
    layout: "each",
    action: properties["stonith-action"] === "off" ? "off" : "reboot",
    devices: circuits
      .flat()
      .map(({ name: id, targets: feeds }) => ({ id, feeds, unreachedFrom: new Set() })),
    circuits: circuits.filter((circuit) => circuit.length > 0).map(namesOf),
  };
}
