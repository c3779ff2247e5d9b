/** Saves the machines' journals in a directory that outlives the test. */
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ObservedCluster } from "./observed-cluster.ts";

const LIMIT_MS = 30_000;

/**
 * Saves the journals and the cluster's events in a new directory whose name starts with `prefix`.
 * Returns that directory.
 */
export async function saveLogs(cluster: ObservedCluster, prefix: string): Promise<string> {
  const dir = mkdtempSync(join(tmpdir(), prefix));
  const events = cluster.events
    .find({})
    .map(({ atMs, type, message }) => `${new Date(atMs).toISOString()} ${type} ${message}\n`);
  writeFileSync(join(dir, "events.log"), events.join(""));
  for (const machine of cluster.machines.values()) {
    const command = "journalctl --no-pager -o short-precise; quorate status";
    const { stdout } = await machine.run(command, LIMIT_MS);
    writeFileSync(join(dir, `${machine.name}.log`), stdout);
  }
  return dir;
}
