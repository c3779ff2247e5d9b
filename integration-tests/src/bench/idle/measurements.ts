/** The process of one cluster. The procedure is the same for both cluster managers. */
import { existsSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { currentGroupOfRun, removeGroup } from "../../systemd/machines/control-group.ts";
import type { SystemdMachine } from "../../systemd/machines/machine.ts";
import { serveCalls } from "../../testbed/private-process.ts";
import { awaitPage } from "../failover/client.ts";
import { WAIT } from "../failover/manager.ts";
import { countThreads } from "../idle-cost.ts";
import { memoryOf, processesOfUnits } from "../installed/node-cost.ts";
import { type Layout, startWebCluster } from "../installed/web-cluster.ts";
import { ageSecondsOf, processorSecondsOf } from "../process-cpu.ts";
import { sum } from "../table.ts";
import { countSyncs } from "./sync-count.ts";
import type { Reading } from "./table.ts";

const SERVICES = "quorate-{membership,policy-engine,executor,fencing-gateway,notifier}.service";
/** An agent does not live this long. */
const DAEMON_AGE_S = 20;
/** Covers what the services still load or check once the resources run. */
const AFTER_START_MS = 3_000;

type Readings = Promise<readonly Reading[]>;

export interface Measurements {
  ready(): Readings;
  syncs(forMs: number): Readings;
  load(forMs: number): Readings;
  memory(): Readings;
  status(machineIndex: number): Readings;
  /** Fails if a service or a machine has restarted, which would make the figures too low. */
  powerOff(): Readings;
  coldStart(): Readings;
}

async function startMeasurements({ layout }: { layout: Layout }): Promise<Measurements> {
  const { machines, manager, units } = await startWebCluster(layout);
  const services = layout === "pacemaker" ? units : SERVICES;
  const statusCommand = layout === "pacemaker" ? "crm_mon --one-shot" : "quorate status";
  const onAll = async (read: (machine: SystemdMachine) => Readings): Readings =>
    (await Promise.all(machines.map(read))).flat();
  const mainPids = async (): Promise<string> => {
    const command = `systemctl show --value --property MainPID ${units} | sort`;
    return (await Promise.all(machines.map((machine) => machine.must(command)))).join();
  };
  const firstPids = await mainPids();

  return {
    ready: async () => [],
    syncs: (forMs) =>
      onAll(async ({ name: node }) => {
        const value = await countSyncs(daemonsOf(node, services), forMs);
        return [{ node, figure: "syncs", value }];
      }),
    load: (forMs) => onAll(({ name }) => measureLoad(name, { units, services, forMs })),
    memory: () =>
      onAll(async ({ name: node }) => {
        const { megabytes } = memoryOf(daemonsOf(node, units));
        return [{ node, figure: "megabytes", value: megabytes }];
      }),
    async status(machineIndex) {
      const machine = machines[machineIndex]!;
      const readings: Reading[] = [];
      for (const figure of ["firstStatusMs", "nextStatusMs"] as const) {
        const startedMs = performance.now();
        await machine.must(statusCommand);
        readings.push({ node: machine.name, figure, value: performance.now() - startedMs });
      }
      return readings;
    },
    async powerOff() {
      const lastPids = await mainPids().catch(() => null);
      await Promise.all(machines.map((machine) => machine.powerCut()));
      // The control groups of the units would keep their CPU time
      for (const slice of globSync(join(currentGroupOfRun(), "*", "*.slice"))) removeGroup(slice);
      if (lastPids !== firstPids) throw new Error("a service did not last through the rest");
      return [];
    },
    async coldStart() {
      await Promise.all(machines.map((machine) => machine.powerOn()));
      // Polling the cluster itself would add to its CPU time
      await awaitPage(WAIT.timeoutMs);
      await sleep(AFTER_START_MS);
      await manager.settle();
      return machines.map(({ name: node }) => ({
        node,
        figure: "coldSeconds",
        value: unitSeconds(node, units),
      }));
    },
  };
}

async function measureLoad(
  node: string,
  { units, services, forMs }: { units: string; services: string; forMs: number },
): Readings {
  const [all, ofServices] = [daemonsOf(node, units), daemonsOf(node, services)];
  const before = all.map(usageOf);
  const startedMs = performance.now();
  await sleep(forMs);
  const seconds = (performance.now() - startedMs) / 1_000;
  const rates = before
    .filter(({ pid }) => existsSync(`/proc/${pid}`))
    .map(({ pid, name, cpuSeconds, threads }) => {
      const now = usageOf(pid);
      // A thread that exits takes its count along
      const wakes = [...now.threads].map(([thread, count]) =>
        Math.max(0, count.wakes - (threads.get(thread)?.wakes ?? 0)),
      );
      const percent = (100 * (now.cpuSeconds - cpuSeconds)) / seconds;
      return { pid, name, percent, wakes: sum(wakes) / seconds };
    });
  const reading = (figure: "percent" | "wakes", pids: readonly string[]): Reading => {
    const counted = rates.filter(({ pid }) => pids.includes(pid));
    const detail = counted.map((one) => `${one.name} ${one[figure].toFixed(2)}`).join(", ");
    return { node, figure, value: sum(counted.map((one) => one[figure])), detail };
  };
  return [reading("percent", all), reading("wakes", ofServices)];
}

interface Usage {
  readonly pid: string;
  readonly name: string;
  readonly cpuSeconds: number;
  readonly threads: ReturnType<typeof countThreads>;
}

function usageOf(pid: string): Usage {
  const name = readFileSync(`/proc/${pid}/comm`, "utf8").trim();
  return { pid, name, cpuSeconds: processorSecondsOf(Number(pid)), threads: countThreads(pid) };
}

function daemonsOf(node: string, units: string): readonly string[] {
  const all = processesOfUnits(join(currentGroupOfRun(), node), units);
  const pids = all.filter((pid) => ageSecondsOf(pid) >= DAEMON_AGE_S);
  if (pids.length === 0) throw new Error(`${node} runs no process in ${units}`);
  return pids;
}

/** The CPU time of the units since the boot, including agents and other processes that exited. */
function unitSeconds(node: string, units: string): number {
  const files = globSync(join(currentGroupOfRun(), node, "**", units, "cpu.stat"));
  if (files.length === 0) throw new Error(`${node} has no control group for ${units}`);
  const times = files.map((file) => /^usage_usec (\d+)/m.exec(readFileSync(file, "latin1"))?.[1]);
  return sum(times.map(Number)) / 1e6;
}

serveCalls(startMeasurements);
