/** Measures the memory use of the nodes of a test cluster. */
import { readFileSync, readdirSync, readlinkSync } from "node:fs";
import { isProgram } from "./process-cpu.ts";

const KB_PER_MB = 1_024;

/**
 * Returns the memory use (proportional set size) of each node in MB. A node's total covers the
 * process whose command line contains `program`, that process's direct children, and the node's
 * nats-server. Processes that resource agents started are not counted.
 */
export function nodeMemories(program: string): number[] {
  return nodeProcesses(program).map(({ pid, bus }) => {
    const parts = [pid, ...childrenOf(pid), ...bus];
    return parts.reduce((sum, part) => sum + proportionalKb(part), 0) / KB_PER_MB;
  });
}

/** Returns each process that runs `program`, with the nats-servers on its machine. */
export function nodeProcesses(program: string): readonly { pid: string; bus: readonly string[] }[] {
  const pids = readdirSync("/proc").filter((name) => /^\d+$/.test(name));
  const servers = pids.filter((pid) => isProgram(pid, "nats-server"));
  return pids
    .filter((pid) => isProgram(pid, program))
    .map((pid) => {
      const machine = machineOf(pid);
      const bus = servers.filter((server) => machineOf(server) === machine);
      return { pid, bus };
    });
}

/** Identifies the machine of a process by its PID namespace. */
function machineOf(pid: string): string {
  try {
    return readlinkSync(`/proc/${pid}/ns/pid`);
  } catch {
    return ""; // the process has exited
  }
}

function childrenOf(pid: string): string[] {
  const threads = readdirSync(`/proc/${pid}/task`);
  return threads.flatMap((thread) => {
    const children = readFileSync(`/proc/${pid}/task/${thread}/children`, "utf8").trim();
    return children === "" ? [] : children.split(" ");
  });
}

function proportionalKb(pid: string): number {
  try {
    const text = readFileSync(`/proc/${pid}/smaps_rollup`, "utf8");
    return Number(/^Pss:\s+(\d+) kB/m.exec(text)?.[1] ?? 0);
  } catch {
    return 0;
  }
}
