/** Three Debian machines that run an address, a file system and nginx, with a fence device. */
import type { SystemdMachine } from "../../systemd/machines/machine.ts";
import { observe } from "../../systemd/machines/observed-cluster.ts";
import type { SystemdMachines } from "../../systemd/machines/systemd-machines.ts";
import { bootMachines } from "../failover/fence-devices.ts";
import type { Manager } from "../failover/manager.ts";
import { startPacemaker } from "../failover/pacemaker-manager.ts";
import { startQuorate } from "../failover/quorate-manager.ts";
import { resourceDefinitions } from "../failover/site.ts";

export type Layout = "services" | "single" | "pacemaker";

export interface WebCluster {
  readonly machines: readonly SystemdMachine[];
  readonly manager: Pick<Manager, "settle">;
  /** A pattern that matches the systemd units of the cluster manager. */
  readonly units: string;
}

export const NODES = 3;
const TOLERANCE_MS = 10_000;

/** Resolves when the resources run. The machines run until the process exits. */
export async function startWebCluster(layout: Layout): Promise<WebCluster> {
  const { rack, machines, devices } = await bootMachines(NODES);
  const manager = await startManager(rack, layout);
  for (const device of devices.select("quick")) await manager.addDevice(device);
  await manager.settle();
  const units = layout === "pacemaker" ? "{corosync,pacemaker}.service" : "quorate-*.service";
  return { machines, manager, units };
}

async function startManager(rack: SystemdMachines, layout: Layout): Promise<Manager> {
  // As a systemd unit, the web server is outside the control group of the cluster manager
  const resources = [
    ...resourceDefinitions("heartbeat").slice(0, -1),
    ...resourceDefinitions("quorate").slice(-1),
  ];
  const site = { toleranceMs: TOLERANCE_MS, resources };
  if (layout === "pacemaker") return startPacemaker([...rack.machines.values()], site);
  const cluster = observe(rack);
  cluster.events.close();
  await cluster.pollingClient.stop();
  return startQuorate(cluster, site, layout === "single" ? "--single-process" : "");
}
