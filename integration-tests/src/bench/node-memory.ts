/** How much memory the nodes of a test cluster take. */
import { readFileSync, readdirSync, readlinkSync } from "node:fs";
import { isProgram } from "./rest-cost.ts";

const KB_PER_MB = 1_024;

/**
 * Proportional set size in MB of each node: of the process whose command line has `program` in it,
 * of the helpers that it started itself, and of the node's nats-server. What resource agents
 * started is not counted.
 */
export function nodeMemories(program: string): number[] {
  const pids = readdirSync("/proc").filter((name) => /^\d+$/.test(name));
  const servers = pids.filter((pid) => isProgram(pid, "nats-server"));
  return pids
    .filter((pid) => isProgram(pid, program))
    .map((pid) => {
      const machine = machineOf(pid);
      const bus = servers.filter((server) => machineOf(server) === machine);
      const parts = [pid, ...childrenOf(pid), ...bus];
      return parts.reduce((sum, part) => sum + proportionalKb(part), 0) / KB_PER_MB;
    });
}

/** Each machine has a process namespace of its own. */
function machineOf(pid: string): string {
  try {
    return readlinkSync(`/proc/${pid}/ns/pid`);
  } catch {
    return ""; // it ended meanwhile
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
