/**
 * `main.ts --layout NAME`: sets up three Debian machines, and prints the cost of each node as JSON
 * lines, first idle and then with a client. cluster-measurements.ts runs it in private namespaces.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { readToolOptions } from "../../../../scripts/parse-dev-script-options.ts";
import { currentGroupOfRun } from "../../systemd/machines/control-group.ts";
import { ADDRESS } from "../../systemd/machines/node-config-files.ts";
import { startPollingClient } from "../../systemd/machines/polling-client.ts";
import { PAGE } from "../../systemd/machines/shared-disk.ts";
import { IDLE_WARM_UP_MS } from "../idle-cost.ts";
import { type Memory, memoryOf, processesOfUnits, processorNs } from "./node-cost.ts";
import { type Layout, startWebCluster } from "./web-cluster.ts";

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

const { layout } = readToolOptions({ layout: { type: "string" } });
const { machines, units } = await startWebCluster(layout as Layout);

await sleep(IDLE_WARM_UP_MS);
await measure("idle");
startPollingClient(`http://${ADDRESS}/`, PAGE);
await sleep(CLIENT_WARM_UP_MS);
await measure("client");
process.exit(0);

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
