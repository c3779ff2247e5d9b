/** Mounts a small tmpfs as each node's data directory, so that a test can fill it. Needs root. */
import { execFile } from "node:child_process";
import { cpSync, existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Layout, TestNode } from "./cluster-addresses-and-paths.ts";

const run = promisify(execFile);
const BALLAST = "ballast";

export function dataDir(place: TestNode): string {
  return join(place.dir, "data");
}

/**
 * Mounts the data disks, which must happen before the first boot. The disks' contents survive a
 * machine's power cut.
 */
export async function mountDataDisks({ nodes }: Layout, megabytes: number): Promise<void> {
  for (const place of nodes) {
    mkdirSync(dataDir(place), { recursive: true });
    const options = `size=${megabytes}m,mode=700`;
    await run("mount", ["-t", "tmpfs", "-o", options, "tmpfs", dataDir(place)]);
  }
}

/**
 * Unmounts the data disks. Every machine must be off. If `keep` is true, the contents remain as
 * ordinary directories.
 */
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

/** Fills a node's data disk completely. */
export async function fillDisk(place: TestNode): Promise<void> {
  const file = join(dataDir(place), BALLAST);
  // dd is expected to fail when the disk is full
  const fill = run("dd", ["if=/dev/zero", `of=${file}`, "bs=64k"]);
  await fill.catch((error: unknown) => {
    if (!String(error).includes("No space left")) throw error;
  });
}

export function emptyDisk(place: TestNode): void {
  rmSync(join(dataDir(place), BALLAST), { force: true });
}
