/** Saves the machines' journals in a directory that outlives the test. */
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { EventLog } from "../../testbed/event-log.ts";
import { until } from "../../testbed/until.ts";
import type { SystemdMachines } from "./systemd-machines.ts";

export interface LoggedCluster extends Pick<SystemdMachines, "machines"> {
  readonly events: EventLog;
  fencings(): readonly string[];
}

const LIMIT_MS = 30_000;

/**
 * Saves the journals and the cluster's events in a new directory whose name starts with `prefix`.
 * Returns that directory.
 */
export async function saveLogs(cluster: LoggedCluster, prefix: string): Promise<string> {
  const dir = mkdtempSync(join(tmpdir(), prefix));
  const events = cluster.events
    .find({})
    .map(({ atMs, type, message }) => `${new Date(atMs).toISOString()} ${type} ${message}\n`);
  writeFileSync(join(dir, "events.log"), events.join(""));
  writeFileSync(join(dir, "fencings.log"), cluster.fencings().join("\n"));
  for (const machine of cluster.machines.values()) {
    // A machine that was just fenced may still be booting
    const isReadable = async (): Promise<boolean> =>
      !machine.isOn() ||
      (await machine.run("systemctl is-active basic.target", LIMIT_MS)).code === 0;
    await until(`${machine.name} to boot`, isReadable, { timeoutMs: LIMIT_MS }).catch(() => null);
    const command = "journalctl --no-pager -o short-precise; quorate status";
    const { stdout } = await machine.run(command, LIMIT_MS);
    writeFileSync(join(dir, `${machine.name}.log`), stdout);
  }
  return dir;
}
