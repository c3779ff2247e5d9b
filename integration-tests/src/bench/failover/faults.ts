/** Injects the faults. */
import type { SystemdMachine } from "../../systemd/machines/machine.ts";
import { setForwarding } from "../../systemd/machines/network.ts";
import { ADDRESS } from "../../systemd/machines/node-config-files.ts";
import type { Outlet } from "../../systemd/machines/power-switch.ts";
import { type Fault, type ResourceFault, isResourceFault } from "./rows.ts";
import { MOUNT_POINT } from "./site.ts";

const COMMANDS: Readonly<Record<ResourceFault, string>> = {
  daemon: "read pid < /run/nginx.pid && kill -KILL -- -$pid",
  address: `ip address del ${ADDRESS}/24 dev eth0`,
  mount: `umount --lazy ${MOUNT_POINT}`,
};

export interface Target {
  readonly machine: SystemdMachine;
  readonly outlet: Outlet;
  readonly peers: readonly SystemdMachine[];
}

/** Injects the fault, and then calls `observe` with the wall-clock time at which it began. */
export async function duringFault(
  fault: Fault,
  { machine, outlet }: Target,
  observe: (faultMs: number) => Promise<void>,
): Promise<void> {
  if (isResourceFault(fault)) {
    const seconds = await machine.must(`echo $EPOCHREALTIME; ${COMMANDS[fault]}`);
    return observe(Math.floor(Number(seconds) * 1_000));
  }
  const faultMs = Date.now();
  await machine.pauseDuring(async () => {
    // The machines share the host's kernel, which would still answer for this one, or reset its
    // connections. A dead machine is silent.
    await setForwarding(machine.name, false);
    if (fault === "power-loss") await outlet.powerCut();
    if (fault === "cord") await machine.powerCut();
    try {
      await observe(faultMs);
    } finally {
      await machine.powerCut(); // if the fencing failed
    }
  });
}
