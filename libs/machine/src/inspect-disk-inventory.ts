/** Identifies all block devices of this machine. Nothing is mounted or written. */
import { readdir, realpath } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { DiskInventory } from "@quorate/health";
import { deviceFacts } from "./inspect-block-devices.ts";
import { type Run, createInspector, fileText } from "./read-only-command-runner.ts";

/** The time limit for starting new readings. */
export const INVENTORY_MS = 10_000;

export async function diskInventory(run: Run, names: readonly string[]): Promise<DiskInventory> {
  const inspector = createInspector(run, INVENTORY_MS);
  const named = await deviceFacts(inspector, names);
  const all = await deviceFacts(inspector, await topmostDevices("/sys/class/block"));
  return { named, all, isComplete: inspector.problems.length === 0 && !inspector.isLate() };
}

/**
 * Returns the paths of the devices on which no multipath, DRBD, RAID or other device lies, sorted.
 * The lower ones show the same data, and a standby path may not answer.
 */
export async function topmostDevices(classDirectory: string): Promise<readonly string[]> {
  const paths: string[] = [];
  for (const name of await entriesOf(classDirectory)) {
    const folder = await realpath(join(classDirectory, name)).catch(() => null);
    if (folder === null || Number(await fileText(folder, "size")) === 0) continue;
    // The holders of a whole disk cover its partitions
    const holders = [folder, dirname(folder)].map((one) => entriesOf(join(one, "holders")));
    if ((await Promise.all(holders)).flat().length > 0) continue;
    const mapped = await fileText(folder, "dm/name");
    paths.push(mapped === null ? `/dev/${name.replaceAll("!", "/")}` : `/dev/mapper/${mapped}`);
  }
  return paths.toSorted();
}

function entriesOf(directory: string): Promise<readonly string[]> {
  return readdir(directory).catch(() => []);
}
