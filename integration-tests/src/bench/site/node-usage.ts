/** Measures the memory, the log and the term of Quorate nodes from outside. */
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { openStore } from "@quorate/runtime";
import { currentGroupOfRun } from "../../systemd/machines/control-group.ts";
import type { SystemdMachine } from "../../systemd/machines/machine.ts";
import { memoryOf, processesOfUnits } from "../installed/node-cost.ts";

const SAMPLE_MS = 200;

/**
 * Starts to sample the services and nats-server. The returned function stops, and returns the peak
 * of their anonymous memory plus the file pages that they hold by then, in MB.
 */
export function watchMemory({ name }: SystemdMachine): () => number {
  const pids = processesOfUnits(join(currentGroupOfRun(), name), "quorate-*.service");
  let peakKb = 0;
  const timer = setInterval(() => {
    const totalKb = pids.reduce((sum, pid) => sum + anonymousKb(pid), 0);
    peakKb = Math.max(peakKb, totalKb);
  }, SAMPLE_MS);
  return () => {
    clearInterval(timer);
    const { megabytes, anonymousMegabytes } = memoryOf(pids.filter((pid) => anonymousKb(pid) > 0));
    return peakKb / 1_024 + megabytes - anonymousMegabytes;
  };
}

function anonymousKb(pid: string): number {
  try {
    return Number(
      /^RssAnon:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "latin1"))?.[1] ?? 0,
    );
  } catch {
    return 0; // the process has exited
  }
}

/** Returns the stored size of each log entry, by its key. Reads a copy of an idle node's store. */
export async function logEntrySizes(
  machine: SystemdMachine,
  workDir: string,
): Promise<ReadonlyMap<string, number>> {
  const dir = mkdtempSync(join(workDir, "store-"));
  copyFileSync(join(machine.dataDisk().path, "policy-engine/data.mdb"), join(dir, "data.mdb"));
  const store = openStore(dir);
  try {
    return new Map([...store.range("raft/log/")].map(([key, value]) => [key, value.byteLength]));
  } finally {
    await store.close();
    rmSync(dir, { recursive: true });
  }
}

/** Returns the highest Raft term in the journals of the running machines. */
export async function newestTerm(machines: readonly SystemdMachine[]): Promise<number> {
  const command = `journalctl --quiet -o cat -u quorate-policy-engine | sed -n '/"raft"/p'`;
  const texts = await Promise.all(machines.flatMap((one) => (one.isOn() ? one.must(command) : [])));
  const terms = [...texts.join("").matchAll(/"term":(\d+)/g)].map(([, term]) => Number(term));
  if (terms.length === 0) throw new Error("no journal shows a Raft term");
  return Math.max(...terms);
}
