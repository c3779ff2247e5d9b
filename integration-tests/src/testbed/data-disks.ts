/** Data directories that are small disks of their own, so that one can be full. Needs root. */
import { execFile } from "node:child_process";
import { cpSync, existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Layout, Place } from "./layout.ts";

const run = promisify(execFile);
const BALLAST = "ballast";

export function dataDir(place: Place): string {
  return join(place.dir, "data");
}

/**
 * Before the machines are switched on for the first time; they keep what is on them when the power
 * is cut.
 */
export async function mountDataDisks({ nodes }: Layout, megabytes: number): Promise<void> {
  for (const place of nodes) {
    mkdirSync(dataDir(place), { recursive: true });
    const options = `size=${megabytes}m,mode=700`;
    await run("mount", ["-t", "tmpfs", "-o", options, "tmpfs", dataDir(place)]);
  }
}

/** Only when every machine is off. With `keep`, what was on a disk is in its place afterwards. */
export async function removeDataDisks({ nodes }: Layout, keep: boolean): Promise<void> {
  for (const place of nodes) {
    const saved = `${dataDir(place)}-saved`;
    if (keep) cpSync(dataDir(place), saved, { recursive: true });
    await run("umount", [dataDir(place)]);
    if (!existsSync(saved)) continue;
    rmSync(dataDir(place), { recursive: true, force: true });
    renameSync(saved, dataDir(place));
  }
}

/** Leaves not a byte. */
export async function fillDisk(place: Place): Promise<void> {
  const file = join(dataDir(place), BALLAST);
  // It ends with an error, as there is no more space
  const fill = run("dd", ["if=/dev/zero", `of=${file}`, "bs=64k"]);
  await fill.catch((error: unknown) => {
    if (!String(error).includes("No space left")) throw error;
  });
}

export function emptyDisk(place: Place): void {
  rmSync(join(dataDir(place), BALLAST), { force: true });
}
