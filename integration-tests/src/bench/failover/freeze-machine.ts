/** Freezes a test machine (a set of Linux namespaces) by stopping all of its processes. */
import { readdirSync, readlinkSync } from "node:fs";

/**
 * The ids of a machine's namespaces, as read from the links `/proc/PID/ns/pid` and
 * `/proc/PID/ns/net`.
 */
export interface Namespaces {
  readonly pid: string;
  readonly net: string;
}

/** Stops all processes of the machine. Returns the wall-clock time at which the machine stopped. */
export function freeze({ pid: namespace }: Namespaces): number {
  const stopped = new Set<number>();
  let fresh = processesIn("pid", namespace);
  if (fresh.length === 0) throw new Error(`no process to freeze in ${namespace}`);
  const frozenMs = Date.now();
  // Repeat, because a process may have forked after it was listed and before it was stopped
  while (fresh.length > 0) {
    for (const pid of fresh) {
      signal(pid, "SIGSTOP");
      stopped.add(pid);
    }
    fresh = processesIn("pid", namespace).filter((pid) => !stopped.has(pid));
  }
  return frozenMs;
}

/**
 * Resumes a frozen machine. Processes are selected by network namespace to include the `nsenter`
 * wrappers, because a wrapper stops whenever its child stops.
 */
export function thaw({ net }: Namespaces): void {
  for (const pid of processesIn("net", net)) signal(pid, "SIGCONT");
}

function processesIn(kind: keyof Namespaces, namespace: string): number[] {
  if (namespace === "" || namespace === namespaceOf("self", kind))
    throw new Error(`"${namespace}" is not the namespace of a test machine`);
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name) && namespaceOf(name, kind) === namespace)
    .map(Number);
}

/** Returns the id of a process's namespace, or "" if the process has exited. */
export function namespaceOf(pid: string, kind: keyof Namespaces): string {
  try {
    return readlinkSync(`/proc/${pid}/ns/${kind}`);
  } catch {
    return "";
  }
}

function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch {
    // The process exited after the listing
  }
}
