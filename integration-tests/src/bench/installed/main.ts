/**
 * `main.ts LAYOUT`: sets up three Debian machines, and prints the cost of each node as JSON lines,
 * first idle and then with a client. cluster-measurements.ts runs it in private namespaces.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { currentGroupOfRun } from "../../systemd/machines/control-group.ts";
import { images } from "../../systemd/machines/images.ts";
import { ADDRESS } from "../../systemd/machines/node-config-files.ts";
import { observe } from "../../systemd/machines/observed-cluster.ts";
import { LAYER } from "../../systemd/machines/overlay.ts";
import { startPollingClient } from "../../systemd/machines/polling-client.ts";
import { PAGE } from "../../systemd/machines/shared-disk.ts";
import { makeSystemdMachines } from "../../systemd/machines/systemd-machines.ts";
import { startFenceDevices } from "../failover/fence-devices.ts";
import type { Manager } from "../failover/manager.ts";
import { startPacemaker } from "../failover/pacemaker-manager.ts";
import { startQuorate } from "../failover/quorate-manager.ts";
import { resourceDefinitions } from "../failover/site.ts";
import { IDLE_WARM_UP_MS } from "../idle-cost.ts";
import { type Memory, memoryOf, processesOfUnits, processorNs } from "./node-cost.ts";

export type Layout = "services" | "single" | "pacemaker";
export type Load = "idle" | "client";

export interface InstalledSample extends Memory {
  readonly load: Load;
  readonly node: string;
  /** Percent of a core. */
  readonly percent: number;
  /** For each process: its name, its percent of a core, and its anonymous megabytes. */
  readonly processes: readonly string[];
}

const WATCHED_MS = 40_000;
/** Lets the clients' first connections pass, and the code that they need be compiled. */
const CLIENT_WARM_UP_MS = 10_000;
const TOLERANCE_MS = 10_000;

const layout = process.argv[2] as Layout;
const units = layout === "pacemaker" ? "{corosync,pacemaker}.service" : "quorate-*.service";
const extraLayer = join(images()?.pacemaker ?? "", LAYER);
const rack = await makeSystemdMachines({ machines: 3, extraLayer, dataDisks: true });
const machines = [...rack.machines.values()];
const devices = await startFenceDevices(machines, "fence_redfish");
await devices.restorePower();
const manager = await startManager();
for (const device of devices.select("quick")) await manager.addDevice(device);
await manager.settle();

await sleep(IDLE_WARM_UP_MS);
await measure("idle");
startPollingClient(`http://${ADDRESS}/`, PAGE);
await sleep(CLIENT_WARM_UP_MS);
await measure("client");
process.exit(0);

async function startManager(): Promise<Manager> {
  // As a systemd unit, the web server is outside the control group of the cluster manager
  const resources = [
    ...resourceDefinitions("heartbeat").slice(0, -1),
    ...resourceDefinitions("quorate").slice(-1),
  ];
  const site = { toleranceMs: TOLERANCE_MS, resources };
  if (layout === "pacemaker") return startPacemaker(machines, site);
  const cluster = observe(rack);
  await cluster.pollingClient.stop();
  return startQuorate(cluster, site, layout === "single" ? "--single-process" : "");
}

/** Counts the processes that run during the whole time, and thus no agents. */
async function measure(load: Load): Promise<void> {
  const before = machines.map(({ name }) => {
    const pids = processesOfUnits(join(currentGroupOfRun(), name), units);
    return { node: name, started: pids.map((pid) => ({ pid, ns: processorNs(pid) })) };
  });
  const startedMs = performance.now();
  await sleep(WATCHED_MS);
  const elapsedNs = (performance.now() - startedMs) * 1e6;
  const after = before.map(({ node, started }) => {
    const shares = started.flatMap(({ pid, ns }) => {
      const nowNs = processorNs(pid);
      if (ns === null || nowNs === null) return [];
      return [{ pid, percent: (100 * (nowNs - ns)) / elapsedNs }];
    });
    return { node, shares };
  });
  for (const { node, shares } of after) {
    if (shares.length === 0) throw new Error(`${node} runs no process in ${units}`);
    const sample: InstalledSample = {
      load,
      node,
      percent: shares.reduce((sum, { percent }) => sum + percent, 0),
      ...memoryOf(shares.map(({ pid }) => pid)),
      processes: shares.map(describeProcess),
    };
    process.stdout.write(`${JSON.stringify(sample)}\n`);
  }
}

function describeProcess({ pid, percent }: { pid: string; percent: number }): string {
  const name = readFileSync(`/proc/${pid}/comm`, "utf8").trim();
  return `${name} ${percent.toFixed(2)} % ${memoryOf([pid]).anonymousMegabytes.toFixed(1)} MB`;
}
