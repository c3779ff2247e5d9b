/** One fence device for each machine, at its own address, so that it can die with the machine. */
import { BRIDGE, ip } from "../../testbed/bridge.ts";
import type { SystemdMachine } from "../machines/machine.ts";
import { startPowerSwitch } from "../machines/power-switch.ts";

type Work = () => Promise<void>;

export interface Bmc {
  readonly address: string;
  /** The wall-clock times at which the device switched the running machine off. */
  powerCuts(): readonly number[];
  /** Takes the device off the network during `work`: connections time out. */
  dieDuring(work: Work): Promise<void>;
  /** During `work`, the command "on" calls `powerOn`, so that a fault can outlast a fencing. */
  bootThrough(powerOn: Work, work: Work): Promise<void>;
  close(): void;
}

/** The device of the machine at 10.77.0.1 is at 10.77.0.201. */
export async function startBmc(machine: SystemdMachine): Promise<Bmc> {
  const address = machine.address.replace(/\d+$/, (host) => String(200 + Number(host)));
  const changeAddress = (verb: "add" | "del"): Promise<void> =>
    ip("addr", verb, `${address}/24`, "dev", BRIDGE);
  let boot: Work | null = null;
  const outlet = {
    isOn: () => machine.isOn(),
    powerCut: () => machine.powerCut(),
    powerOn: () => (boot === null || machine.isOn() ? machine.powerOn() : boot()),
  };
  await changeAddress("add");
  const server = await startPowerSwitch(new Map([[machine.name, outlet]]), address);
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
    async bootThrough(powerOn, work) {
      boot = powerOn;
      try {
        await work();
      } finally {
        boot = null;
      }
    },
    close: () => server.close(),
  };
}
