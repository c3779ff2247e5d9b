/** Measures the CPU use and the wake-ups of idle nodes. */
import { readFileSync, readdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { nodeProcesses } from "./node-memory.ts";
import { processorSecondsOf } from "./process-cpu.ts";

export interface IdleCost {
  /** Percent of a core, without and with the node's nats-server. */
  readonly daemonsPercent: number;
  readonly withBusPercent: number;
  /** Wake-ups per second of all threads, without the nats-server. */
  readonly wakes: number;
}

export interface ThreadCount {
  readonly ns: number;
  readonly wakes: number;
}

/** Covers the work that follows a start: the JIT warm-up, and the first check of readiness. */
export const IDLE_WARM_UP_MS = 60_000;

/** Returns the cost of each node whose command line contains `program`. */
export async function idleCosts(program: string, forMs: number): Promise<readonly IdleCost[]> {
  const nodes = nodeProcesses(program);
  const before = nodes.map(countNode);
  const startedMs = performance.now();
  await sleep(forMs);
  const seconds = (performance.now() - startedMs) / 1_000;
  return nodes.map(countNode).map((after, index) => {
    const rate = (key: keyof typeof after): number => (after[key] - before[index]![key]) / seconds;
    const daemonsPercent = 100 * rate("own");
    return {
      daemonsPercent,
      withBusPercent: daemonsPercent + 100 * rate("bus"),
      wakes: rate("wakes"),
    };
  });
}

function countNode({
  pid,
  bus,
}: ReturnType<typeof nodeProcesses>[number]): Record<"own" | "bus" | "wakes", number> {
  return {
    own: processorSecondsOf(Number(pid)),
    bus: bus.reduce((sum, server) => sum + processorSecondsOf(Number(server)), 0),
    wakes: [...countThreads(pid).values()].reduce((sum, { wakes }) => sum + wakes, 0),
  };
}

/** Returns the totals of a process by thread name. */
export function countThreads(pid: string): ReadonlyMap<string, ThreadCount> {
  const counts = new Map<string, ThreadCount>();
  for (const task of readdirSync(`/proc/${pid}/task`)) {
    const folder = `/proc/${pid}/task/${task}`;
    const name = readFileSync(`${folder}/comm`, "utf8").trim();
    const [ns = "0"] = readFileSync(`${folder}/schedstat`, "utf8").split(" ");
    const status = readFileSync(`${folder}/status`, "utf8");
    const [, slept = "0"] = /^voluntary_ctxt_switches:\s+(\d+)/m.exec(status) ?? [];
    const known = counts.get(name) ?? { ns: 0, wakes: 0 };
    counts.set(name, { ns: known.ns + Number(ns), wakes: known.wakes + Number(slept) });
  }
  return counts;
}
