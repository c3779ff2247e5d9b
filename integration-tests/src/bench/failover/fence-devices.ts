/**
 * The machines' outlets, behind a power switch and behind one Redfish BMC each. A machine does not
 * boot when its outlet is switched on, but only at `restorePower`: here its boot would take CPU
 * time from the nodes that are being measured.
 */
import { startRedfishServer } from "@quorate/fixtures/redfish-server";
import type { SystemdMachine } from "../../systemd/machines/machine.ts";
import { makePacemakerMachines } from "../../systemd/machines/pacemaker.ts";
import { type Outlet, startPowerSwitch } from "../../systemd/machines/power-switch.ts";
import type { SystemdMachines } from "../../systemd/machines/systemd-machines.ts";
import { BRIDGE, ip } from "../../testbed/bridge.ts";
import { type Device, REQUEST_MS } from "./rows.ts";

const DEVICE_ADDRESS = "10.77.0.200";
const LOGIN = { user: "admin", password: "benchmark" } as const;

type RedfishType = "redfish" | "fence_redfish";

export interface FenceDevice {
  readonly id: string;
  /** The type and the parameters, as `quorate fence create` and `pcs stonith create` take them. */
  readonly definition: string;
}

export interface FenceDevices {
  /** Sets the speed of the power switch, and returns the devices to configure. */
  select(device: Device): readonly FenceDevice[];
  outlet(node: string): Outlet;
  /** Switches all outlets on, and boots the machines that are off. */
  restorePower(): Promise<void>;
}

/** Boots machines behind these devices. All of them run until the process exits. */
export async function bootMachines(
  count: number,
  redfishType: RedfishType = "fence_redfish",
): Promise<{ rack: SystemdMachines; machines: readonly SystemdMachine[]; devices: FenceDevices }> {
  const rack = await makePacemakerMachines({ machines: count, dataDisks: true });
  const machines = [...rack.machines.values()];
  const devices = await startFenceDevices(machines, redfishType);
  await devices.restorePower();
  return { rack, machines, devices };
}

async function startFenceDevices(
  machines: readonly SystemdMachine[],
  redfishType: RedfishType,
): Promise<FenceDevices> {
  await ip("addr", "add", `${DEVICE_ADDRESS}/24`, "dev", BRIDGE);
  const outlets = new Map(machines.map((machine) => [machine.name, outletOf(machine)]));
  const powerSwitch = await startPowerSwitch(outlets, DEVICE_ADDRESS);
  const hosts = `pcmk_host_list=${[...outlets.keys()].join(",")}`;
  const switches = [{ id: "power", definition: `fence_test_power ip=${DEVICE_ADDRESS} ${hosts}` }];
  const bmcs: FenceDevice[] = [];
  for (const [node, outlet] of outlets) {
    const { port } = await startRedfishServer({
      ...LOGIN,
      address: DEVICE_ADDRESS,
      requestMs: REQUEST_MS.redfish,
      hasPower: () => outlet.isOn(),
      onPower: (powered) => (powered ? outlet.powerOn() : outlet.powerCut()),
    });
    const login = `username=${LOGIN.user} password=${LOGIN.password} ssl_insecure=1`;
    const parameters = `ip=${DEVICE_ADDRESS} ipport=${port} ${login} pcmk_host_list=${node}`;
    bmcs.push({ id: `bmc-${node}`, definition: `${redfishType} ${parameters}` });
  }
  return {
    select(device) {
      powerSwitch.setRequestTime(REQUEST_MS[device]);
      return device === "redfish" ? bmcs : switches;
    },
    outlet: (node) => outlets.get(node)!,
    async restorePower() {
      for (const outlet of outlets.values()) await outlet.powerOn();
      await Promise.all(machines.map((machine) => machine.powerOn()));
    },
  };
}

function outletOf(machine: SystemdMachine): Outlet {
  let isOn = true;
  return {
    isOn: () => isOn,
    async powerOn() {
      isOn = true;
    },
    async powerCut() {
      await machine.powerCut();
      isOn = false;
    },
  };
}
