/** A fence device for one machine, at its own address, so that it can die with the machine. */
import { BRIDGE, ip } from "../../testbed/bridge.ts";
import type { SystemdMachine } from "../machines/machine.ts";
import { type Outlet, startPowerSwitch } from "../machines/power-switch.ts";

type Work = () => Promise<void>;

export interface Bmc {
  readonly address: string;
  /** The wall-clock times at which the device switched the power off. */
  powerCuts(): readonly number[];
  /** Takes the device off the network during `work`: connections time out. */
  dieDuring(work: Work): Promise<void>;
  /** Changes what the device's commands do during `work`, so that a fault can outlast a fencing. */
  overrideDuring(commands: Partial<Outlet>, work: Work): Promise<void>;
  close(): void;
}

/** The device of the machine at 10.77.0.1 is at 10.77.0.201. */
export async function startBmc(machine: SystemdMachine): Promise<Bmc> {
  const address = machine.address.replace(/\d+$/, (host) => String(200 + Number(host)));
  const changeAddress = (verb: "add" | "del"): Promise<void> =>
    ip("addr", verb, `${address}/24`, "dev", BRIDGE);
  const outlets = new Map<string, Outlet>([[machine.name, machine]]);
  await changeAddress("add");
  const server = await startPowerSwitch(outlets, address);
  return {
    address,
    powerCuts: () =>
      server.commands
        .filter(({ command, changed }) => command === "off" && changed)
        .map(({ atMs }) => atMs),
    async dieDuring(work) {
      await changeAddress("del");
      try {
        await work();
      } finally {
        await changeAddress("add");
      }
    },
    async overrideDuring(commands, work) {
      outlets.set(machine.name, { ...machine, ...commands });
      try {
        await work();
      } finally {
        outlets.set(machine.name, machine);
      }
    },
    close: () => server.close(),
  };
}
